<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Would say in each system that one part of Pekko is older; see reference.conf here. -->
  <logger name="org.apache.pekko.util.ManifestInfo" level="ERROR"/>
  <!-- Quiet, so that the summary of a run can be read. -->
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
