<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-cli</artifactId>
  <name>Akkord command line: the commands that call a cluster, and backups</name>

  <properties>
    <picocli.sources>${project.build.directory}/picocli-sources</picocli.sources>
  </properties>

  <dependencies>
    <!-- for the stored forms that backups and imports convert; the commands start no actors -->
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-queues</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mqtt</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId></dependency>
    <!-- for `queue drain`, which uses its blocking sockets -->
    <dependency>
      <groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId>
      <exclusions><exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- only to compile against: its own classes are for Java 5, which no class archive takes, so that each start would
         verify them anew (a tenth of its time); they are compiled below from the sources it publishes -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <testResources><testResource><directory>../src/test/resources</directory></testResource></testResources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>picocli</id>
            <phase>process-classes</phase>
            <goals><goal>compile</goal></goals>
            <configuration>
              <compileSourceRoots><root>${picocli.sources}</root></compileSourceRoots>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override"><arg>-nowarn</arg></compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
              <proc>none</proc>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>picocli-sources</id>
            <phase>generate-sources</phase>
            <goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version><classifier>sources</classifier>
                  <includes>**/*.java</includes>
                  <outputDirectory>${picocli.sources}</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
