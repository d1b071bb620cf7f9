<?xml version="1.0" encoding="UTF-8"?>
<!-- A project with one dependency starts the server, which serves HTTP and then stops with exit code 0. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>shop</groupId>
  <artifactId>server</artifactId>
  <version>1</version>

  <dependencies>
    <dependency>
      <groupId>io.pekkoraft</groupId>
      <artifactId>pekko-raft-server-app</artifactId>
      <version>0.7.0-SNAPSHOT</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <phase>initialize</phase>
            <goals>
              <goal>reserve-network-port</goal>
            </goals>
            <configuration>
              <portNames>
                <portName>port</portName>
              </portNames>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <phase>process-sources</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>bash</executable>
              <arguments>
                <argument>-c</argument>
                <argument>rm -rf data; exec "$@" &lt;/dev/null</argument>
                <argument>bash</argument>
                <argument>${java.home}/bin/java</argument>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-classpath</argument>
                <classpath/>
                <argument>io.pekkoraft.bootstrap.Main</argument>
              </arguments>
              <environmentVariables>
                <PEKKO_RAFT_NODE_ID>a</PEKKO_RAFT_NODE_ID>
                <PEKKO_RAFT_MEMBERS>a@127.0.0.1:${port}</PEKKO_RAFT_MEMBERS>
                <PEKKO_RAFT_HTTP_PORT>0</PEKKO_RAFT_HTTP_PORT>
                <PEKKO_RAFT_DATA_DIR>data</PEKKO_RAFT_DATA_DIR>
                <PEKKO_RAFT_STOP_WHEN_STDIN_ENDS>true</PEKKO_RAFT_STOP_WHEN_STDIN_ENDS>
              </environmentVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
