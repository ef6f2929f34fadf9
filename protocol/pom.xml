<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version></parent>
  <artifactId>akkord-protocol</artifactId>
  <name>Akkord protocol: domain types, messages, settings, security</name>

  <dependencies>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-stream_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-slf4j_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
