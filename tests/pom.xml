<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>tests</artifactId>
  <name>Site Recovery :: tests</name>
  <description>Cross-module tests: architecture rules, end-to-end tests and benchmarks</description>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>sandbox</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>event-reader</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>cluster-watchers</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>failover-verticles</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>tenant-manager</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>site-manager</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>pgctl</artifactId></dependency>
    <!-- Runs as a separate process, so its class path must be built before the tests run. -->
    <dependency><groupId>io.siterecovery</groupId><artifactId>control-plane</artifactId><version>${project.version}</version><type>pom</type><scope>runtime</scope></dependency>
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-suite</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-junit5</artifactId><scope>test</scope></dependency>
    <!-- Benchmarks and the conformance suite are ordinary code here. -->
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>compile</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${test.forks}</forkCount>
          <runOrder>alphabetical</runOrder>
          <!-- Only unit tests use ArchUnit. Its engine logs before the output is redirected. -->
          <classpathDependencyExcludes>
            <exclude>com.tngtech.archunit:archunit-junit5-engine</exclude>
          </classpathDependencyExcludes>
          <includes>
            <include>**/*IT.java</include>
            <include>**/All*E2E.java</include>
          </includes>
        </configuration>
        <executions>
          <execution>
            <id>default</id>
            <configuration><excludedGroups>exclusive</excludedGroups></configuration>
          </execution>
          <execution>
            <id>exclusive</id>
            <goals><goal>integration-test</goal></goals>
            <configuration>
              <forkCount>1</forkCount>
              <includes combine.self="override"><include>**/*IT.java</include></includes>
              <groups>exclusive &amp; (${integration.tests})</groups>
            </configuration>
          </execution>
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
</project>
