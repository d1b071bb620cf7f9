package io.pekkoraft.lease;

import static io.pekkoraft.lease.ScriptedSession.next;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.lease.ScriptedSession.Acquiring;
import io.pekkoraft.session.Session.Acquired;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.coordination.lease.LeaseException;
import org.apache.pekko.coordination.lease.LeaseSettings;
import org.apache.pekko.coordination.lease.LeaseTimeoutException;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests how {@link RaftLease} handles the replies of its coordination session when they arrive in
 * various orders.
 */
@Tag("slow")
class RaftLeaseTest {
  private static final String KEYS =
      "heartbeat-timeout = 10s, heartbeat-interval = 1s, lease-operation-timeout = 60s";

  private static ActorSystem system;

  private final ScriptedSession session = new ScriptedSession();
  private final RaftLease lease = lease(KEYS);
  private final BlockingQueue<Throwable> losses = new LinkedBlockingQueue<>();

  @BeforeAll
  static void start() {
    system = ActorSystem.create("leases", ConfigFactory.load());
  }

  @AfterAll
  static void stop() {
    TestKit.shutdownActorSystem(system);
  }

  @Test
  void a_granted_lease_is_held_as_long_as_the_session_reports_it_as_valid() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    assertThat(lease.checkLease()).isFalse();
    Acquiring asked = session.grant(7);
    assertThat(asked.name()).isEqualTo("lease/a%20name");
    assertThat(asked.owner()).isEqualTo("owner");
    assertThat(asked.timeToLive()).isEqualTo(Duration.ofSeconds(10));
    assertThat(asked.timeout()).isLessThanOrEqualTo(Duration.ofMinutes(1));
    assertThat(result(acquired)).isTrue();
    assertThat(lease.checkLease()).isTrue();
    session.valid.clear();
    assertThat(lease.checkLease()).isFalse();
  }

  @Test
  void acquiring_a_held_lease_again_sends_no_request() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    session.grant(7);
    assertThat(result(acquired)).isTrue();
    assertThat(result(acquire())).isTrue();
    assertThat(result(lease.acquire())).isTrue();
    assertThat(session.acquiring).isEmpty();
  }

  @Test
  void acquire_returns_false_if_another_owner_holds_the_lease() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    next(session.acquiring).answer().complete(new Acquired.HeldBy("another"));
    assertThat(result(acquired)).isFalse();
    assertThat(lease.checkLease()).isFalse();
  }

  @Test
  void acquire_retries_while_an_earlier_run_of_the_owner_holds_the_lease() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    next(session.acquiring).answer().complete(new Acquired.HeldBy("owner"));
    next(session.acquiring).answer().complete(new Acquired.HeldBy("owner"));
    session.grant(8);
    assertThat(result(acquired)).isTrue();
  }

  @Test
  void acquire_stops_retrying_at_the_operation_timeout() throws Exception {
    RaftLease hasty =
        lease("heartbeat-timeout = 10s, heartbeat-interval = 1s, lease-operation-timeout = 1s");
    CompletableFuture<Boolean> acquired = hasty.acquire().toCompletableFuture();
    while (!acquired.isDone()) {
      Acquiring asked = session.acquiring.poll(10, TimeUnit.MILLISECONDS);
      if (asked != null) {
        asked.answer().complete(new Acquired.HeldBy("owner"));
      }
    }
    assertThat(result(acquired)).isFalse();
  }

  @Test
  void an_unknown_outcome_fails_the_acquisition_and_releases_the_lease_with_retries()
      throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    next(session.acquiring).answer().complete(new Acquired.Unknown("no leader is heard"));
    assertThatThrownBy(() -> result(acquired))
        .hasCauseInstanceOf(LeaseTimeoutException.class)
        .hasMessageContaining("no leader is heard")
        .hasMessageContaining("a name");
    next(session.releasing).answer().complete(false);
    next(session.releasing).answer().complete(false);
    next(session.releasing).answer().complete(true);
    assertThat(session.acquiring).isEmpty();
  }

  @Test
  void a_new_acquisition_cancels_the_automatic_release_that_follows_an_unknown_outcome()
      throws Exception {
    CompletableFuture<Boolean> first = acquire();
    CompletableFuture<Boolean> second = acquire();
    next(session.acquiring).answer().complete(new Acquired.Unknown("no leader is heard"));
    assertThatThrownBy(() -> result(first)).hasCauseInstanceOf(LeaseException.class);
    session.grant(9);
    assertThat(result(second)).isTrue();
    assertThat(result(acquire())).isTrue(); // Waits for all queued operations.
    assertThat(session.releasing).isEmpty();
  }

  @Test
  void a_session_failure_fails_the_acquisition() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    next(session.acquiring).answer().completeExceptionally(new IllegalStateException("ended"));
    assertThatThrownBy(() -> result(acquired)).hasCauseInstanceOf(LeaseException.class);
  }

  @Test
  void a_loss_is_reported_once_with_its_cause() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    Acquiring asked = session.grant(7);
    assertThat(result(acquired)).isTrue();
    asked.lost().accept("taken away");
    asked.lost().accept("taken away");
    assertThat(losses.poll(30, TimeUnit.SECONDS))
        .isInstanceOf(LeaseException.class)
        .hasMessageContaining("taken away");
    assertThat(lease.checkLease()).isFalse();
    CompletableFuture<Boolean> again = acquire();
    session.grant(8);
    assertThat(result(again)).isTrue();
    asked.lost().accept("the old one, late");
    assertThat(lease.checkLease()).isTrue();
    assertThat(losses).isEmpty();
  }

  @Test
  void a_loss_is_reported_even_if_the_grant_callback_blocks() throws Exception {
    CompletableFuture<Boolean> working = new CompletableFuture<>();
    CompletableFuture<Boolean> finished = new CompletableFuture<>();
    var unused = acquire().thenApply(granted -> working.complete(granted) && finished.join());
    try {
      Acquiring asked = session.grant(7);
      assertThat(result(working)).isTrue();
      asked.lost().accept("taken away");
      assertThat(losses.poll(30, TimeUnit.SECONDS)).hasMessageContaining("taken away");
    } finally {
      finished.complete(true);
    }
  }

  @Test
  void a_loss_that_overtakes_the_grant_is_reported_after_the_grant() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    Acquiring asked = next(session.acquiring);
    asked.lost().accept("at once");
    assertThat(acquired).isNotDone();
    assertThat(losses).isEmpty();
    session.valid.add(7L);
    asked.answer().complete(new Acquired.Granted(7));
    assertThat(result(acquired)).isTrue();
    assertThat(losses.poll(30, TimeUnit.SECONDS)).hasMessageContaining("at once");
    assertThat(lease.checkLease()).isFalse();
  }

  @Test
  void a_loss_that_overtakes_the_grant_is_reported_after_the_grant_callbacks_have_run()
      throws Exception {
    RaftLease lasting =
        lease("heartbeat-timeout = 10m, heartbeat-interval = 1s, lease-operation-timeout = 60s");
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    CompletableFuture<Boolean> lostInCallback =
        lasting
            .acquire(cause -> lost.complete(true))
            .thenApply(held -> lost.copy().completeOnTimeout(false, 200, MILLISECONDS).join())
            .toCompletableFuture();
    Acquiring asked = next(session.acquiring);
    asked.lost().accept("at once");
    asked.answer().complete(new Acquired.Granted(7));
    assertThat(result(lostInCallback)).isFalse();
    assertThat(result(lost)).isTrue();
  }

  @Test
  void an_expired_lease_is_reported_as_lost_and_released() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    session.grant(7);
    assertThat(result(acquired)).isTrue();
    session.valid.clear();
    assertThat(losses.poll(30, TimeUnit.SECONDS)).hasMessageContaining("no leader is heard");
    session.valid.add(7L);
    assertThat(lease.checkLease()).isFalse();
    next(session.releasing).answer().complete(true);
    assertThat(losses).isEmpty();
  }

  @Test
  void a_released_lease_is_not_reported_as_lost() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    Acquiring asked = session.grant(7);
    assertThat(result(acquired)).isTrue();
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    assertThat(lease.checkLease()).isFalse();
    asked.lost().accept("released");
    next(session.releasing).answer().complete(true);
    assertThat(result(released)).isTrue();
    assertThat(losses).isEmpty();
  }

  @Test
  void a_release_waits_for_a_pending_acquisition() throws Exception {
    CompletableFuture<Boolean> acquired = acquire();
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    Acquiring asked = session.grant(7);
    assertThat(result(acquired)).isTrue();
    assertThat(lease.checkLease()).isFalse();
    next(session.releasing).answer().complete(true);
    assertThat(result(released)).isTrue();
    asked.lost().accept("released");
    assertThat(losses).isEmpty();
  }

  @Test
  void an_unconfirmed_release_fails_and_is_retried() throws Exception {
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    next(session.releasing).answer().complete(false);
    assertThatThrownBy(() -> result(released)).hasCauseInstanceOf(LeaseTimeoutException.class);
    next(session.releasing).answer().complete(true);
  }

  @Test
  void an_unconfirmed_release_gives_a_reason_also_if_the_leader_answers() throws Exception {
    session.reason = "";
    CompletableFuture<Boolean> released = lease.release().toCompletableFuture();
    next(session.releasing).answer().complete(false);
    assertThatThrownBy(() -> result(released)).hasMessageContaining("no decision in time");
    next(session.releasing).answer().complete(true);
  }

  @Test
  void the_lease_stays_usable_after_a_listener_throws() throws Exception {
    CompletableFuture<Boolean> acquired =
        lease
            .acquire(cause -> {
              losses.add(cause.orElseThrow());
              throw new IllegalStateException("thrown by a test on purpose");
            })
            .toCompletableFuture();
    Acquiring asked = session.grant(7);
    assertThat(result(acquired)).isTrue();
    asked.lost().accept("taken away");
    assertThat(losses.poll(30, TimeUnit.SECONDS)).isNotNull();
    CompletableFuture<Boolean> again = acquire();
    session.grant(8);
    assertThat(result(again)).isTrue();
  }

  @Test
  void acquire_and_release_fail_if_the_session_cannot_start() {
    RaftLease without =
        new RaftLease(
            lease.getSettings(),
            (ExtendedActorSystem) system,
            CompletableFuture.failedStage(new IllegalStateException("no disk")));
    assertThatThrownBy(() -> result(without.acquire()))
        .hasCauseInstanceOf(LeaseException.class)
        .hasMessageContaining("no disk");
    assertThatThrownBy(() -> result(without.release())).hasCauseInstanceOf(LeaseException.class);
    assertThat(without.checkLease()).isFalse();
  }

  @Test
  void a_configuration_without_a_group_is_refused_when_the_lease_is_created() {
    assertThatThrownBy(
            () -> LeaseProvider.get(system).getLease("a name", "pekko-raft.lease", "owner"))
        .hasMessageContaining("pekko-raft.node.members");
  }

  @Test
  void durations_out_of_range_are_rejected() {
    assertThatThrownBy(() -> lease("heartbeat-timeout = 1s, heartbeat-interval = 100ms"))
        .hasMessageContaining("heartbeat-timeout")
        .hasMessageContaining("1500 ms")
        .hasMessageContaining("pekko-raft.election-timeout");
    assertThatThrownBy(() -> lease("heartbeat-timeout = 25h"))
        .hasMessageContaining("heartbeat-timeout")
        .hasMessageContaining("a day");
    assertThatThrownBy(() -> lease("lease-operation-timeout = 0s"))
        .hasMessageContaining("lease-operation-timeout");
  }

  private RaftLease lease(String keys) {
    Config defaults = system.settings().config().getConfig("pekko.coordination.lease");
    Config config = ConfigFactory.parseString(keys).withFallback(defaults);
    return new RaftLease(
        LeaseSettings.apply(config, "a name", "owner"),
        (ExtendedActorSystem) system,
        CompletableFuture.completedStage(session));
  }

  private CompletableFuture<Boolean> acquire() {
    return lease
        .acquire((Optional<Throwable> cause) -> losses.add(cause.orElseThrow()))
        .toCompletableFuture();
  }

  private static boolean result(CompletionStage<Boolean> stage) throws Exception {
    return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
  }
}
