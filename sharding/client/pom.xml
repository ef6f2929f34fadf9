<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-client</artifactId>
  <name>Akkord client for JVM programs</name>

  <dependencies>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <!-- named, so that the client's users get this version instead of the older one that gRPC asks for -->
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <!-- the client logs through the JDK -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
    <!-- the classes that it uses of these three are copied into its jar, so its users depend on none of them -->
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-protocol</artifactId><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-protocol-api</artifactId><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-cli</artifactId><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>no-class-in-two-jars</id>
            <phase>prepare-package</phase>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <banDuplicateClasses>
                  <findAllDuplicates>true</findAllDuplicates>
                  <scopes><scope>compile</scope><scope>runtime</scope></scopes>
                </banDuplicateClasses>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <!-- else the libraries of earlier builds would stay on the class path, and get into the packages -->
          <execution>
            <id>old-lib</id>
            <phase>prepare-package</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- the pom in the jar has no parent, so that install:install-file can install the jar by itself -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId><version>1.7.3</version>
        <configuration>
          <flattenMode>oss</flattenMode>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions><execution><phase>process-resources</phase><goals><goal>flatten</goal></goals></execution></executions>
      </plugin>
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
                <filter><artifact>akkord:akkord-protocol-api</artifact><excludes><exclude>%regex[(?!.*class$).*]</exclude></excludes></filter>
                <filter><artifact>akkord:akkord-cli</artifact><excludes><exclude>%regex[(?!.*class$).*]</exclude></excludes></filter>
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
