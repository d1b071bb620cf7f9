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

  <artifactId>pekko-raft-persistence</artifactId>
  <name>pekko-raft-persistence</name>
  <description>The Raft log as Pekko Persistence plug-ins: write-ahead log and snapshot store</description>

  <properties>
    <java.module.name>io.pekkoraft.persistence</java.module.name>
    <flatten.mode>ossrh</flatten.mode>
    <!-- WalAllocationTest needs the optimizing JIT compiler. -->
    <test.compiler/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>com.esotericsoftware.kryo</groupId>
      <artifactId>kryo5</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The crash tests share the model of a disk with the test kit, which depends on this module. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>disk-model</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../testkit/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Leaves out the rest of the kit. With a package as the source root, Maven would recompile in every build. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <testExcludes>
            <testExclude>%regex[io/pekkoraft/testkit/(?!disk|quality).*]</testExclude>
          </testExcludes>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Longer runs of the randomized tests: mvn -Psoak -pl persistence verify -->
      <id>soak</id>
      <properties>
        <raft.crash.images>25000</raft.crash.images>
        <raft.mutations>500000</raft.mutations>
        <raft.damages>250</raft.damages>
        <raft.kills>200</raft.kills>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <raft.crash.images>${raft.crash.images}</raft.crash.images>
                <raft.mutations>${raft.mutations}</raft.mutations>
                <raft.damages>${raft.damages}</raft.damages>
              </systemPropertyVariables>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <raft.kills>${raft.kills}</raft.kills>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
