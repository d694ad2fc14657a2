<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>pgctl</artifactId>
  <name>Site Recovery :: pgctl</name>
  <description>The CLI that inspects, validates and fails over groups of VMs</description>
  <properties>
    <pgctl.image.skip>false</pgctl.image.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>resource-model</artifactId></dependency>
    <!-- Pulls in kubernetes-client-api. For the choice of transport, see docs/adr/0013-own-kubernetes-client.md -->
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-httpclient-okhttp</artifactId></dependency>
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>
  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <!-- The text for pgctl explain, and the permissions for pgctl kubeconfig. -->
      <resource><directory>${project.basedir}/../docs</directory><includes><include>runbook.md</include><include>troubleshooting/*.md</include><include>status.md</include></includes></resource>
      <resource><directory>${project.basedir}/../deploy</directory><includes><include>rbac-workload.yaml</include></includes></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/lib</outputDirectory>
        </configuration>
      </plugin>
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
      <!-- target/image: pgctl with a bundled Java runtime. Rebuilt only when a class changes. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>image</id>
            <phase>package</phase>
            <goals><goal>exec</goal></goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>${project.basedir}/src/image/PackagedImage.java</argument>
                <argument>${project.build.directory}/lib</argument>
                <argument>${project.build.directory}/image</argument>
                <argument>${project.basedir}/src/image</argument>
              </arguments>
              <skip>${pgctl.image.skip}</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
