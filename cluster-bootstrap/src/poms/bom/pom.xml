<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pekkoraft</groupId>
    <artifactId>pekko-raft-poms</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>pekko-raft-bom</artifactId>
  <packaging>pom</packaging>
  <name>pekko-raft-bom</name>
  <description>The versions of all pekko-raft artifacts, to be imported beside the BOM of Pekko</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-persistence</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-cluster-bootstrap</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-server</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-scala_2.13</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-scala_3</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-scala-testkit_2.13</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-scala-testkit_3</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
