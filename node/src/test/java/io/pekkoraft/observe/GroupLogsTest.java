package io.pekkoraft.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

class GroupLogsTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.pekkoraft.node");
  private final ListAppender<ILoggingEvent> written = new ListAppender<>();
  private final CompletableFuture<Done> periodEnds = new CompletableFuture<>();
  private long now;
  private final GroupLogs logs = new GroupLogs(1, () -> now, delay -> periodEnds);

  @BeforeEach
  void listen() {
    written.start();
    logger.addAppender(written);
    logger.setAdditive(false);
    logger.setLevel(ch.qos.logback.classic.Level.DEBUG);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(written);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  @Test
  void a_line_with_a_stack_trace_keeps_its_level() {
    logs.log(logger, Level.ERROR, "a", "one");
    logs.log(logger, Level.ERROR, "b", "two", new IllegalStateException("broken"));

    assertThat(written.list).map(Object::toString).containsExactly("[ERROR] one", "[ERROR] two");
    assertThat(written.list.get(1).getThrowableProxy().getMessage()).isEqualTo("broken");
  }

  @Test
  void excess_lines_are_logged_at_debug_and_summarized_when_the_period_ends() {
    logs.log(logger, Level.INFO, "a", "one");
    logs.log(logger, Level.INFO, "b", "two");
    logs.log(logger, Level.INFO, "c", "three");
    logs.log(logger, Level.INFO, "a", "four");
    logs.log(logger, Level.ERROR, "b", "five");
    now = Duration.ofSeconds(10).toNanos();
    periodEnds.complete(Done.done());
    logs.log(logger, Level.INFO, "c", "six");

    assertThat(written.list)
        .map(Object::toString)
        .containsExactly(
            "[INFO] one",
            "[DEBUG] two",
            "[DEBUG] three",
            "[INFO] four",
            "[ERROR] five",
            "[INFO] 2 more lines of 2 groups (b, c) were logged at DEBUG because of"
                + " pekko-raft.max-logged-groups. The last one was: three",
            "[INFO] six");
  }
}
