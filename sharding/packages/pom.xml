<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>akkord</groupId><artifactId>akkord</artifactId><version>0.3.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>akkord-packages</artifactId>
  <packaging>pom</packaging>
  <name>Akkord packages: tar.gz and Debian</name>

  <properties>
    <unpacked>${project.build.directory}/akkord-${project.version}/akkord-${project.version}</unpacked>
  </properties>

  <!-- for the order of the build: the files are taken from the modules' folders -->
  <dependencies>
    <dependency><groupId>akkord</groupId><artifactId>akkord-client</artifactId></dependency>
  </dependencies>

  <build>
    <finalName>akkord-${project.version}</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.7.1</version>
        <executions>
          <execution>
            <id>tar</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>assembly.xml</descriptor></descriptors>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <id>debian-changelog</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target><gzip src="${project.basedir}/debian/changelog" destfile="${project.build.directory}/changelog.gz"/></target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <version>1.14</version>
        <executions>
          <execution>
            <id>deb</id>
            <phase>package</phase>
            <goals><goal>jdeb</goal></goals>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <attach>false</attach>
              <deb>${project.build.directory}/akkord_${project.version}_all.deb</deb>
              <controlDir>${project.basedir}/debian/control</controlDir>
              <compression>gzip</compression>
              <dataSet>
                <data>
                  <type>directory</type><src>${unpacked}</src><includes>bin/akkord</includes>
                  <mapper><type>perm</type><prefix>/usr/share/akkord</prefix><filemode>755</filemode></mapper>
                </data>
                <data>
                  <type>directory</type><src>${unpacked}</src><includes>bin/akkord.d/**, lib/**, clients/proto/**</includes>
                  <mapper><type>perm</type><prefix>/usr/share/akkord</prefix></mapper>
                </data>
                <data>
                  <type>directory</type><src>${unpacked}</src><includes>*.md, NOTICE, bench/README.md, docs/**</includes>
                  <mapper><type>perm</type><prefix>/usr/share/doc/akkord</prefix></mapper>
                </data>
                <data>
                  <type>directory</type><src>${unpacked}/conf</src><conffile>true</conffile>
                  <mapper><type>perm</type><prefix>/etc/akkord</prefix></mapper>
                </data>
                <data><type>file</type><src>${project.basedir}/debian/copyright</src><dst>/usr/share/doc/akkord/copyright</dst></data>
                <data><type>file</type><src>${project.build.directory}/changelog.gz</src><dst>/usr/share/doc/akkord/changelog.gz</dst></data>
                <data><type>file</type><src>${unpacked}/LICENSE</src><dst>/usr/share/doc/akkord/LICENSE</dst></data>
                <data><type>file</type><src>${project.basedir}/debian/default</src><dst>/etc/default/akkord</dst><conffile>true</conffile></data>
                <data><type>file</type><src>${project.basedir}/debian/akkord.service</src><dst>/usr/lib/systemd/system/akkord.service</dst></data>
                <data><type>template</type><paths><path>var/cache/akkord</path></paths></data>
                <data><type>link</type><linkName>/usr/bin/akkord</linkName><linkTarget>../share/akkord/bin/akkord</linkTarget></data>
                <data><type>link</type><linkName>/usr/share/akkord/conf</linkName><linkTarget>/etc/akkord</linkTarget></data>
                <data><type>link</type><linkName>/usr/share/akkord/cache</linkName><linkTarget>/var/cache/akkord</linkTarget></data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
