<?xml version="1.0" encoding="UTF-8"?>
<!-- What the test of HiveMQ's MQTT client installs. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>akkord</groupId>
  <artifactId>akkord-hivemq</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency><groupId>com.hivemq</groupId><artifactId>hivemq-mqtt-client</artifactId><version>1.4.2</version></dependency>
  </dependencies>
</project>
