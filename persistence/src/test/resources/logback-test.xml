<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%-5level %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Quiet, so that the summary of a run can be read. -->
  <!-- The fault injection tests would log thousands of expected errors. -->
  <logger name="io.pekkoraft.persistence.wal" level="OFF"/>
  <logger name="io.pekkoraft.persistence.snapshot" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
