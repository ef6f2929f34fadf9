<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-mqtt</artifactId>
  <name>Akkord MQTT: the door for MQTT 3.1.1 and 5</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-services</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-net</artifactId></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../src/test/resources</directory></testResource></testResources>
  </build>
</project>
