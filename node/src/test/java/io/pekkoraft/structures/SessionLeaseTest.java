package io.pekkoraft.structures;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.message.Refusal;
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

/** For how long a process may believe that the group keeps what it has. */
class SessionLeaseTest {
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

  /** Answers when it is told to. */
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
    public void close() {}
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
  void the_time_for_which_a_session_is_kept_counts_from_the_question_not_from_the_answer() {
    SessionLease lease = lease("");
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    elapseMinutes(7);
    assertThat(lease.isProven()).isFalse();
    session.answer.complete(new Outcome.Committed(1, new byte[0]));
    assertThat(lease.isProven()).isTrue();
    elapseMinutes(1); // with drifting clocks: a fifth earlier
    assertThat(lease.isProven()).isFalse();
  }

  /** While a slow clock here shows 6 minutes, a fast one at the leader shows 10. */
  @Test
  void the_margin_follows_the_bound_of_the_clocks_drift() {
    SessionLease lease = lease("pekko-raft.clock-drift-bound = 0.25");
    session.answer.complete(new Outcome.Committed(1, new byte[0]));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    elapseMinutes(5);
    assertThat(lease.isProven()).isTrue();
    elapseMinutes(1);
    assertThat(lease.isProven()).isFalse();
  }

  /** The holder may have stopped its work in the gap, and would never release. */
  @Test
  void a_gap_in_the_proof_is_a_loss_even_if_the_group_has_kept_the_session() {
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
  void a_command_that_is_rejected_for_its_own_sake_leaves_the_session_alone() {
    SessionLease lease = lease("");
    session.answer.complete(new Outcome.Rejected("entry 7 is skipped on all members"));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    assertThat(lease.isOver()).isFalse();
  }

  @Test
  void the_lease_ends_with_its_session() {
    SessionLease lease = lease("");
    session.answer.complete(Refusal.sessionEnded("it has expired"));
    var unused = lease.propose(new byte[1], TIME_TO_LIVE);
    assertThat(lease.isOver()).isTrue();
  }
}
