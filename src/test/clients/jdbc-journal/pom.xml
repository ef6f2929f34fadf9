<?xml version="1.0" encoding="UTF-8"?>
<!-- The libraries that the test of another journal adds to a node. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>akkord</groupId>
  <artifactId>akkord-jdbc-journal</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>com.lightbend.akka</groupId><artifactId>akka-persistence-jdbc_2.13</artifactId><version>5.2.1</version>
      <!-- the node has these -->
      <exclusions>
        <exclusion><groupId>com.typesafe</groupId><artifactId>config</artifactId></exclusion>
        <exclusion><groupId>com.typesafe.akka</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.reactivestreams</groupId><artifactId>*</artifactId></exclusion>
        <exclusion><groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId></exclusion>
        <exclusion><groupId>org.slf4j</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.3.232</version></dependency>
  </dependencies>
</project>
