<?xml version="1.0" encoding="UTF-8"?>
<!-- The starters for Scala 3, and the compiler. bin/release checks that our jars link with them, and compiles the Scala example. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>shop</groupId>
  <artifactId>scala3</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.source>25</maven.compiler.source>
    <maven.compiler.target>25</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <scala.version>3.3.9</scala.version>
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
        <artifactId>pekko-bom_3</artifactId>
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
      <artifactId>pekko-raft-scala-journal_3</artifactId>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>pekko-persistence-typed_3</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-scala-testkit_3</artifactId>
    </dependency>
    <dependency>
      <groupId>org.scala-lang</groupId>
      <artifactId>scala3-library_3</artifactId>
      <version>${scala.version}</version>
    </dependency>
    <dependency>
      <groupId>org.scala-lang</groupId>
      <artifactId>scala3-compiler_3</artifactId>
      <version>${scala.version}</version>
    </dependency>
    <!-- These modules are still tested with their jars for Scala 2.13, as docs/setup.md says. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_2.13</artifactId>
      <version>${release.pekko}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_2.13</artifactId>
      <version>${release.pekko}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_2.13</artifactId>
      <version>${release.pekko}</version>
      <exclusions>
        <exclusion>
          <groupId>org.apache.pekko</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <directory>${release.target}</directory>
    <sourceDirectory>../journal/java</sourceDirectory>
    <resources>
      <resource>
        <directory>../journal/resources</directory>
      </resource>
    </resources>
  </build>
</project>
