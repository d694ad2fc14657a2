<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>archive</artifactId>
  <packaging>pom</packaging>
  <name>Site Recovery :: archive</name>
  <description>The release archive with all commands, charts and documentation</description>
  <!-- Modules build in parallel. Depending on tests and the simulator makes this one wait for all others. -->
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>simulator</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>tests</artifactId><version>${project.version}</version></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/make</executable>
              <!-- Exit code 3: the console was not built, so there is no archive. Development builds do not need one. -->
              <successCodes><successCode>0</successCode><successCode>3</successCode></successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
