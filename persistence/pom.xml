<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version></parent>
  <artifactId>akkord-persistence</artifactId>
  <name>Akkord persistence: what is kept</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-remote_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-cluster-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-serialization-jackson_${scala.binary}</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <!-- for credentials from a web identity, as in a Kubernetes pod with a role -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-persistence-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
