<?xml version="1.0" encoding="UTF-8"?>
<!-- Too old for pekko-raft. -->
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

  <artifactId>pekko-1.1</artifactId>
  <packaging>pom</packaging>

  <properties>
    <shop.pekko>1.1.5</shop.pekko>
  </properties>
</project>
