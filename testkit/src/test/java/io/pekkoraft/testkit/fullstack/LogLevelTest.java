package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.Logging;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/**
 * Pekko logs by sending messages to an actor. Those messages must not affect the simulation, so a
 * seed must give the same run at every log level.
 */
@ExtendWith(QuietLog.class)
@Tag("pekko-internals")
class LogLevelTest {
  private static final List<String> MACHINES = List.of("a", "b", "c");
  private static final int MESSAGES = 50;

  private final Logger logger = (Logger) LoggerFactory.getLogger(LogLevelTest.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  private record Course(long steps, long hash) {}

  @BeforeEach
  void capture() {
    log.start();
    logger.addAppender(log);
    logger.setAdditive(false);
  }

  @AfterEach
  void release() {
    logger.detachAppender(log);
  }

  @Test
  void the_log_level_of_slf4j_does_not_change_a_run() {
    assertThat(run("INFO", Level.INFO)).isEqualTo(run("INFO", Level.OFF));
    assertThat(log.list).hasSize(MACHINES.size() * MESSAGES);
  }

  @Test
  void the_log_level_of_pekko_does_not_change_a_run() {
    assertThat(run("DEBUG", Level.INFO)).isEqualTo(run("OFF", Level.INFO));
    assertThat(log.list).hasSize(MACHINES.size() * MESSAGES);
  }

  private Course run(String pekkoLevel, Level slf4jLevel) {
    logger.setLevel(slf4jLevel);
    VirtualWorld world = VirtualWorld.of(1);
    var config = ConfigFactory.parseString("pekko.loglevel = " + pekkoLevel);
    List<ActorSystem<Integer>> systems =
        MACHINES.stream().map(name -> world.add(name).start(countdown(world), config)).toList();
    systems.forEach(system -> system.tell(MESSAGES));
    world.elapse(Duration.ofSeconds(10));
    assertThat(systems).allMatch(system -> system.whenTerminated().isCompleted());
    return new Course(world.steps(), world.traceHash());
  }

  /** Counts down to zero and logs each number. At zero it terminates its actor system. */
  private static Behavior<Integer> countdown(VirtualWorld world) {
    return Behaviors.receive((context, left) -> {
      if (left == 0) {
        return Behaviors.stopped();
      }
      Logging.getLogger(context.getSystem().classicSystem(), LogLevelTest.class)
          .info("{} left", left);
      world.note(context.getSystem().name(), left + " left");
      context.getSelf().tell(left - 1);
      return Behaviors.same();
    });
  }
}
