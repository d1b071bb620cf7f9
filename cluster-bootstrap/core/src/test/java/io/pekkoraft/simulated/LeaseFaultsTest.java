package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.PictureExtension;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Three processes keep competing for one Pekko {@code Lease}. At every step of the simulation, at
 * most one of them holds it.
 */
@ExtendWith({QuietLog.class, PictureExtension.class})
@Tag("slow")
class LeaseFaultsTest {
  private static final int SEEDS = Integer.getInteger("raft.singleton.seeds", 10);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Uses the shortest lease timeouts that the election timeout allows. */
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko.loglevel = OFF
      pekko-raft.lease { heartbeat-timeout = 2 s, heartbeat-interval = 200 ms, lease-operation-timeout = 1 s }
      """;

  /** The three competing processes, each with its own {@code Lease} object. */
  private static final class Contenders {
    final Map<String, Lease> leases = new HashMap<>();
    final Map<String, CompletableFuture<Boolean>> asked = new HashMap<>();
    final ApplicationCluster cluster;
    private final boolean releases;
    private final SplittableRandom chance;
    int changes;
    int losses;
    private String last = "";

    /**
     * @param releases whether a holder releases the lease after a while
     */
    Contenders(long seed, double drift, boolean releases) {
      this.releases = releases;
      chance = new SplittableRandom(seed);
      cluster = ApplicationTestKit.of(this::main).config(CONFIG).seed(seed).drift(drift).start();
      cluster.always("at most one process has the lease", this::isHeldOnce);
    }

    private static String name(ActorSystem<?> system) {
      return ((ExtendedActorSystem) Adapter.toClassic(system))
          .provider()
          .getDefaultAddress()
          .host()
          .get();
    }

    private void main(ActorSystem<?> system) {
      String name = name(system);
      Lease lease =
          LeaseProvider.get(system).getLease("backup", "pekko-raft.lease", "owner-" + name);
      leases.put(name, lease);
      asked.remove(name);
      system
          .scheduler()
          .scheduleWithFixedDelay(
              Duration.ofMillis(100),
              Duration.ofMillis(100),
              () -> acquireOrRelease(name, lease),
              system.executionContext());
    }

    private void acquireOrRelease(String name, Lease lease) {
      CompletableFuture<Boolean> before = asked.get(name);
      if (before != null && !before.isDone()) {
        return;
      }
      if (!lease.checkLease()) {
        asked.put(name, lease.acquire(cause -> losses++).toCompletableFuture());
      } else if (releases && chance.nextInt(5) == 0) {
        asked.put(name, lease.release().toCompletableFuture());
      }
    }

    private boolean isHeldOnce() {
      int holders = 0;
      for (String name : cluster.names()) {
        if (has(name)) {
          holders++;
          changes += last.equals(name) ? 0 : 1;
          last = name;
        }
      }
      return holders <= 1;
    }

    private boolean has(String name) {
      Lease lease = leases.get(name);
      return cluster.isRunning(name) && lease != null && lease.checkLease();
    }

    String holder() {
      for (String name : cluster.names()) {
        if (has(name)) {
          return name;
        }
      }
      return "";
    }

    String awaitHolder() {
      cluster.await("somebody has the lease", LIMIT, () -> !holder().isEmpty());
      return holder();
    }

    Duration awaitHolderOtherThan(String name) {
      Duration begin = cluster.now();
      cluster.await(
          "somebody else has it", LIMIT, () -> !holder().isEmpty() && !holder().equals(name));
      return cluster.now().minus(begin);
    }
  }

  private final Contenders contenders = new Contenders(1, 0, false);
  private final ApplicationCluster cluster = contenders.cluster;
  private final String holder = contenders.awaitHolder();

  private void assertLeaseMoves(String fault) {
    Duration nobody = contenders.awaitHolderOtherThan(holder);
    System.out.printf("lease, %s: the next has it after %d ms%n", fault, nobody.toMillis());
    assertThat(nobody).isBetween(Duration.ofMillis(1_500), Duration.ofMillis(5_000));
    cluster.heal();
    cluster.resume(holder);
    cluster.start(holder);
    String now = contenders.holder();
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(contenders.holder()).isEqualTo(now);
  }

  @Test
  void an_isolated_holder_is_notified_and_loses_the_lease_before_another_acquires_it() {
    cluster.isolate(holder);
    assertLeaseMoves("cut off");
    assertThat(contenders.losses).isEqualTo(1);
  }

  @Test
  void a_holder_that_crashes_loses_the_lease() {
    cluster.crash(holder);
    assertLeaseMoves("crash");
  }

  @Test
  void a_paused_holder_no_longer_holds_the_lease_when_it_resumes() {
    cluster.pause(holder);
    assertLeaseMoves("pause");
    assertThat(contenders.losses).isEqualTo(1);
  }

  @Test
  void without_a_majority_no_process_holds_the_lease() {
    cluster.others(holder).forEach(cluster::crash);
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(contenders.holder()).isEmpty();
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(contenders.holder()).isEmpty();
    cluster.names().forEach(cluster::start);
    contenders.awaitHolder();
  }

  @Test
  void a_released_lease_is_granted_again_at_once() {
    cluster.on(holder, system -> Objects.requireNonNull(contenders.leases.get(holder)).release());
    assertThat(contenders.holder()).isEmpty();
    Duration free = cluster.now();
    contenders.awaitHolder();
    assertThat(cluster.now().minus(free)).isLessThan(Duration.ofMillis(300));
  }

  @Test
  void acquire_succeeds_for_the_holder_and_fails_for_another_process() {
    Lease lease = Objects.requireNonNull(contenders.leases.get(holder));
    CompletionStage<Boolean> again = cluster.on(holder, system -> lease.acquire());
    assertThat(cluster.await("the answer to the holder", LIMIT, again)).isTrue();
    String other = cluster.others(holder).get(0);
    Lease refused = Objects.requireNonNull(contenders.leases.get(other));
    CompletionStage<Boolean> taken = cluster.on(other, system -> refused.acquire());
    assertThat(cluster.await("an answer", LIMIT, taken)).isFalse();
  }

  @Test
  @Tag("sweep")
  void at_most_one_process_holds_the_lease_under_random_faults() {
    int changes = 0;
    int losses = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      Contenders run = new Contenders(seed, 0.04, true);
      run.awaitHolder();
      run.cluster.faults(Duration.ofSeconds(8));
      run.awaitHolder();
      changes += run.changes;
      losses += run.losses;
    }
    System.out.printf("leases: %d seeds, %d holders, %d losses reported%n", SEEDS, changes, losses);
    assertThat(changes).isGreaterThan(5 * SEEDS);
    assertThat(losses).isPositive();
  }
}
