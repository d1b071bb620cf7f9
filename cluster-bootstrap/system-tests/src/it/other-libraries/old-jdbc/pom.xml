<?xml version="1.0" encoding="UTF-8"?>
<!-- Has a JDBC plugin that is too old for imports. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>shop</groupId>
    <artifactId>journal-last</artifactId>
    <version>1</version>
    <relativePath>../journal-last</relativePath>
  </parent>

  <artifactId>old-jdbc</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_2.13</artifactId>
      <version>1.0.0</version>
    </dependency>
  </dependencies>
</project>
