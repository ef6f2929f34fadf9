<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-management</artifactId>
  <name>Akkord door for RabbitMQ's management API</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-queues</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-net</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
  </dependencies>
</project>
