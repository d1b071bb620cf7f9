<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.pekkoraft</groupId>
    <artifactId>pekko-raft-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>benchmarks</artifactId>
  <name>pekko-raft-benchmarks</name>
  <description>The programs behind bin/benchmark and bin/compare-failover, and the microbenchmarks</description>

  <properties>
    <java.module.name>io.pekkoraft.benchmarks</java.module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <japicmp.skip>true</japicmp.skip>
    <!-- The first tier leaves this module out, so the second tier runs its tests with any tag or none. -->
    <second.tier>any(),none()</second.tier>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Not in the parent, because applications import that as a BOM and choose their own Jackson. -->
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>system-tests</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <!-- The benchmark compares the core with it. -->
      <groupId>org.jgroups</groupId>
      <artifactId>jgroups-raft</artifactId>
      <version>${jgroups-raft.version}</version>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>${hdrhistogram.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <!-- The programs among the tests need these too: see bin/class-path. -->
            <id>test-programs</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>
                awaitility,hamcrest,HdrHistogram,rocksdbjni,jgroups,jgroups-raft,
                pekko-persistence-jdbc_${scala.binary.version},slick_${scala.binary.version},slick-hikaricp_${scala.binary.version},
                scala-reflect,HikariCP,postgresql,
                pekko-serialization-jackson_${scala.binary.version},jackson-annotations,jackson-databind,jackson-dataformat-cbor,
                jackson-datatype-jdk8,jackson-datatype-jsr310,jackson-module-parameter-names,
                jackson-module-scala_${scala.binary.version},paranamer,lz4-java,
                pekko-cluster-sharding_${scala.binary.version},pekko-cluster-sharding-typed_${scala.binary.version},
                pekko-projection-core_${scala.binary.version},pekko-projection-eventsourced_${scala.binary.version}
              </includeArtifactIds>
              <outputDirectory>${project.build.directory}/test-lib</outputDirectory>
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
      <!--
        Benchmarks, in src/jmh/java: mvn -B -ntp -Pall,jmh -pl :benchmarks -am -DskipTests package
        and then: java @cluster-bootstrap/benchmarks/target/jmh.args [JMH options]
        or:       java @cluster-bootstrap/benchmarks/target/log-benchmark.args [directory [rounds]]
      -->
      <id>jmh</id>
      <dependencies>
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <version>${jmh.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>add-jmh-source</id>
                <phase>generate-test-sources</phase>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/jmh/java</source>
                  </sources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>write-jmh-args</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <pathconvert property="jmh.classpath" refid="maven.test.classpath"/>
                    <echo file="${project.build.directory}/jmh.args">-cp "${jmh.classpath}"
org.openjdk.jmh.Main
</echo>
                    <!-- A heap that is there from the start, so that the first use of its pages is not measured. -->
                    <echo file="${project.build.directory}/log-benchmark.args">-Xms1g -Xmx1g -XX:+AlwaysPreTouch
-cp "${jmh.classpath}"
io.pekkoraft.persistence.wal.LogBenchmark
</echo>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
