<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.1.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-client</artifactId>
  <name>Akkord client for JVM programs</name>

  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- the client logs through the JDK -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
    <!-- the classes that it uses of these two are copied into its jar, so its users depend on neither -->
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-protocol</artifactId><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-sharding</artifactId><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- else the copies of an earlier build would stay -->
          <forceCreation>true</forceCreation>
          <archive><manifestEntries><Automatic-Module-Name>akkord.client</Automatic-Module-Name></manifestEntries></archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.1</version>
        <executions>
          <execution>
            <goals><goal>shade</goal></goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet><includes><include>akkord:*</include></includes></artifactSet>
              <minimizeJar>true</minimizeJar>
              <!-- classes only: a node's logback.xml and reference.conf would change the program that has this jar -->
              <filters>
                <filter><artifact>akkord:akkord-protocol</artifact><excludes><exclude>%regex[(?!.*class$).*]</exclude></excludes></filter>
                <filter><artifact>akkord:akkord-sharding</artifact><excludes><exclude>%regex[(?!.*class$).*]</exclude></excludes></filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <excludeGroupIds>akkord</excludeGroupIds>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
