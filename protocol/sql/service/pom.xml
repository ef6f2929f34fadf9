<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-sql</artifactId>
  <name>Akkord SQL service: statements, live queries, and the pool of engines</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-services</artifactId></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../../src/test/resources</directory></testResource></testResources>
  </build>
</project>
