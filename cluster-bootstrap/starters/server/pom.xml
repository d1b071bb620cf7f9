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

  <artifactId>pekko-raft-server</artifactId>
  <packaging>pom</packaging>
  <name>pekko-raft-server</name>
  <description>All dependencies of the server, io.pekkoraft.bootstrap.Main, and of its tools</description>

  <properties>
    <empty.jar.phase>package</empty.jar.phase>
  </properties>

  <!-- cluster-bootstrap, and the libraries of the server that it excludes. -->
  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-cluster-bootstrap</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-http_2.13</artifactId>
      <version>${pekko.http.version}</version>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <version>${micrometer.version}</version>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-testkit</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- In the second tier, the project in src/it starts the server with this dependency alone. -->
      <id>ci</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-invoker-plugin</artifactId>
            <configuration>
              <goals>
                <goal>process-sources</goal>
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
