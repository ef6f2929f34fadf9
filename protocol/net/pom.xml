<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-protocol-net</artifactId>
  <name>Akkord net: transport, TLS and limits of connections</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId></dependency>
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
  </dependencies>

  <build>
    <testResources><testResource><directory>../src/test/resources</directory></testResource></testResources>
  </build>
</project>
