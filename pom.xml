<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.pekkoraft</groupId>
  <artifactId>pekko-raft-parent</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>pekko-raft</name>
  <description>Raft consensus for Apache Pekko</description>
  <url>${repository.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The pekko-raft contributors</name>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false"
       child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:${repository.url}</connection>
    <developerConnection>scm:git:${repository.url}</developerConnection>
    <url>${repository.url}</url>
  </scm>

  <!--
    Dependencies point one way: persistence <- node <- core <- journal <- tool <- server <- cluster-bootstrap, starters.
    testkit uses node and persistence, and the modules below cluster-bootstrap are tested with it.
  -->
  <modules>
    <module>persistence</module>
    <module>node</module>
    <module>testkit</module>
    <module>cluster-bootstrap/core</module>
    <module>cluster-bootstrap/journal</module>
    <module>cluster-bootstrap/tool</module>
    <module>cluster-bootstrap/server</module>
    <module>cluster-bootstrap</module>
    <module>cluster-bootstrap/starters</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same bytes. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The public address of the Git repository. bin/release sets it for the published POMs. -->
    <repository.url/>
    <!-- The directory of this file, for modules at any depth. -->
    <checkout>${maven.multiModuleProjectDirectory}</checkout>

    <scala.binary.version>2.13</scala.binary.version>
    <pekko.version>1.7.0</pekko.version>
    <pekko.discovery.version>1.2.1</pekko.discovery.version>
    <pekko.http.version>1.4.2</pekko.http.version>
    <!-- What Pekko itself uses; named here because its parts ask for older ones too. -->
    <scala.version>2.13.18</scala.version>
    <typesafe.config.version>1.4.10</typesafe.config.version>
    <netty.version>4.2.22.Final</netty.version>
    <jackson.version>2.23.1</jackson.version>
    <picocli.version>4.7.7</picocli.version>
    <kryo.version>5.7.1</kryo.version>
    <pekko.management.version>1.1.1</pekko.management.version>
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>5.14.5</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <archunit.version>1.5.1</archunit.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <pekko.persistence.jdbc.version>1.1.1</pekko.persistence.jdbc.version>
    <pekko.projection.version>1.0.0</pekko.projection.version>
    <hikari.version>7.1.0</hikari.version>
    <h2.version>2.6.260</h2.version>
    <!-- Must equal the version that Micrometer depends on. -->
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jgroups-raft.version>1.1.6.Final</jgroups-raft.version>
    <postgresql.version>42.7.15</postgresql.version>
    <jmh.version>1.37</jmh.version>
    <rocksdb.version>11.14.0</rocksdb.version>

    <!-- With -am, modules that do not have the class named by -Dtest are built and pass. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <surefire.version>3.7.0</surefire.version>
    <skipTests>false</skipTests>
    <maven.compiler.version>3.16.0</maven.compiler.version>
    <maven.resources.version>3.5.0</maven.resources.version>
    <!-- One home for JUnit's settings: names that read as sentences, and no test hangs the build. -->
    <junit.parameters>
      junit.jupiter.displayname.generator.default = org.junit.jupiter.api.DisplayNameGenerator$ReplaceUnderscores
      junit.jupiter.execution.timeout.default = 10 m
      junit.jupiter.execution.timeout.mode = disabled_on_debug
      junit.jupiter.execution.timeout.threaddump.enabled = true
    </junit.parameters>
    <!--
      ErrorProne's default checks and NullAway. A warning is an error (-Werror). Switched on besides:
      TimeUnitMismatch: millis given where nanos are meant.
      WildcardImport: a reader sees where a name comes from.
      Switched off:
      UnnecessaryParentheses: they may help the reader.
      MissingSummary: a short sentence needs no fragment before it.
      UnnamedVariable, IfChainToSwitch, RefactorSwitch, InlineFormatString: either form is clear.
      ExposedPrivateType: a nested class or a test method may use a private class of its own file.
      MixedMutabilityReturnType: a method returns List.of() when it has nothing, and so allocates nothing.
    -->
    <errorprone.options>
      -Xep:TimeUnitMismatch:WARN
      -Xep:WildcardImport:WARN
      -Xep:UnnecessaryParentheses:OFF
      -Xep:MissingSummary:OFF
      -Xep:UnnamedVariable:OFF
      -Xep:IfChainToSwitch:OFF
      -Xep:RefactorSwitch:OFF
      -Xep:InlineFormatString:OFF
      -Xep:ExposedPrivateType:OFF
      -Xep:MixedMutabilityReturnType:OFF
      -Xep:NullAway:ERROR
      -XepOpt:NullAway:AnnotatedPackages=io.pekkoraft
      -XepOpt:NullAway:JSpecifyMode=true
      -XepDisableWarningsInGeneratedCode
      -XepExcludedPaths:.*/target/generated-.*
    </errorprone.options>
    <!-- Tests have names with underscores, which read as sentences. -->
    <errorprone.test.options>
      -Xep:MemberName:OFF
      -XepOpt:NullAway:HandleTestAssertionLibraries=true
      -XepOpt:NullAway:ExcludedFieldAnnotations=org.junit.jupiter.api.io.TempDir
    </errorprone.test.options>
    <test.forks>2</test.forks>
    <!-- JUnit's tags put tests into the later tiers, the profiles ci and extended: see CONTRIBUTING.md. -->
    <test.groups/>
    <second.tier>sweep,slow</second.tier>
    <test.excludedGroups>sweep,slow,extended,mutants</test.excludedGroups>
    <it.excludedGroups>${test.excludedGroups}</it.excludedGroups>
    <test.heap>-Xmx1g -XX:+UseSerialGC</test.heap>
    <!-- Most tests are over before more optimized code has paid for itself: they take half of the CPU time. -->
    <test.compiler>-XX:TieredStopAtLevel=1</test.compiler>
    <!-- What a test waits for that says nothing else: only a failure takes so long. -->
    <test.patience>
      -Dpekko.actor.testkit.typed.single-expect-default=30s
      -Dpekko.actor.testkit.typed.filter-leeway=30s
      -Dpekko.actor.testkit.typed.system-shutdown-default=60s
      -Dpekko.test.single-expect-default=30s
      -Dpekko.logger-startup-timeout=60s
    </test.patience>
    <!-- How long an actor system that ends waits for others that may be gone. -->
    <test.farewell>-Dpekko.remote.artery.advanced.shutdown-flush-timeout=100ms</test.farewell>
    <!-- Pekko and Kryo use sun.misc.Unsafe, and RocksDB is native code. The JDK would warn of both in every run. -->
    <test.access>--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED</test.access>
    <test.options>${test.heap} ${test.patience} ${test.farewell} ${test.access}</test.options>
    <!-- A module that builds example projects sets this to pre-integration-test. -->
    <it.bom.phase>none</it.bom.phase>
    <!-- A module whose test helpers other modules use sets this to package. -->
    <test.jar.phase>none</test.jar.phase>
    <!-- This one is published with its versions, to be imported; the modules with their dependencies alone. -->
    <flatten.mode>bom</flatten.mode>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_${scala.binary.version}</artifactId>
        <version>${pekko.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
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
        <artifactId>pekko-raft-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-journal-plugin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-tool</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.pekkoraft</groupId>
        <artifactId>pekko-raft-server-app</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-http_${scala.binary.version}</artifactId>
        <version>${pekko.http.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${typesafe.config.version}</version>
      </dependency>
      <dependency>
        <!-- The relocated jar: it cannot clash with another Kryo of the application. -->
        <groupId>com.esotericsoftware.kryo</groupId>
        <artifactId>kryo5</artifactId>
        <version>${kryo.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-bom</artifactId>
        <version>${micrometer.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-testing</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- What every module needs: the nullness annotations, a logging API, and the test tools. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${checkout}</directory>
        <includes>
          <include>LICENSE</include>
        </includes>
        <targetPath>META-INF</targetPath>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven.resources.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven.compiler.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <failOnWarning>true</failOnWarning>
            <compilerArgs>
              <!--
                Every lint check of javac, except:
                processing: speaks of annotations that no processor claims, which is the normal case here;
                classfile: speaks of class files of others (Scala's), which cannot be changed here.
              -->
              <arg>-Xlint:all,-processing,-classfile</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <runOrder>alphabetical</runOrder>
            <forkCount>${test.forks}</forkCount>
            <argLine>${test.options} ${test.compiler}</argLine>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.excludedGroups}</excludedGroups>
            <includes>
              <include>**/*Test.java</include>
            </includes>
            <properties>
              <configurationParameters>${junit.parameters}</configurationParameters>
            </properties>
          </configuration>
        </plugin>
        <plugin>
          <!-- *IT: end to end, with processes of their own. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <!-- The longest are among the first, and so none is alone at the end. -->
            <runOrder>alphabetical</runOrder>
            <forkCount>${test.forks}</forkCount>
            <argLine>${test.options} ${test.compiler}</argLine>
            <groups>${test.groups}</groups>
            <excludedGroups>${it.excludedGroups}</excludedGroups>
            <includes>
              <include>**/*IT.java</include>
            </includes>
            <properties>
              <configurationParameters>${junit.parameters}</configurationParameters>
            </properties>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <!-- Examples and other applications' projects, built with nothing but what is published. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-invoker-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
            <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
            <settingsFile>${checkout}/cluster-bootstrap/system-tests/src/it/settings.xml</settingsFile>
            <skipInstallation>${skipTests}</skipInstallation>
            <skipInvocation>${skipTests}</skipInvocation>
            <streamLogsOnFailures>true</streamLogsOnFailures>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${java.module.name}</Automatic-Module-Name>
              </manifestEntries>
            </archive>
          </configuration>
          <executions>
            <execution>
              <id>test-helpers</id>
              <phase>${test.jar.phase}</phase>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <!-- The example projects need these POMs, which the invoker plugin does not install. See it.bom.phase. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
          <executions>
            <execution>
              <id>bom-for-projects</id>
              <phase>${it.bom.phase}</phase>
              <goals>
                <goal>install-file</goal>
              </goals>
              <configuration>
                <file>${checkout}/cluster-bootstrap/starters/bom/pom.xml</file>
                <pomFile>${checkout}/cluster-bootstrap/starters/bom/pom.xml</pomFile>
                <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
              </configuration>
            </execution>
            <execution>
              <id>parent-of-bom-for-projects</id>
              <phase>${it.bom.phase}</phase>
              <goals>
                <goal>install-file</goal>
              </goals>
              <configuration>
                <file>${checkout}/cluster-bootstrap/starters/pom.xml</file>
                <pomFile>${checkout}/cluster-bootstrap/starters/pom.xml</pomFile>
                <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
                <dependencyConvergence/>
                <bannedDependencies>
                  <!-- One test engine, one Scala version. -->
                  <excludes>
                    <exclude>junit:junit</exclude>
                    <exclude>org.junit.vintage:*</exclude>
                    <exclude>org.scalatest:*</exclude>
                    <exclude>org.scala-lang:scala3-library_3</exclude>
                    <exclude>*:*_2.12</exclude>
                    <exclude>*:*_3</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The tests of every module start processes and wait with the same few classes. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>test-support</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${checkout}/testkit/src/support/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>
              <include>src/*/java/**/*.java</include>
            </includes>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <reflowLongStrings>true</reflowLongStrings>
            </googleJavaFormat>
          </java>
          <formats>
            <format>
              <includes>
                <include>*.md</include>
                <include>*.xml</include>
                <include>docs/**/*.md</include>
                <include>src/**/*.xml</include>
                <include>src/**/*.yml</include>
                <include>src/**/*.conf</include>
                <include>examples/*/pom.xml</include>
                <include>examples/*/src/**/*.xml</include>
                <include>examples/*/src/**/*.conf</include>
              </includes>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </format>
          </formats>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- What is published: mvn deploy -DaltDeploymentRepository=ID::URL. bin/release tries it. -->
      <id>release</id>
      <activation>
        <property>
          <name>altDeploymentRepository</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- Javadoc shows only the public API types and their packages, not the internal classes beside them. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>documented</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <exportAntProperties>true</exportAntProperties>
                  <target>
                    <fileset id="types" dir="src/main/java" erroronmissingdir="false">
                      <containsregexp expression="^@StableApi"/>
                    </fileset>
                    <pathconvert property="packages" refid="types" dirsep="/" pathsep=",">
                      <regexpmapper from="^.*/src/main/java/(.*)/[^/]*$" to="\1/package-info.java"/>
                    </pathconvert>
                    <pathconvert property="documented.classpath" refid="maven.compile.classpath"/>
                    <copy todir="${project.build.directory}/documented" includeemptydirs="false">
                      <fileset refid="types"/>
                      <fileset dir="src/main/java" includes="${packages}" erroronmissingdir="false"/>
                    </copy>
                    <!-- The Javadoc jar is made of this directory, also in a module without code. -->
                    <copy file="${checkout}/LICENSE" todir="${project.build.directory}/reports/apidocs/META-INF"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <sourcepath>${project.build.directory}/documented</sourcepath>
              <overview>${checkout}/cluster-bootstrap/src/main/javadoc/overview.html</overview>
              <doclint>all,-missing</doclint>
              <!-- The names of our modules are for class paths: pages have the addresses that readers know. -->
              <legacyMode>true</legacyMode>
              <!-- For links to types that have no page. -->
              <additionalOptions>
                <additionalOption>-classpath '${documented.classpath}'</additionalOption>
              </additionalOptions>
              <!-- Pages of others are not asked for. -->
              <detectJavaApiLink>false</detectJavaApiLink>
              <!-- The same pages every time, and anywhere. -->
              <notimestamp>true</notimestamp>
              <locale>en</locale>
              <bottom>Apache License 2.0</bottom>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- POMs without the build, and without what only the build needs. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <configuration>
              <flattenMode>${flatten.mode}</flattenMode>
              <pomElements>
                <!-- Resolved properties would publish the path of the checkout, and this build's skipTests. -->
                <properties>keep</properties>
              </pomElements>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
            <executions>
              <execution>
                <id>flatten</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Signs what is published with your default GnuPG key, as Maven Central requires. See bin/release. -->
      <id>sign</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A build without tests also leaves out the example projects. -->
      <id>jars-alone</id>
      <activation>
        <property>
          <name>maven.test.skip</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
    <profile>
      <!-- Adds the two modules that the first tier leaves out, as the profiles of the later tiers do. -->
      <id>all</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
    </profile>
    <profile>
      <!-- The linter, and the checks of nulls, formatting and compatibility, without tests: mvn -Plint verify -->
      <id>lint</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <skipTests>true</skipTests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- The linter is part of the compiler, which would skip classes that are up to date. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                    </fileset>
                    <fileset>
                      <directory>${project.build.testOutputDirectory}</directory>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs combine.children="append">
                <!-- Javadoc that exists must be well formed and its links must resolve. -->
                <arg>-Xdoclint:all,-missing</arg>
                <!-- ErrorProne needs whole compilation units, and all errors at once. -->
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.options}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.options} ${errorprone.test.options}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- What users have been offered stays: see CONTRIBUTING.md, "What users rely on". -->
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <version>1.1.0</version>
            <configuration>
              <newVersion>
                <file>
                  <path>${project.build.directory}/${project.build.finalName}.jar</path>
                </file>
              </newVersion>
              <parameter>
                <onlyModified>true</onlyModified>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
                <skipXmlReport>true</skipXmlReport>
                <skipHtmlReport>true</skipHtmlReport>
                <excludes>
                  <!-- Such a state gets no snapshot, and this kit needs snapshots. -->
                  <exclude>io.pekkoraft.testkit.RaftTestKit#toleratingLossyStates()</exclude>
                  <!-- 0.6.0 had deprecated these. -->
                  <exclude>io.pekkoraft.cluster.PekkoRaft#start(java.lang.String,io.pekkoraft.api.StateMachine,java.util.function.Consumer)</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$ForwardProposal#command()</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$ForwardProposal#requestId()</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$ForwardReply#outcome()</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$ForwardReply#requestId()</exclude>
                  <exclude>io.pekkoraft.structures.RaftLock#tryAcquire(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.structures.RaftMap#put(java.lang.String,java.lang.Object,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.structures.RaftReference#set(java.lang.Object,java.time.Duration)</exclude>
                  <!-- The manual of 0.6.0 showed none of these. -->
                  <exclude>io.pekkoraft.api.Effect#Effect(long,int,byte[])</exclude>
                  <exclude>io.pekkoraft.api.Leadership#Leadership(long,long,boolean,long,long)</exclude>
                  <exclude>io.pekkoraft.api.RaftStatus#RaftStatus(io.pekkoraft.log.GroupIdentity,io.pekkoraft.log.NodeId,io.pekkoraft.api.RaftStatus$Role,long,io.pekkoraft.log.NodeId,long,long,long,long,long,long,io.pekkoraft.log.Configuration,java.lang.String,io.pekkoraft.api.StoppedApplying,java.util.List,java.lang.String,boolean,java.time.Duration,int)</exclude>
                  <exclude>io.pekkoraft.cluster.PekkoRaft#PekkoRaft()</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$Heartbeat#PeerMessage$Heartbeat(long,long,long,long,long,long,long,java.util.List,long)</exclude>
                  <exclude>io.pekkoraft.message.PeerMessage$Visitor</exclude>
                  <exclude>io.pekkoraft.role.SnapshotSettings#SnapshotSettings(java.lang.Long,java.time.Duration,int)</exclude>
                  <exclude>io.pekkoraft.rules.AutopilotSettings#AutopilotSettings(java.time.Duration,java.time.Duration,int,java.time.Duration,java.util.List,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.structures.RaftMap$Entries#RaftMap$Entries(java.util.List,long,boolean)</exclude>
                  <exclude>io.pekkoraft.testkit.Asked*</exclude>
                  <exclude>io.pekkoraft.testkit.NodeUnderTest*</exclude>
                  <exclude>io.pekkoraft.testkit.lease</exclude>
                  <exclude>io.pekkoraft.testkit.Simulat*</exclude>
                  <exclude>io.pekkoraft.testkit.Cluster#simulation()</exclude>
                  <exclude>io.pekkoraft.testkit.MessagesInHand#node(java.lang.String)</exclude>
                  <exclude>io.pekkoraft.testkit.Picture#of(io.pekkoraft.testkit.Simulation)</exclude>
                  <exclude>io.pekkoraft.testkit.Picture#of(io.pekkoraft.testkit.Simulation,int)</exclude>
                  <exclude>io.pekkoraft.testkit.linearizability.KeyValue*</exclude>
                  <!-- These are abstract now, in interfaces that users must not implement. -->
                  <exclude>io.pekkoraft.api.RaftClient#epoch()</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#inEpoch(long)</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#isSuccessor()</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#proposeOnce(java.lang.String,java.time.Duration,byte[],java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#read(byte[],io.pekkoraft.api.ReadConsistency,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#session(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftClient#whenReady(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#backup(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#backup(java.nio.file.Path,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#changeMembers(io.pekkoraft.log.Configuration,io.pekkoraft.log.Configuration,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#events()</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#giveUpEffect(java.lang.String,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#incrementalBackup(java.nio.file.Path,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#record()</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#skip(long,long,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#snapshot(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#staleBackup(java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#staleBackup(java.nio.file.Path,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#subscribe(java.util.function.Consumer)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#subscribe(org.apache.pekko.actor.typed.ActorRef)</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#waitingEffects()</exclude>
                  <exclude>io.pekkoraft.api.RaftGroup#why()</exclude>
                  <exclude>io.pekkoraft.api.RaftSession#closeAsync()</exclude>
                  <exclude>io.pekkoraft.api.RaftSession#epoch()</exclude>
                  <!-- These are new, in interfaces that users must not implement. -->
                  <exclude>io.pekkoraft.replicated.ReplicatedRef#await(io.pekkoraft.replicated.Query,java.util.function.Predicate,java.time.Duration)</exclude>
                  <exclude>io.pekkoraft.replicated.ReplicatedRef#fromVersion(int)</exclude>
                  <exclude>io.pekkoraft.replicated.ReplicatedRef#watch(io.pekkoraft.replicated.Query)</exclude>
                  <exclude>io.pekkoraft.replicated.ReplicatedValueRef#fromVersion(int)</exclude>
                  <!-- These are internal now. -->
                  <exclude>io.pekkoraft.cluster.PekkoRaft#session()</exclude>
                  <exclude>io.pekkoraft.coordination.Ping</exclude>
                  <exclude>io.pekkoraft.coordination.SessionId</exclude>
                  <exclude>io.pekkoraft.log.HardState</exclude>
                  <exclude>io.pekkoraft.log.JournalEvent</exclude>
                  <exclude>io.pekkoraft.log.JournalEvent$*</exclude>
                  <exclude>io.pekkoraft.log.MemberStart</exclude>
                  <exclude>io.pekkoraft.message.ClientRequest</exclude>
                  <exclude>io.pekkoraft.message.Header</exclude>
                  <exclude>io.pekkoraft.message.NodeCommand</exclude>
                  <exclude>io.pekkoraft.message.NodeCommand$*</exclude>
                  <exclude>io.pekkoraft.node.NodeObservers</exclude>
                  <exclude>io.pekkoraft.persistence.file.Storage</exclude>
                  <exclude>io.pekkoraft.persistence.file.StorageFile</exclude>
                  <exclude>io.pekkoraft.role.CommandTimes</exclude>
                  <exclude>io.pekkoraft.role.NodeObserver</exclude>
                  <exclude>io.pekkoraft.role.SnapshotWay</exclude>
                  <exclude>io.pekkoraft.session.Session</exclude>
                  <exclude>io.pekkoraft.session.Session$*</exclude>
                  <exclude>io.pekkoraft.state.NodeState</exclude>
                  <exclude>io.pekkoraft.state.RaftLog</exclude>
                  <exclude>io.pekkoraft.testkit.Pictures*</exclude>
                  <exclude>io.pekkoraft.testkit.picture.Page</exclude>
                  <exclude>io.pekkoraft.testkit.picture.Recorder</exclude>
                  <exclude>io.pekkoraft.testkit.picture.Recording</exclude>
                  <exclude>io.pekkoraft.testkit.picture.Recording$*</exclude>
                </excludes>
                <overrideCompatibilityChangeParameters>
                  <!-- Said of every new class below a new interface. What is added to an offered interface is said of that one. -->
                  <overrideCompatibilityChangeParameter>
                    <compatibilityChange>METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE</compatibilityChange>
                    <binaryCompatible>true</binaryCompatible>
                    <sourceCompatible>true</sourceCompatible>
                  </overrideCompatibilityChangeParameter>
                </overrideCompatibilityChangeParameters>
              </parameter>
            </configuration>
            <executions>
              <execution>
                <id>0.6.0</id>
                <phase>verify</phase>
                <goals>
                  <goal>cmp</goal>
                </goals>
                <configuration>
                  <oldVersion>
                    <file>
                      <path>${checkout}/cluster-bootstrap/system-tests/src/test/compatibility/0.6.0/${project.artifactId}.jar</path>
                    </file>
                  </oldVersion>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The second tier, which .ci/run runs after mvn verify: sweeps and slow tests. -->
      <id>ci</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.groups>${second.tier}</test.groups>
        <test.excludedGroups>sweep,extended,mutants</test.excludedGroups>
        <it.excludedGroups>extended,mutants</it.excludedGroups>
        <!-- On two cores, some of these tests wait for elections, disks and processes while others compute. -->
        <test.forks>3</test.forks>
        <!-- In seconds, for each test JVM. JUnit's timeout cannot end a test that ignores interrupts. -->
        <surefire.timeout>2400</surefire.timeout>
        <failsafe.timeout>2400</failsafe.timeout>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <!-- Sweeps get JVMs of their own, because only they run long enough for the optimizing compiler. -->
                <id>sweeps</id>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>sweep</groups>
                  <excludedGroups>extended,mutants</excludedGroups>
                  <argLine>${test.options}</argLine>
                  <reportNameSuffix>sweep</reportNameSuffix>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The third tier, which .ci/extended sets up and runs part by part. -->
      <id>extended</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.groups>extended</test.groups>
        <!-- Each of these tests keeps two cores busy by itself. -->
        <test.forks>1</test.forks>
        <test.compiler/>
        <test.excludedGroups/>
      </properties>
    </profile>
    <profile>
      <!-- For bin/quality-report: the second tier, and the tests of the third that need no set-up. -->
      <id>sweeps</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.groups>${second.tier},extended</test.groups>
        <test.compiler/>
        <test.excludedGroups>mutants,seeds,machine,applications</test.excludedGroups>
      </properties>
    </profile>
    <profile>
      <!-- Known bugs are put back, and have to be found: mvn -Pmutants -pl testkit -am verify -->
      <id>mutants</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.groups>mutants</test.groups>
        <!-- Two runs of the whole product may each hold several copies of a log file of 64 MiB. -->
        <test.heap>-Xmx3g -XX:+UseSerialGC</test.heap>
        <test.excludedGroups/>
      </properties>
    </profile>
    <profile>
      <!-- A test that is named runs, whatever its tag. -->
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.compiler/>
        <test.excludedGroups/>
      </properties>
    </profile>
    <profile>
      <!-- So does an integration test that is named. -->
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <it.excludedGroups/>
      </properties>
    </profile>
    <profile>
      <!-- How soon members serve after their network was cut, for longer; as root: mvn -Pcuts -pl :system-tests -am verify -->
      <id>cuts</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test>None</test>
        <it.test>NetworkCutsIT</it.test>
        <it.excludedGroups/>
        <raft.cuts.seconds>5,20,60,120</raft.cuts.seconds>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <raft.cuts.seconds>${raft.cuts.seconds}</raft.cuts.seconds>
                  <raft.quality.column>soak</raft.quality.column>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <!-- Much more of what is tested at random; modules say of what. Figures go into a column of their own. -->
      <id>soak</id>
      <modules>
        <module>cluster-bootstrap/system-tests</module>
        <module>cluster-bootstrap/benchmarks</module>
      </modules>
      <properties>
        <test.compiler/>
        <test.excludedGroups>machine,applications</test.excludedGroups>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <raft.quality.column>soak</raft.quality.column>
                </systemPropertyVariables>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-failsafe-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <raft.quality.column>soak</raft.quality.column>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
