<?xml version="1.0" encoding="UTF-8"?>
<!--
  The parent of the BOM and of the starters for Scala, which have dependencies and no code. Never put code into a
  starter: a project that names it with the type pom gets the dependencies but not the jar.
  They do not inherit from pekko-raft-parent, because the BOM would then manage the versions of all our libraries, and
  the build would have to download Pekko for Scala 3. The starters for Scala are not named after the jars, because sbt
  refuses a build that has both "x" and "x_3". PublishedPomsTest keeps them in step with the modules.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.pekkoraft</groupId>
  <artifactId>pekko-raft-poms</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>pekko-raft-poms</name>
  <description>The parent of the pekko-raft BOM and of the artifacts without code</description>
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

  <modules>
    <module>bom</module>
    <module>scala_2.13</module>
    <module>scala_3</module>
    <module>scala-testkit_2.13</module>
    <module>scala-testkit_3</module>
    <module>scala-journal_2.13</module>
    <module>scala-journal_3</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The public address of the Git repository. bin/release sets it for the published POMs. -->
    <repository.url/>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <pekko.version>1.7.0</pekko.version>
    <netty.version>4.2.22.Final</netty.version>
    <slf4j.version>2.0.20</slf4j.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <!-- The starters set this to package. -->
    <empty.jar.phase>none</empty.jar.phase>
    <!-- The plugin for GnuPG cannot sign a file whose path contains "..". -->
    <empty.jar>${maven.multiModuleProjectDirectory}/cluster-bootstrap/starters/target/pekko-raft-poms-${project.version}-empty.jar</empty.jar>
  </properties>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- Without this, mvn spotless:apply fails when it reaches these projects. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-invoker-plugin</artifactId>
          <version>3.11.0</version>
          <configuration>
            <cloneProjectsTo>${project.build.directory}/it</cloneProjectsTo>
            <localRepositoryPath>${project.build.directory}/it-repository</localRepositoryPath>
            <settingsFile>${maven.multiModuleProjectDirectory}/cluster-bootstrap/system-tests/src/it/settings.xml</settingsFile>
            <streamLogsOnFailures>true</streamLogsOnFailures>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <!--
      Each starter is published with an empty jar, so that a project need not name its type. That jar is made once,
      here, because making it in a starter would download the starter's dependencies.
    -->
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>license</id>
            <phase>process-resources</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
              <resources>
                <resource>
                  <directory>${maven.multiModuleProjectDirectory}</directory>
                  <includes>
                    <include>LICENSE</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- The first version that can leave a jar unpublished. -->
        <version>3.5.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>empty-jar</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>empty</classifier>
              <attach>false</attach>
              <archive>
                <addMavenDescriptor>false</addMavenDescriptor>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <id>empty-jar</id>
            <phase>${empty.jar.phase}</phase>
            <goals>
              <goal>attach-artifact</goal>
            </goals>
            <configuration>
              <artifacts>
                <artifact>
                  <file>${empty.jar}</file>
                  <type>jar</type>
                </artifact>
              </artifacts>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The published POMs have no parent and no properties. -->
      <id>release</id>
      <activation>
        <property>
          <name>altDeploymentRepository</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <!-- Maven Central wants sources and Javadoc even beside a jar without code. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>empty-sources-and-javadoc</id>
                <phase>${empty.jar.phase}</phase>
                <goals>
                  <goal>attach-artifact</goal>
                </goals>
                <configuration>
                  <artifacts>
                    <artifact>
                      <file>${empty.jar}</file>
                      <type>jar</type>
                      <classifier>sources</classifier>
                    </artifact>
                    <artifact>
                      <file>${empty.jar}</file>
                      <type>jar</type>
                      <classifier>javadoc</classifier>
                    </artifact>
                  </artifacts>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.10.2</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <pomElements>
                <dependencyManagement>resolve</dependencyManagement>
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
  </profiles>
</project>
