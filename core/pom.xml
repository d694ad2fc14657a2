<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>core</artifactId>
  <name>Site Recovery :: core</name>
  <description>The control plane's decision logic, as pure functions</description>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>event-schemas</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>resource-model</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- StateDiagramTest calls the same few functions millions of times. -->
          <argLine>-Xmx768m -Xmn256m -XX:+UseSerialGC -XX:MaxInlineLevel=5 -XX:FreqInlineSize=80 -XX:InlineSmallCode=700 ${quick.start} ${huge.pages} @{coverage.agent}</argLine>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The tests of failover-verticles use the fixtures. Maven resolves this jar even in a build that skips tests. -->
          <execution><goals><goal>test-jar</goal></goals><configuration><skip>false</skip></configuration></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
