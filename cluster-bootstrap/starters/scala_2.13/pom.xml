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

  <artifactId>pekko-raft-scala_2.13</artifactId>
  <packaging>pom</packaging>
  <name>pekko-raft-scala_2.13</name>
  <description>pekko-raft-core, the commands and the status page, with Pekko for Scala 2.13</description>

  <properties>
    <empty.jar.phase>package</empty.jar.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-core</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-tool</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <!-- For the status page. An application that serves it brings Pekko HTTP itself. -->
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-server-app</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- In the second tier, the Scala example is compiled and run. -->
      <id>ci</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-invoker-plugin</artifactId>
            <configuration>
              <projectsDirectory>../../../examples</projectsDirectory>
              <pomIncludes>
                <pomInclude>scala-shop/pom.xml</pomInclude>
              </pomIncludes>
              <goals>
                <goal>process-classes</goal>
              </goals>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>install</goal>
                  <goal>run</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
