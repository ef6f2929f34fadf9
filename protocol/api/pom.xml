<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-api</artifactId>
  <name>Akkord api: the .proto files and their stubs</name>

  <dependencies>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-discovery_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http-core_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http2-support_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-parsing_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.lightbend.akka.grpc</groupId><artifactId>akka-grpc-runtime_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.lightbend.akka.grpc</groupId>
        <artifactId>akka-grpc-maven-plugin</artifactId>
        <configuration>
          <language>Java</language>
          <generateClient>true</generateClient>
          <generateServer>true</generateServer>
          <generatorSettings><serverPowerApis>false</serverPowerApis></generatorSettings>
        </configuration>
        <executions><execution><goals><goal>generate</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>method-descriptors</id>
            <phase>process-sources</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>src/build/java/MethodsGenerator.java</argument>
                <argument>src/main/proto/akkord/v1</argument>
                <argument>${project.build.directory}/generated-sources/akka-grpc-java/akkord/protocol/grpc/v1</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- all of it is generated -->
          <showWarnings>false</showWarnings>
          <compilerArgs combine.self="override"><arg>-nowarn</arg><arg>-XDstringConcat=inline</arg></compilerArgs>
          <annotationProcessorPaths combine.self="override"/>
          <proc>none</proc>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
