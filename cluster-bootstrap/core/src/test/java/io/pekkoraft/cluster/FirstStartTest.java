package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.slf4j.Slf4jLogger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Checks the log output of a first start. Only problems that need action are warnings. */
@Tag("slow")
class FirstStartTest {
  private static final String INCLUDE = "include classpath(\"pekko-raft-application.conf\")\n";
  private static final List<Logger> LOGGERS =
      List.of(
          (Logger) LoggerFactory.getLogger("io.pekkoraft"),
          (Logger) LoggerFactory.getLogger("org.apache.pekko"));

  private final Queue<ILoggingEvent> log = new ConcurrentLinkedQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.add(event);
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    for (Logger logger : LOGGERS) {
      logger.setLevel(Level.INFO);
      logger.setAdditive(false);
      logger.addAppender(appender);
    }
  }

  @AfterEach
  void stopListening() {
    for (Logger logger : LOGGERS) {
      logger.detachAppender(appender);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
  }

  private boolean logged(String text) {
    return log.stream().anyMatch(event -> event.getFormattedMessage().contains(text));
  }

  private List<String> warnings() {
    return log.stream()
        .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Test
  void remoting_logs_no_warning_while_members_start_one_after_the_other(@TempDir Path temp)
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      PekkoRaft.get(systems.start("a", "pekko.loglevel = INFO")).start("counter", new Counter());
      Systems.await("node a fails to connect to b's port", () -> logged("Connection refused"));
      RaftMember b =
          PekkoRaft.get(systems.start("b", "pekko.loglevel = INFO"))
              .start("counter", new Counter());
      assertThat(Systems.count(b, "one")).isEqualTo(1);
      assertThat(log)
          .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.INFO))
          .noneMatch(event -> event.getFormattedMessage().contains("Pekko Cluster not in use"));
      // Ignores the warnings of pekko-raft itself, because they depend on timing.
      log.removeIf(event -> event.getLoggerName().startsWith("io.pekkoraft"));
      assertThat(warnings()).isEmpty();
    }
  }

  @Test
  void a_mismatch_of_actor_system_names_is_logged_once(@TempDir Path temp) throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorSystem<Void> a = systems.start("a", "pekko.loglevel = WARNING");
      PekkoRaft.get(a).start("counter", new Counter());
      PekkoRaft.get(systems.startAs("store", "b", "pekko.loglevel = WARNING"))
          .start("counter", new Counter());
      String toA =
          "pekko://store@127.0.0.1:" + systems.port("b") + " cannot reach this actor system";
      String toB =
          "pekko://shop@127.0.0.1:" + systems.port("a") + " cannot reach this actor system";
      Systems.await("both log the mismatch", () -> logged(toA) && logged(toB));

      ILoggingEvent said =
          log.stream()
              .filter(e -> e.getFormattedMessage().startsWith(toA))
              .findFirst()
              .orElseThrow();
      assertThat(said.getFormattedMessage()).contains("all members must have the same name");
      String again =
          "Dropping Handshake Request from [pekko://store@127.0.0.1:%d#1] addressed to unknown local address [pekko://store@127.0.0.1:%d]. Local address is [pekko://shop@127.0.0.1:%d]. Check"
              .formatted(systems.port("b"), systems.port("a"), systems.port("a"));
      a.classicSystem()
          .eventStream()
          .publish(new Logging.Warning("test", Slf4jLogger.class, again));
      String untrusted =
          "[outbound connection to [pekko://shop@10.0.0.2:2551], control stream] Upstream failed,"
              + " cause: SSLHandshakeException: PKIX path building failed";
      for (int i = 0; i < 2; i++) {
        a.classicSystem()
            .eventStream()
            .publish(new Logging.Warning("test", Slf4jLogger.class, untrusted));
      }
      a.classicSystem()
          .eventStream()
          .publish(new Logging.Warning("test", Slf4jLogger.class, "the last"));
      Systems.await("all earlier events are logged", () -> logged("the last"));
      assertThat(warnings()).filteredOn(text -> text.startsWith(toA)).hasSize(1);
      assertThat(logged("Dropping Handshake Request")).isFalse();
      assertThat(log)
          .filteredOn(event -> event.getLevel().equals(Level.INFO))
          .filteredOn(event -> event.getFormattedMessage().equals(untrusted))
          .hasSize(1);
      assertThat(warnings())
          .filteredOn(text -> text.contains("PKIX path building failed"))
          .singleElement()
          .asString()
          .startsWith("no TLS connection to pekko://shop@10.0.0.2:2551: PKIX");
    }
  }

  private record Question() {}

  /** Only Java serialization could send this enum, but Java serialization is off by default. */
  private enum Command {
    STOP
  }

  @Test
  void a_missing_serializer_is_logged_with_the_remedy(@TempDir Path temp) throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      ActorRefResolver a = ActorRefResolver.get(systems.start("a", ""));
      systems.start("b", "");
      String singleton = "pekko://shop@127.0.0.1:" + systems.port("b") + "/user/invoice-numbers";
      for (Object message : List.of(new Question(), Command.STOP)) {
        a.resolveActorRef(singleton).tell(message);
        String named = "Failed to serialize message [" + message.getClass().getName();
        Systems.await("the failure is logged", () -> logged(named));
        assertThat(warnings())
            .filteredOn(text -> text.startsWith(named))
            .singleElement()
            .asString()
            .contains("pekko.actor.serialization-bindings", "docs/singleton.md");
      }
    }
  }

  @Test
  void a_member_warns_about_missing_founders_only_after_they_have_had_time_to_start() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).start("counter", new Counter()))
            .config(INCLUDE)
            .seed(1)
            .start()) {
      cluster.crash("c");
      cluster.elapse(Duration.ofSeconds(9));
      assertThat(logged("the group 'counter' is not formed yet")).isTrue();
      assertThat(warnings()).isEmpty();
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(warnings())
          .hasSize(2)
          .allMatch(text -> text.contains("first start needs all members): c at c:"));
      log.clear();
      cluster.start("c");
      cluster.elapse(Duration.ofSeconds(20));
      assertThat(logged("is formed of")).isTrue();
    }
  }
}
