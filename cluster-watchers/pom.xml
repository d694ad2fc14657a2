<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.siterecovery</groupId><artifactId>site-recovery</artifactId><version>${revision}</version></parent>
  <artifactId>cluster-watchers</artifactId>
  <name>Site Recovery :: cluster-watchers</name>
  <description>Watches a tenant's clusters, publishes their state and reachability to Kafka, and routes DRBD state</description>
  <dependencies>
    <dependency><groupId>io.siterecovery</groupId><artifactId>platform</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-junit5</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
