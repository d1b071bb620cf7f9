package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.PictureExtension;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A restarted process reacquires its leases, as Pekko's Cluster Singleton and Sharding do. The
 * acquisition would time out if it waited for the old lease to expire, because by default a lease's
 * time to live is twice the operation timeout.
 */
@ExtendWith({QuietLog.class, PictureExtension.class})
@Tag("slow")
class LeaseAfterRestartTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration SOON = Duration.ofSeconds(3);
  private static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko.loglevel = OFF
      pekko-raft.coordination.start = at-once
      pekko.actor.typed.extensions = ["io.pekkoraft.cluster.PekkoRaft$Id"]
      """;

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> {}).config(CONFIG).seed(1).start();

  private static Lease lease(ActorSystem<?> system, String owner) {
    return LeaseProvider.get(system).getLease("lease of " + owner, "pekko-raft.lease", owner);
  }

  /** Acquires the lease with a single call, without retries, and returns how long that took. */
  private Duration acquires(String process, String owner) {
    Duration begin = cluster.now();
    CompletionStage<Boolean> asked = cluster.on(process, system -> lease(system, owner).acquire());
    assertThat(cluster.await("an answer", LIMIT, asked)).as("%s has it", process).isTrue();
    return cluster.now().minus(begin);
  }

  private void assertAllAcquireTheirLeases() {
    for (String name : cluster.names()) {
      Duration took = acquires(name, name);
      System.out.printf("lease of %s: after %d ms%n", name, took.toMillis());
      assertThat(took).isLessThan(SOON);
    }
  }

  @Test
  void all_processes_reacquire_their_leases_after_a_graceful_restart() {
    assertAllAcquireTheirLeases();
    List<String> names = cluster.names();
    names.forEach(name -> cluster.machine(name).beginTermination(() -> {}));
    cluster.await("all have stopped", LIMIT, () -> names.stream().noneMatch(cluster::isRunning));
    names.forEach(cluster::start);
    assertAllAcquireTheirLeases();
  }

  @Test
  void all_processes_reacquire_their_leases_after_a_crash() {
    assertAllAcquireTheirLeases();
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    assertAllAcquireTheirLeases();
  }

  @Test
  void after_its_holder_restarts_a_lease_is_available_to_that_process_or_another() {
    assertAllAcquireTheirLeases();
    cluster.crash("a");
    cluster.start("a");
    assertThat(acquires("a", "a")).isLessThan(SOON);
    cluster.crash("b");
    cluster.start("b");
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(acquires("c", "b")).isLessThan(SOON);
  }
}
