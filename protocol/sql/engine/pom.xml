<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-engine</artifactId>
  <name>Akkord engine: the child process that runs SQL</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-api</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-schemas</artifactId></dependency>
    <!-- provided: these are on the class path of the engine's process, and not on the node's -->
    <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.iceberg</groupId><artifactId>iceberg-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../../src/test/resources</directory></testResource></testResources>
  </build>
</project>
