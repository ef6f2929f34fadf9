<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-web</artifactId>
  <name>Akkord web: the gRPC port, HTTP and the console</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-services</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-queues</artifactId><scope>test</scope></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mirrors</artifactId><scope>test</scope></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-sql</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId>
      <exclusions>
        <!-- Guava brings newer ones. -->
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-stream-testkit_${scala.binary}</artifactId><scope>test</scope></dependency>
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
