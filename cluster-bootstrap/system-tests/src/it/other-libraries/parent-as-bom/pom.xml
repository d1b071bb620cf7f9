<?xml version="1.0" encoding="UTF-8"?>
<!-- Imports pekko-raft-parent instead of pekko-raft-bom. -->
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

  <artifactId>parent-as-bom</artifactId>
  <packaging>pom</packaging>

  <properties>
    <shop.bom>pekko-raft-parent</shop.bom>
  </properties>
</project>
