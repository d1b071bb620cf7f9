package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/**
 * Tests the log output of a process whose pings go unanswered by the coordinator, which is the
 * leader of the coordination group.
 */
@ExtendWith(QuietLog.class)
class SilentCoordinatorTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /**
   * The length of a short outage. It exceeds three ping intervals, so the process starts to look
   * for another coordinator.
   */
  private static final Duration MOMENT = Duration.ofMillis(300);

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.pekkoraft.coordination.actor.SessionActor");
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();

  @BeforeEach
  void listen() {
    logged.start();
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  private List<String> logged() {
    return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void a_missing_coordinator_is_logged_once_and_only_after_a_long_silence() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(PekkoRaft::get)
            .config(
                """
                include classpath("pekko-raft-application.conf")
                pekko.loglevel = OFF
                pekko-raft.coordination.start = at-once
                """)
            .seed(1)
            .start()) {
      cluster.await("all have found the coordinator", LIMIT, () -> logged.list.size() == 3);
      String leader = logged().get(0).replaceFirst(".*@(.*):.*", "$1");
      assertThat(logged()).allMatch(line -> line.contains("is at pekko://application@" + leader));
      String follower = cluster.others(leader).get(0);
      logged.list.clear();

      for (int i = 0; i < 5; i++) {
        cluster.isolate(follower);
        cluster.elapse(MOMENT);
        cluster.heal();
        cluster.elapse(MOMENT);
      }
      assertThat(logged()).isEmpty();

      cluster.isolate(follower);
      cluster.elapse(Duration.ofSeconds(10));
      assertThat(logged()).singleElement().asString().startsWith("no coordinator answers");
      cluster.heal();
      cluster.await("the coordinator is found again", LIMIT, () -> logged.list.size() == 2);
      assertThat(logged().get(1)).contains("is at pekko://application@" + leader);
    }
  }
}
