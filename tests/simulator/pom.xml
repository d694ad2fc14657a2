<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>simulator</artifactId>
  <name>Site Recovery :: simulator</name>
  <description>Deterministic simulation of the control plane with fault injection</description>
  <properties>
    <!-- The schedules take minutes, and the archive that other tests build meanwhile needs this module's jar. -->
    <schedules.phase>integration-test</schedules.phase>
    <!-- A simulated thread must not log: Surefire's own thread locks the stream, and would wake it. -->
    <test.opens>--add-opens=java.base/java.lang=ALL-UNNAMED -Dlogback.configurationFile=simulation-logback.xml</test.opens>
  </properties>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>cluster-watchers</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>failover-verticles</artifactId></dependency>
    <!-- The real node agent's logic decides when a returning node is untainted. -->
    <dependency><groupId>io.siterecovery</groupId><artifactId>drbd-agent</artifactId></dependency>
    <!-- Applies patches the same way as the embedded API server. -->
    <dependency><groupId>io.siterecovery</groupId><artifactId>sandbox</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution><id>default-test</id><phase>${schedules.phase}</phase></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
  <profiles>
    <profile>
      <id>named</id>
      <activation><property><name>test</name></property></activation>
      <properties><schedules.phase>test</schedules.phase></properties>
    </profile>
  </profiles>
</project>
