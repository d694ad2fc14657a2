<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>site-manager</artifactId>
  <name>Site Recovery :: site-manager</name>
  <description>The web console for monitoring and starting failovers, and its server</description>
  <properties>
    <!-- Whether to continue without the console if npm cannot install its dependencies. -->
    <page.optional>${settings.offline}</page.optional>
  </properties>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>platform</artifactId></dependency>
    <dependency><groupId>no.nav.security</groupId><artifactId>mock-oauth2-server</artifactId><version>6.0.2</version><scope>test</scope></dependency>
    <!-- mock-oauth2-server declares older Kotlin versions than its own dependencies need. -->
    <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-stdlib</artifactId><version>2.5.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-reflect</artifactId><version>2.5.0</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The console has its own manual, because the online one may be hosted at the lost site. -->
      <resource><directory>${project.basedir}/../docs</directory><targetPath>manual</targetPath><includes><include>runbook.md</include><include>troubleshooting/*.md</include><include>status.md</include></includes></resource>
      <resource><directory>${project.basedir}/../docs/guides</directory><targetPath>manual</targetPath><includes><include>site-manager.md</include></includes></resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>page</id>
            <phase>prepare-package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${project.basedir}/build-page</executable>
              <arguments><argument>${project.build.outputDirectory}/web</argument><argument>--optional=${page.optional}</argument></arguments>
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
      <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
