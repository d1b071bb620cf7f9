package io.pekkoraft.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.Readmission;
import io.pekkoraft.time.TimeAndChance;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the line that is logged when a member fails. */
class LoggingObserverTest {

  private static List<ILoggingEvent> logged(RuntimeException cause) {
    return logged(observer -> observer.failed(String.valueOf(cause.getMessage()), cause));
  }

  private static List<ILoggingEvent> logged(Consumer<LoggingObserver> event) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.node");
    ListAppender<ILoggingEvent> logged = new ListAppender<>();
    logged.start();
    logger.addAppender(logged);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO);
    try {
      GroupIdentity group = new GroupIdentity("shop", "stock", 1);
      NodeId self = NodeId.of("a");
      TimeAndChance time = new TimeAndChance(() -> 0, new SplittableRandom(1));
      event.accept(
          new LoggingObserver(
              group,
              self,
              new DecisionHistory(() -> 0),
              new FlightRecorder(time, group, self),
              GroupLogs.unlimited()));
    } finally {
      logger.detachAppender(logged);
      logger.setAdditive(true);
      logger.setLevel(null);
    }
    return logged.list;
  }

  @Test
  void a_lost_log_is_logged_with_the_remedy_and_without_a_stack_trace() {
    assertThat(logged(Readmission.ofLostLog()))
        .singleElement()
        .satisfies(line -> {
          assertThat(line.getFormattedMessage()).endsWith(Readmission.ADVICE);
          assertThat(line.getThrowableProxy()).isNull();
        });
  }

  @Test
  void an_unexpected_exception_is_logged_with_its_stack_trace() {
    assertThat(logged(new IllegalStateException("a handler threw")))
        .singleElement()
        .satisfies(line -> assertThat(line.getThrowableProxy()).isNotNull());
  }

  @Test
  void a_line_break_in_a_failure_reason_is_escaped_so_that_it_cannot_forge_a_log_line() {
    assertThat(logged(new IllegalStateException("key\nforged")).get(0).getFormattedMessage())
        .contains("key\\u000aforged");
  }

  private static String election(long term) {
    return logged(observer ->
            observer.roleChanged(RaftStatus.Role.CANDIDATE, RaftStatus.Role.LEADER, term, "won"))
        .toString();
  }

  @Test
  void only_the_first_election_after_a_restore_is_logged_with_a_note_about_the_restore() {
    assertThat(election(GroupIdentity.TERMS + 1)).contains("restored");
    assertThat(election(1) + election(GroupIdentity.TERMS + 2)).doesNotContain("restored");
  }
}
