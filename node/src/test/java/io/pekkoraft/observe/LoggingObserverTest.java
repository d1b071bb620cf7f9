package io.pekkoraft.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What people read of a node that takes no part any more. */
class LoggingObserverTest {

  private static List<ILoggingEvent> said(RuntimeException cause) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.node");
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    said.start();
    logger.addAppender(said);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    try {
      GroupIdentity group = new GroupIdentity("shop", "stock", 1);
      NodeId self = NodeId.of("a");
      TimeAndChance time = new TimeAndChance(() -> 0, new SplittableRandom(1));
      new LoggingObserver(
              group,
              self,
              new DecisionHistory(() -> 0),
              new FlightRecorder(time, group, self),
              GroupLogs.unlimited())
          .failed(String.valueOf(cause.getMessage()), cause);
    } finally {
      logger.detachAppender(said);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
    return said.list;
  }

  @Test
  void an_old_copy_is_told_what_helps_and_not_where_it_was_found_out() {
    assertThat(said(Readmission.ofLostLog()))
        .singleElement()
        .satisfies(
            line -> {
              assertThat(line.getFormattedMessage()).endsWith(Readmission.WHAT_HELPS);
              assertThat(line.getThrowableProxy()).isNull();
            });
  }

  @Test
  void a_mistake_of_the_program_is_told_with_its_place() {
    assertThat(said(new IllegalStateException("a handler threw")))
        .singleElement()
        .satisfies(line -> assertThat(line.getThrowableProxy()).isNotNull());
  }
}
