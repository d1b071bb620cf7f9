<?xml version="1.0" encoding="UTF-8"?>
<!-- An application with one published dependency; bin/release builds and runs it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>shop</groupId>
  <artifactId>published</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.source>25</maven.compiler.source>
    <maven.compiler.target>25</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <release.sources>../../../examples/shaded-jar/src/main/java</release.sources>
    <release.resources>../../../examples/spring-boot/src/main/resources</release.resources>
  </properties>

  <repositories>
    <repository>
      <id>release</id>
      <url>${release.url}</url>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_2.13</artifactId>
        <version>${release.pekko}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-bom</artifactId>
        <version>${release.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>${release.artifact}</artifactId>
    </dependency>
  </dependencies>

  <build>
    <directory>${release.target}</directory>
    <sourceDirectory>${release.sources}</sourceDirectory>
    <resources>
      <resource>
        <directory>${release.resources}</directory>
      </resource>
    </resources>
  </build>
</project>
