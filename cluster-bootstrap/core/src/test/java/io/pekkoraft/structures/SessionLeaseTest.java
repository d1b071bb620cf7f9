package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the lease on a session, which says how long a process may assume that its session is still
 * open.
 */
class SessionLeaseTest {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  /** A session whose commands are answered only when the test completes {@code answer}. */
  private static final class SlowSession implements RaftSession {
    final CompletableFuture<Outcome> answer = new CompletableFuture<>();

    @Override
    public long id() {
      return 1;
    }

    @Override
    public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
      return answer;
    }

    @Override
    public long epoch() {
      return 0;
    }

    @Override
    public void close() {}

    @Override
    public CompletionStage<Boolean> closeAsync() {
      return CompletableFuture.completedFuture(false);
    }
  }

  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 1);
  private final SlowSession session = new SlowSession();
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    systems.forEach(ActorTestKit::shutdown);
  }

  private SessionLease lease(String config) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "test",
            ActorSystemSetup.create(
                BootstrapSetup.create(
                    ConfigFactory.parseString(config).withFallback(ConfigFactory.load())),
                new TimeAndChance(clock::get, new Random(1))));
    systems.add(system);
    return new SessionLease(system, session, TIME_TO_LIVE, (lease, index) -> {});
  }

  private void elapseMinutes(int minutes) {
    clock.addAndGet(Duration.ofMinutes(minutes).toNanos());
  }

  @Test
  void the_lease_counts_from_sending_the_command_not_from_its_reply() {
    SessionLease lease = lease("");
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    elapseMinutes(7);
    assertThat(lease.isProven()).isFalse();
    session.answer.complete(new Outcome.Committed(1, new byte[0]));
    assertThat(lease.isProven()).isTrue();
    elapseMinutes(1); // the margin for clock drift shortens the lease by a fifth
    assertThat(lease.isProven()).isFalse();
  }

  /**
   * With a drift bound of 25%, 6 minutes on a slow local clock can be 10 minutes on the leader's
   * fast clock.
   */
  @Test
  void the_margin_depends_on_the_clock_drift_bound() {
    SessionLease lease = lease("pekko-raft.clock-drift-bound = 0.25");
    session.answer.complete(new Outcome.Committed(1, new byte[0]));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    elapseMinutes(5);
    assertThat(lease.isProven()).isTrue();
    elapseMinutes(1);
    assertThat(lease.isProven()).isFalse();
  }

  /**
   * The holder of a lock may have given up its work when the lease lapsed. If the lease became
   * valid again, the session would keep the lock, and that holder would never release it.
   */
  @Test
  void a_lapsed_lease_is_lost_even_if_the_group_has_kept_the_session() {
    SessionLease lease = lease("");
    session.answer.complete(new Outcome.Committed(1, new byte[0]));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    CompletableFuture<Boolean> told = new CompletableFuture<>();
    assertThat(lease.add("a lock", () -> told.complete(true))).isTrue();
    elapseMinutes(8);
    var unusedToo = lease.propose(new byte[1], TIME_TO_LIVE);
    assertThat(lease.isProven()).isFalse();
    assertThat(told).isCompleted();
  }

  @Test
  void an_ordinary_rejection_does_not_end_the_lease() {
    SessionLease lease = lease("");
    session.answer.complete(new Outcome.Rejected("entry 7 is skipped on all members"));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    assertThat(lease.isOver()).isFalse();
  }

  @Test
  void the_lease_ends_with_its_session() {
    SessionLease lease = lease("");
    session.answer.complete(Refusals.sessionEnded("it has expired"));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    assertThat(lease.isOver()).isTrue();
  }
}
