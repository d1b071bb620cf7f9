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

/** What a process says of its coordinator in its log, beside pings and pongs that are late. */
@ExtendWith(QuietLog.class)
class SilentCoordinatorTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Longer than three pings, by which another coordinator is looked for. */
  private static final Duration MOMENT = Duration.ofMillis(300);

  private final Logger logger =
      (Logger) LoggerFactory.getLogger("io.pekkoraft.coordination.actor.SessionActor");
  private final ListAppender<ILoggingEvent> said = new ListAppender<>();

  @BeforeEach
  void listen() {
    said.start();
    logger.setLevel(Level.INFO);
    logger.setAdditive(false);
    logger.addAppender(said);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(said);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  private List<String> said() {
    return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void a_coordinator_is_said_to_be_silent_once_and_only_if_none_answers_for_long() {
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
      cluster.await("each has found it", LIMIT, () -> said.list.size() == 3);
      String leader = said().get(0).replaceFirst(".*@(.*):.*", "$1");
      assertThat(said()).allMatch(line -> line.contains("is at pekko://application@" + leader));
      String follower = cluster.others(leader).get(0);
      said.list.clear();

      for (int i = 0; i < 5; i++) {
        cluster.isolate(follower);
        cluster.elapse(MOMENT);
        cluster.heal();
        cluster.elapse(MOMENT);
      }
      assertThat(said()).isEmpty();

      cluster.isolate(follower);
      cluster.elapse(Duration.ofSeconds(10));
      assertThat(said()).singleElement().asString().startsWith("no coordinator answers");
      cluster.heal();
      cluster.await("it is found again", LIMIT, () -> said.list.size() == 2);
      assertThat(said().get(1)).contains("is at pekko://application@" + leader);
    }
  }
}
