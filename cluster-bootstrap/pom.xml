<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pekkoraft</groupId>
    <artifactId>pekko-raft-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>pekko-raft-cluster-bootstrap</artifactId>
  <name>pekko-raft-cluster-bootstrap</name>
  <description>Groups from configuration: discovery, bootstrap, singletons, and a runnable node</description>

  <properties>
    <java.module.name>io.pekkoraft.bootstrap</java.module.name>
    <flatten.mode>ossrh</flatten.mode>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-node</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-http_${scala.binary.version}</artifactId>
      <!-- For the runnable node; an application that embeds groups needs no HTTP server. -->
      <optional>true</optional>
    </dependency>
    <!-- These two are for the server and the tools. They are not optional, so that a project
         which runs those with the dependencies of an earlier release keeps working. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <version>${jackson.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-stream_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-typed_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-coordination_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <!-- Brought by applications that find their members with it. Releases of Pekko and of this part
           do not always reach the registry together; only its stable interface is used. -->
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-discovery_${scala.binary.version}</artifactId>
      <version>${pekko.discovery.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-slf4j_${scala.binary.version}</artifactId>
    </dependency>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-testkit</artifactId>
      <!-- For bin/raft, which draws incidents with it; no class here uses it. -->
      <scope>runtime</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-serialization-jackson_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Brought by applications that measure with it. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For the runnable node. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- Brought by applications that trace with it. The runnable node does not. -->
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <scope>provided</scope>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
      <!-- For the runnable node; an application has a logger of its own. -->
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-management_${scala.binary.version}</artifactId>
      <version>${pekko.management.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Runs the tests that a mutant names. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The code that runs mutants is shared by the tests of testkit and cluster-bootstrap. -->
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
                <source>../testkit/src/mutants/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The runnable node is this module's jar beside the jars of target/lib. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>runnable-node</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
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
      <!-- An hour of faults for three real processes, and for five: mvn -Psoak -pl cluster-bootstrap -am verify -->
      <id>soak</id>
      <properties>
        <raft.processes.seconds>3600</raft.processes.seconds>
        <raft.processes.members>3,5</raft.processes.members>
        <raft.processes.clients>32</raft.processes.clients>
        <raft.processes.progress>4000</raft.processes.progress>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <raft.processes.seconds>${raft.processes.seconds}</raft.processes.seconds>
                <raft.processes.members>${raft.processes.members}</raft.processes.members>
                <raft.processes.clients>${raft.processes.clients}</raft.processes.clients>
                <raft.processes.progress>${raft.processes.progress}</raft.processes.progress>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Applications with a member in them, built from src/it and run as jars: see ApplicationsIT. -->
      <id>applications</id>
      <properties>
        <!-- Further Java commands to run them by, with commas between them. -->
        <applications.java/>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-invoker-plugin</artifactId>
            <configuration>
              <goals>
                <goal>package</goal>
              </goals>
            </configuration>
            <executions>
              <execution>
                <id>build-applications</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>install</goal>
                  <goal>run</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <raft.applications>${project.build.directory}/it</raft.applications>
                <raft.applications.java>${applications.java}</raft.applications.java>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
