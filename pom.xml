<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>akkord</groupId>
  <artifactId>akkord</artifactId>
  <version>0.5.0</version>
  <packaging>pom</packaging>
  <name>Akkord</name>
  <description>A distributed, partitioned, replicated commit log made of Akka actors</description>

  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <!-- Dependencies go one way: from later modules to earlier ones; src/test sees all of them. -->
  <modules>
    <module>protocol</module>
    <module>protocol/api</module>
    <module>protocol/schemas</module>
    <module>protocol/services</module>
    <module>protocol/queues</module>
    <module>protocol/mirrors</module>
    <module>protocol/sql/service</module>
    <module>protocol/net</module>
    <module>protocol/kafka</module>
    <module>protocol/mqtt</module>
    <module>protocol/stomp</module>
    <module>protocol/management</module>
    <module>protocol/amqp</module>
    <module>protocol/web</module>
    <module>protocol/sql/engine</module>
    <module>protocol/sql/postgres</module>
    <module>persistence</module>
    <module>actors</module>
    <module>sharding/cli</module>
    <module>sharding</module>
    <module>sharding/client</module>
    <module>sharding/junit</module>
    <module>sharding/packages</module>
    <module>src/test</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <scala.binary>2.13</scala.binary>
    <akka.version>2.8.5</akka.version>
    <akka.http.version>10.5.3</akka.http.version>
    <akka.grpc.runtime.version>2.3.4</akka.grpc.runtime.version>
    <akka.grpc.plugin.version>2.3.2</akka.grpc.plugin.version>
    <grpc.version>1.59.1</grpc.version>
    <protobuf.version>3.25.8</protobuf.version>
    <kafka.clients.version>4.4.0</kafka.clients.version>
    <ratis.version>3.3.0</ratis.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.8</logback.version>
    <jackson.version>2.18.12</jackson.version>
    <avro.version>1.12.2</avro.version>
    <wire.version>7.2.2</wire.version>
    <json.schema.version>2.0.8</json.schema.version>
    <duckdb.version>2.0.0.1</duckdb.version>
    <iceberg.version>1.12.0</iceberg.version>
    <caffeine.version>3.2.4</caffeine.version>
    <roaring.version>1.6.23</roaring.version>
    <aircompressor.version>2.0.3</aircompressor.version>
    <jline.version>3.26.3</jline.version>
    <rabbitmq-client.version>5.35.0</rabbitmq-client.version>
    <pgjdbc.version>42.7.15</pgjdbc.version>
    <protonj2.version>1.5.0</protonj2.version>
    <artemis.version>2.57.0</artemis.version>
    <re2j.version>1.8</re2j.version>
    <mvstore.version>2.3.232</mvstore.version>
    <guava.version>33.7.2-jre</guava.version>
    <lz4.version>1.14.1</lz4.version>
    <snappy.version>1.1.10.12</snappy.version>
    <netty.version>4.2.21.Final</netty.version>
    <aws.version>2.59.7</aws.version>
    <jose4j.version>0.9.7</jose4j.version>
    <jspecify.version>1.0.0</jspecify.version>
    <junit.version>5.13.4</junit.version>
    <assertj.version>3.27.6</assertj.version>
    <archunit.version>1.4.1</archunit.version>
    <errorprone.version>2.42.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <spotless.version>2.46.1</spotless.version>
    <palantir.version>2.80.0</palantir.version>
    <static.checks>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -Xep:Finally:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:FallThrough:ERROR</static.checks>
    <test.heap>1g</test.heap>
    <!-- the optimising compiler would take more of the few cores than it gives back in a minute or two.
         Without it the code cache defaults to 48 MB, which the nodes inside the tests' JVM fill. -->
    <test.jvm.more>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC</test.jvm.more>
    <!-- tags of JUnit: those that run, or all, but for those left out -->
    <test.tags/>
    <test.tags.out>faults,slow</test.tags.out>
    <!-- of each test and of each method around one, unless it has its own @Timeout -->
    <test.deadline>15m</test.deadline>
    <!-- Plain `mvn verify` is the short run: it makes no packages, and of the system tests it runs only those with this tag. -->
    <test.quick>true</test.quick>
    <test.system.tags>quick</test.system.tags>
    <!-- It also runs only about a tenth of the larger simulators' histories. -->
    <test.seeds>
      -Dakkord.simulation.seeds=130 -Dakkord.groups.seeds=100 -Dakkord.consumers.seeds=12 -Dakkord.mixed.seeds=12
      -Dakkord.shares.seeds=30 -Dakkord.streams.seeds=25 -Dakkord.share-partitions.seeds=10 -Dakkord.schemas.seeds=10
      -Dakkord.producer.seeds=500 -Dakkord.tiers.seeds=150 -Dakkord.mqtt.seeds=30 -Dakkord.mirror.seeds=50
    </test.seeds>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-bom_${scala.binary}</artifactId><version>${akka.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- akka-grpc-runtime brings 10.5.0 of these; every one is pinned -->
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http_${scala.binary}</artifactId><version>${akka.http.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http-core_${scala.binary}</artifactId><version>${akka.http.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-http2-support_${scala.binary}</artifactId><version>${akka.http.version}</version></dependency>
      <dependency><groupId>com.typesafe.akka</groupId><artifactId>akka-parsing_${scala.binary}</artifactId><version>${akka.http.version}</version></dependency>
      <dependency><groupId>com.lightbend.akka.grpc</groupId><artifactId>akka-grpc-runtime_${scala.binary}</artifactId><version>${akka.grpc.runtime.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <!-- The version that gRPC asks for; protobuf-java-util would bring an older one. -->
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.10.1</version></dependency>
      <!-- For the browser. ConsoleFiles has its path, with the version. -->
      <dependency><groupId>org.mvnpm</groupId><artifactId>htm</artifactId><version>3.1.1</version></dependency>
      <dependency>
        <groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version>
        <!-- For container files, which are not read. -->
        <exclusions><exclusion><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>${wire.version}</version>
        <!-- Only the parser is used, not the generators of code. -->
        <exclusions>
          <exclusion><groupId>com.squareup</groupId><artifactId>kotlinpoet-jvm</artifactId></exclusion>
          <exclusion><groupId>com.squareup</groupId><artifactId>javapoet</artifactId></exclusion>
          <exclusion><groupId>com.palantir.javapoet</groupId><artifactId>javapoet</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- The version that Wire needs; its own dependencies would bring an older one. -->
      <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>2.3.20</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>2.22.0</version></dependency>
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json.schema.version}</version>
        <exclusions><exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><version>${duckdb.version}</version></dependency>
      <dependency>
        <groupId>org.apache.iceberg</groupId><artifactId>iceberg-core</artifactId><version>${iceberg.version}</version>
        <!-- For the client of REST catalogs. -->
        <exclusions><exclusion><groupId>org.apache.httpcomponents.client5</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.roaringbitmap</groupId><artifactId>RoaringBitmap</artifactId><version>${roaring.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId><version>${rabbitmq-client.version}</version></dependency>
      <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${pgjdbc.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.h2database</groupId><artifactId>h2-mvstore</artifactId><version>${mvstore.version}</version></dependency>
      <dependency><groupId>org.apache.qpid</groupId><artifactId>protonj2</artifactId><version>${protonj2.version}</version></dependency>
      <!-- The parser of selectors needs only a string class of artemis-commons. -->
      <dependency>
        <groupId>org.apache.artemis</groupId><artifactId>artemis-selector</artifactId><version>${artemis.version}</version>
        <exclusions>
          <exclusion><groupId>commons-beanutils</groupId><artifactId>commons-beanutils</artifactId></exclusion>
          <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
      <dependency>
        <groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.clients.version}</version>
        <exclusions><exclusion><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId><artifactId>akka-serialization-jackson_${scala.binary}</artifactId><version>${akka.version}</version>
        <exclusions><exclusion><groupId>org.lz4</groupId><artifactId>lz4-java</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId><artifactId>akka-distributed-data_${scala.binary}</artifactId><version>${akka.version}</version>
        <!-- For durable keys, which sharding needs only with remember-entities. -->
        <exclusions><exclusion><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- The SDK's other HTTP clients would bring Netty 4.1 and Apache's client. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
          <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-services</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-queues</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mirrors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-sql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-net</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-kafka</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-mqtt</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-management</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-stomp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-amqp</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-web</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-protocol-postgres</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-persistence</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-actors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-sharding</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>akkord</groupId><artifactId>akkord-junit</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.14.1</version>
          <configuration>
            <showWarnings>true</showWarnings>
            <parameters>true</parameters>
            <compilerArgs>
              <arg>-Xlint:all,-processing,-serial,-classfile,-path,-options</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <!-- strings put together by plain code: what indy makes instead is made anew at every start -->
              <arg>-XDstringConcat=inline</arg>
              <arg>--should-stop=ifError=FLOW</arg>
              <arg>${static.checks}</arg>
            </compilerArgs>
            <annotationProcessorPaths>
              <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <!-- of Error Prone what is wrong for certain; NullAway looks at the product alone -->
                <compilerArgs combine.self="override">
                  <arg>-Xlint:all,-processing,-serial,-classfile,-path,-options,-try</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:OFF -Xep:Finally:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:FallThrough:ERROR</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.5.4</version>
          <configuration>
            <argLine>-Xmx${test.heap} -Djava.awt.headless=true ${test.jvm.args} ${test.jvm.more} ${test.seeds}</argLine>
            <groups>${test.tags}</groups>
            <excludedGroups>${test.tags.out}</excludedGroups>
            <systemPropertyVariables>
              <akkord.tests.left-out>${test.tags.out}</akkord.tests.left-out>
              <junit.jupiter.execution.timeout.default>${test.deadline}</junit.jupiter.execution.timeout.default>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
          </configuration>
        </plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version><configuration><skipIfEmpty>true</skipIfEmpty></configuration></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin>
          <groupId>com.lightbend.akka.grpc</groupId>
          <artifactId>akka-grpc-maven-plugin</artifactId>
          <version>${akka.grpc.plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.6.2</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>${spotless.version}</version>
        <configuration>
          <java>
            <includes><include>src/*/java/**/*.java</include><include>java/**/*.java</include></includes>
            <!-- also removes unused imports -->
            <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution><id>check-format</id><phase>validate</phase><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.6.2</version>
        <dependencies>
          <dependency><groupId>org.codehaus.mojo</groupId><artifactId>extra-enforcer-rules</artifactId><version>1.11.0</version></dependency>
        </dependencies>
        <executions>
          <execution>
            <id>tools</id>
            <inherited>false</inherited>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion><version>[17,)</version><message>Akkord builds with JDK 17 or newer.</message></requireJavaVersion>
                <requireMavenVersion><version>[3.8,)</version></requireMavenVersion>
              </rules>
            </configuration>
          </execution>
          <!-- in every module -->
          <execution>
            <id>banned-libraries</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <bannedDependencies>
                  <searchTransitive>true</searchTransitive>
                  <excludes>
                    <exclude>org.scalatest:*</exclude>
                    <!-- CVE-2025-12183; at.yawk.lz4 has the same classes, fixed -->
                    <exclude>org.lz4:lz4-java</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>jdk25</id>
      <activation><jdk>[24,)</jdk></activation>
      <properties>
        <test.jvm.args>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</test.jvm.args>
      </properties>
    </profile>
    <profile>
      <id>jdk17</id>
      <activation><jdk>[17,24)</jdk></activation>
      <properties><test.jvm.args/></properties>
    </profile>
    <!-- the build that bin/akkord starts on first use: the program alone, without the checks that only contributors need -->
    <profile>
      <id>unchecked</id>
      <properties>
        <static.checks>-proc:none</static.checks>
        <spotless.check.skip>true</spotless.check.skip>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- `mvn package -DskipTests` makes the packages -->
    <profile>
      <id>packages</id>
      <activation><property><name>skipTests</name></property></activation>
      <properties><test.quick>false</test.quick></properties>
    </profile>
    <!-- every test that needs only the JDK -->
    <profile>
      <id>system</id>
      <properties>
        <test.tags.out>faults</test.tags.out>
        <test.system.tags/>
        <test.seeds/>
        <test.quick>false</test.quick>
      </properties>
    </profile>
    <!-- only the tests that take long, or need root or other programs than the JDK -->
    <profile>
      <id>faults</id>
      <properties>
        <test.tags>faults</test.tags>
        <test.tags.out>soak</test.tags.out>
        <test.system.tags>faults</test.system.tags>
        <test.seeds/>
        <test.quick>false</test.quick>
      </properties>
    </profile>
    <!-- the tests of `system` and then those of `faults`, with one build; the rest of it is in src/test/pom.xml -->
    <profile>
      <id>all</id>
      <properties>
        <test.tags.out/>
        <test.system.tags/>
        <test.seeds/>
        <test.quick>false</test.quick>
      </properties>
    </profile>
    <!-- a test that is named runs wherever it belongs -->
    <profile>
      <id>named-test</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <test.tags.out/>
        <test.system.tags/>
        <test.seeds/>
        <test.quick>false</test.quick>
      </properties>
    </profile>
    <!-- the tests with faults that last: half an hour with five nodes, or -Dakkord.faults.seconds=N; simulators with more histories -->
    <profile>
      <id>soak</id>
      <properties>
        <test>FiveNodesTest,CutLinkTest,FaultsInTurnTest#aLeaderThatWakesUpAfterALongSleepHasNothingMoreToSay,*SimulationTest,*MutationTest,BitRotTest,MovedReplicasTest,ReplicatedTransactionsTest,LikePostgresTest</test>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <test.tags.out/>
        <test.system.tags/>
        <test.seeds/>
        <test.quick>false</test.quick>
        <test.deadline>24h</test.deadline>
        <test.heap>3g</test.heap>
        <test.jvm.more/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <akkord.faults.seconds>1800</akkord.faults.seconds>
                <akkord.mutation.seeds>200000</akkord.mutation.seeds>
                <akkord.sql.questions>3000</akkord.sql.questions>
                <akkord.simulation.seeds>20000</akkord.simulation.seeds>
                <akkord.groups.seeds>4000</akkord.groups.seeds>
                <akkord.consumers.seeds>250</akkord.consumers.seeds>
                <akkord.mixed.seeds>250</akkord.mixed.seeds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
