<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-junit</artifactId>
  <name>Akkord extension for JUnit</name>

  <properties>
    <bundled>${project.build.outputDirectory}/META-INF/akkord-node</bundled>
    <!-- The short build leaves the node out of the jar, and such a jar must not reach a repository. -->
    <maven.install.skip>${test.quick}</maven.install.skip>
    <maven.deploy.skip>${test.quick}</maven.deploy.skip>
  </properties>

  <!-- None of these reaches the application's class path. -->
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
    <!-- for the order of the build: the node's jars are taken from that module's folder -->
    <dependency>
      <groupId>akkord</groupId><artifactId>akkord-sharding</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>old-node</id>
            <phase>initialize</phase>
            <goals><goal>clean</goal></goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${bundled}</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>node</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <skip>${test.quick}</skip>
              <outputDirectory>${bundled}</outputDirectory>
              <resources>
                <resource><directory>../target</directory><includes><include>lib/*.jar</include><include>sql-lib/*.jar</include></includes></resource>
                <resource>
                  <directory>../target</directory><targetPath>lib</targetPath>
                  <includes><include>akkord-sharding-${project.version}.jar</include></includes>
                </resource>
                <resource><directory>../target/rehearsed</directory><targetPath>lib</targetPath><includes><include>defaults.conf</include></includes></resource>
                <resource><directory>../..</directory><includes><include>LICENSE</include><include>NOTICE</include></includes></resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The installed pom has no parent, so the jar can be copied to another repository by itself. -->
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
          <forceCreation>true</forceCreation>
          <archive>
            <!-- The node's jars are compressed already, and are unpacked at each start. -->
            <compress>false</compress>
            <manifestEntries><Automatic-Module-Name>akkord.junit</Automatic-Module-Name></manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
