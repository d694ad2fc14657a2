<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>failover-verticles</artifactId>
  <name>Site Recovery :: failover-verticles</name>
  <description>Per-tenant verticles that maintain the view and reconcile protection groups, failovers and requests</description>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>core</artifactId></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>core</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.siterecovery</groupId><artifactId>platform</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
