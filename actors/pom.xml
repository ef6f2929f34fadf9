<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version></parent>
  <artifactId>akkord-actors</artifactId>
  <name>Akkord actors: what behaves</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-persistence</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-serialization-jackson_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-testkit_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-kafka</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
