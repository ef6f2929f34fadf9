<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-kafka</artifactId>
  <name>Akkord kafka: the door for Kafka's protocol</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-net</artifactId></dependency>
    <!-- Kafka's StandardAuthorizer, with which a test compares the rules of ACLs -->
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.clients.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.clients.version}</version><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>4.0.2</version><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../src/test/resources</directory></testResource></testResources>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><forkCount>2</forkCount></configuration>
      </plugin>
    </plugins>
  </build>
</project>
