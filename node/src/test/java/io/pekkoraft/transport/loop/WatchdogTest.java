package io.pekkoraft.transport.loop;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Tests what {@link Watchdog} logs about a blocked thread. The watchdog monitors the test's own
 * thread, which counts as blocked until it runs the task that the watchdog has queued.
 */
final class WatchdogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Watchdog.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Watchdog watchdog = new Watchdog(tasks::add);

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
    tasks.remove().run();
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private void blockFor(int checks) {
    for (int i = 0; i < checks; i++) {
      watchdog.check();
    }
    tasks.remove().run();
  }

  private List<String> lines() {
    String own = Thread.currentThread().getName();
    return List.copyOf(log.list).stream()
        .filter(line -> line.getThreadName().equals(own))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  @Test
  void a_blocked_thread_is_logged_once_with_its_stack_and_again_when_it_runs() {
    blockFor(10 * Watchdog.PATIENCE);
    assertThat(lines()).hasSize(2);
    assertThat(lines().get(0)).contains("blocked for 2000 ms", "WatchdogTest.blockFor");
    assertThat(lines().get(1)).contains("runs again");
  }

  @Test
  void several_short_blockages_do_not_add_up_to_a_log_line() {
    blockFor(Watchdog.PATIENCE);
    blockFor(Watchdog.PATIENCE);
    assertThat(lines()).isEmpty();
  }
}
