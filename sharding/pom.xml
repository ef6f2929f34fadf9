<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.5.0</version></parent>
  <artifactId>akkord-sharding</artifactId>
  <name>Akkord sharding: where it lives, and the node</name>

  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-actors</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-cli</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-queues</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mirrors</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-sql</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-kafka</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mqtt</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-management</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-stomp</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-amqp</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-web</artifactId></dependency>
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-postgres</artifactId></dependency>
    <!-- only for the class path, which the SQL engine's process inherits -->
    <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-engine</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-cluster-sharding-typed_${scala.binary}</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-actor-testkit-typed_${scala.binary}</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource><directory>src/main/version</directory><filtering>true</filtering></resource>
    </resources>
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
                  <ignoreClasses>
                    <!-- shadowed on purpose by akkord-persistence -->
                    <ignoreClass>org.apache.ratis.util.AtomicFileOutputStream</ignoreClass>
                    <ignoreClass>org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel</ignoreClass>
                    <!-- shadowed on purpose by akkord-protocol -->
                    <ignoreClass>org.apache.kafka.common.utils.internals.ImplicitLinkedHash*</ignoreClass>
                    <!-- annotations that ratis-thirdparty-misc bundles without relocating them -->
                    <ignoreClass>android.annotation.*</ignoreClass>
                    <ignoreClass>org.jspecify.annotations.*</ignoreClass>
                  </ignoreClasses>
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
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- apart from the others, because only the SQL engine's process has them on its class path -->
          <execution>
            <id>sql-lib</id>
            <phase>package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><version>${duckdb.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.iceberg</groupId><artifactId>iceberg-api</artifactId><version>${iceberg.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.iceberg</groupId><artifactId>iceberg-common</artifactId><version>${iceberg.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.iceberg</groupId><artifactId>iceberg-core</artifactId><version>${iceberg.version}</version></artifactItem>
                <artifactItem><groupId>org.apache.iceberg</groupId><artifactId>iceberg-bundled-guava</artifactId><version>${iceberg.version}</version></artifactItem>
                <artifactItem><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></artifactItem>
                <artifactItem><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaring.version}</version></artifactItem>
                <artifactItem><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId><version>${aircompressor.version}</version></artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/sql-lib</outputDirectory>
              <stripVersion>true</stripVersion>
              <overWriteIfNewer>true</overWriteIfNewer>
            </configuration>
          </execution>
          <!-- everything bin/akkord puts on the class path, in target/lib -->
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration><outputDirectory>${project.build.directory}/lib</outputDirectory><includeScope>runtime</includeScope></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>archive-of-classes</id>
      <activation><os><family>unix</family></os></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
            <executions>
              <!-- halves the time that a node takes to start -->
              <execution>
                <id>archive-of-classes</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>${project.basedir}/../bin/akkord</executable>
                  <arguments><argument>archive</argument></arguments>
                  <environmentVariables><JAVA_HOME>${java.home}</JAVA_HOME></environmentVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
