<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pekkoraft</groupId>
    <artifactId>pekko-raft-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>

  <artifactId>pekko-raft-testkit</artifactId>
  <name>pekko-raft-testkit</name>
  <description>Clusters on virtual time: simulated network, disk and clock for pekko-raft and its applications</description>

  <properties>
    <java.module.name>io.pekkoraft.testkit</java.module.name>
    <flatten.mode>ossrh</flatten.mode>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-persistence</artifactId>
    </dependency>
    <dependency>
      <!-- For the extensions of JUnit. A project that uses them brings its own. -->
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For the listener that prepares a JVM for simulations. A project's build tool brings its own launcher. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For the shapes of the types that Compatibility records. It is only loaded in a project that serializes with Jackson. -->
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- Other stores than ours, to show that a configuration is all they need. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.binary.version}</artifactId>
      <version>${pekko.persistence.jdbc.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>${h2.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <version>${postgresql.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The tests of testkit and system-tests share this code, most of which runs mutants. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>mutant-sources</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>src/mutants/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Much more of what is tested at random: mvn -Psoak -pl testkit -am verify; each number can be given. -->
      <id>soak</id>
      <properties>
        <raft.swarm.seeds>50000</raft.swarm.seeds>
        <raft.seed.first>100001</raft.seed.first>
        <raft.minutes>0</raft.minutes>
        <raft.threads>2</raft.threads>
        <raft.keyvalue.seeds>2000</raft.keyvalue.seeds>
        <raft.fullstack.seeds>200</raft.fullstack.seeds>
        <raft.coordination.seeds>5000</raft.coordination.seeds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <raft.swarm.seeds>${raft.swarm.seeds}</raft.swarm.seeds>
                <raft.seed.first>${raft.seed.first}</raft.seed.first>
                <raft.minutes>${raft.minutes}</raft.minutes>
                <raft.threads>${raft.threads}</raft.threads>
                <raft.keyvalue.seeds>${raft.keyvalue.seeds}</raft.keyvalue.seeds>
                <raft.fullstack.seeds>${raft.fullstack.seeds}</raft.fullstack.seeds>
                <raft.coordination.seeds>${raft.coordination.seeds}</raft.coordination.seeds>
                <raft.mutants>afresh</raft.mutants>
                <raft.directed>true</raft.directed>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
