<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pekkoraft</groupId>
    <artifactId>pekko-raft-poms</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>

  <artifactId>pekko-raft-scala-journal_3</artifactId>
  <packaging>pom</packaging>
  <name>pekko-raft-scala-journal_3</name>
  <description>pekko-raft-scala and the replicated journal, with Pekko for Scala 3</description>

  <properties>
    <empty.jar.phase>package</empty.jar.phase>
  </properties>

  <dependencies>
    <dependency>
      <!-- It also brings Persistence Query, as a dependency of Pekko's typed persistence. -->
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-scala_3</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-journal-plugin</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>
</project>
