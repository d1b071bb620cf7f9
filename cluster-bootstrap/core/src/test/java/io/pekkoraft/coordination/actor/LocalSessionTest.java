package io.pekkoraft.coordination.actor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.coordination.Pong;
import io.pekkoraft.coordination.Pong.Held;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.session.Session.Offer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the warning that a session logs when a singleton's lease lapses. */
class LocalSessionTest {
  private static final Duration LEASE = Duration.ofMillis(400);

  private final Logger logger = (Logger) LoggerFactory.getLogger(LocalSession.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final AtomicLong nowNanos = new AtomicLong();
  private final LocalSession session =
      new LocalSession(
          new SessionId("pekko://test@127.0.0.1:1", 1),
          List.of(),
          "1",
          CoordinationSettings.of(ConfigFactory.load().getConfig("pekko-raft")),
          nowNanos::get,
          () -> {});

  @BeforeEach
  void listen() {
    logged.start();
    logger.setLevel(Level.WARN);
    logger.setAdditive(false);
    logger.addAppender(logged);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(logged);
    logger.setAdditive(true);
    logger.setLevel(null);
  }

  @Test
  void the_warning_says_for_how_long_the_leader_has_been_silent() {
    grantAfter(Duration.ofMillis(1));
    letLeaseEnd();
    assertThat(warnings())
        .containsExactly(
            "the lease of 'x' lapsed: no leader of the group 'coordination' has answered this"
                + " process for 399 ms");
  }

  @Test
  void the_warning_has_a_reason_also_if_the_leader_has_just_answered() {
    grantAfter(LEASE.minusMillis(1));
    letLeaseEnd();
    assertThat(warnings())
        .containsExactly(
            "the lease of 'x' lapsed: the leader answers, but has not renewed it in time");
  }

  /** Sends a ping at time 0, and grants the name 'x' in an answer that takes the given time. */
  private void grantAfter(Duration roundTrip) {
    session.offer("x", new IgnoringOffer());
    var unusedPing = session.ping(true);
    nowNanos.set(roundTrip.toNanos());
    List<Held> held = List.of(new Held("x", 5, "", 0, false));
    session
        .onPong(
            new Pong(
                session.id(),
                1,
                1,
                0,
                0,
                LEASE.toNanos(),
                1,
                held,
                List.of(),
                List.of(),
                List.of()))
        .forEach(Runnable::run);
  }

  private void letLeaseEnd() {
    nowNanos.set(LEASE.toNanos());
    session.tick().forEach(Runnable::run);
  }

  private List<String> warnings() {
    return logged.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private static final class IgnoringOffer implements Offer {
    @Override
    public void assigned(long token) {}

    @Override
    public void handOver(long token) {}

    @Override
    public void lost(long token) {}

    @Override
    public void lapsed(long token) {}

    @Override
    public void resumed(long token) {}
  }
}
