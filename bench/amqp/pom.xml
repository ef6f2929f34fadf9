<?xml version="1.0" encoding="UTF-8"?>
<!-- Not part of the build: resolves PerfTest, the load generator of RabbitMQ, into target/amqp-lib of bench. `bench/run amqp` calls it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>akkord</groupId>
  <artifactId>akkord-bench-amqp</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>

  <dependencies>
    <dependency><groupId>com.rabbitmq</groupId><artifactId>perf-test</artifactId><version>2.22.1</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><outputDirectory>${project.basedir}/../target/amqp-lib</outputDirectory></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
