<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.3.0</version></parent>
  <artifactId>akkord-protocol</artifactId>
  <name>Akkord protocol: what is said</name>

  <dependencies>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-stream_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-discovery_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-slf4j_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http-core_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http2-support_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-parsing_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.lightbend.akka.grpc</groupId><artifactId>akka-grpc-runtime_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId>
      <exclusions>
        <!-- Guava brings newer ones. -->
        <exclusion><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId></exclusion>
        <exclusion><groupId>com.google.j2objc</groupId><artifactId>j2objc-annotations</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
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
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId></dependency>
    <!-- Each would bring the libraries of all other platforms; there the JDK encrypts. -->
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-stream-testkit_${scala.binary}</artifactId><scope>test</scope></dependency>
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
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration><forkCount>2</forkCount></configuration>
      </plugin>
    </plugins>
  </build>
</project>
