<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>control-plane</artifactId>
  <packaging>pom</packaging>
  <name>Site Recovery :: control-plane</name>
  <description>The control plane's class path: the platform and the service modules that it loads</description>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>platform</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>cluster-watchers</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>failover-verticles</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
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
</project>
