<configuration>
  <!-- For the server and the command raft only. An application that embeds the library configures its own logging. -->
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %msg%n%ex{8}</pattern>
    </encoder>
  </appender>
  <root level="${PEKKO_RAFT_LOG_LEVEL:-INFO}">
    <appender-ref ref="CONSOLE"/>
  </root>
  <!-- A member that is down is reported once by the protocol, not by each attempt to connect. -->
  <logger name="org.apache.pekko" level="${PEKKO_RAFT_PEKKO_LOG_LEVEL:-ERROR}"/>
  <!-- RemotingLogger needs these warnings to detect wrong addresses and untrusted certificates. -->
  <logger name="org.apache.pekko.remote.artery.InboundHandshake" level="WARN"/>
  <logger name="org.apache.pekko.stream.Materializer" level="WARN"/>
  <!-- Reports a quarantine, after which two processes cannot hear each other until one restarts. -->
  <logger name="org.apache.pekko.remote.artery.Association" level="WARN"/>
</configuration>
