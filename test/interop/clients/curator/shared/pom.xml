<?xml version="1.0" encoding="UTF-8"?>
<!-- The Curator release that shares locks and elections with tabkeeper/recipes. Nothing is built from this file. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>tabkeeper</groupId>
  <artifactId>curator-contender</artifactId>
  <version>0</version>
  <dependencies>
    <!-- Replaces the older client that Curator asks for. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <version>3.10.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <version>5.9.0</version>
    </dependency>
  </dependencies>
</project>
