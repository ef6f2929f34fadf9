<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-amqp</artifactId>
  <name>Akkord AMQP door</name>

  <dependencies>
    <dependency><groupId>org.apache.qpid</groupId><artifactId>protonj2</artifactId></dependency>
    <dependency><groupId>org.apache.artemis</groupId><artifactId>artemis-selector</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-services</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-net</artifactId></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../src/test/resources</directory></testResource></testResources>
  </build>
</project>
