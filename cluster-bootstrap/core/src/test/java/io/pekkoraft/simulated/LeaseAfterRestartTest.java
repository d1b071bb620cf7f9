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
 * A process that starts again wants the leases back that it had, as stock Singleton and Sharding
 * do. Its time to live is twice as long as an operation may take, by default.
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

  /** One call, as those make it that take a refusal for an answer. */
  private Duration acquires(String process, String owner) {
    Duration begin = cluster.now();
    CompletionStage<Boolean> asked = cluster.on(process, system -> lease(system, owner).acquire());
    assertThat(cluster.await("an answer", LIMIT, asked)).as("%s has it", process).isTrue();
    return cluster.now().minus(begin);
  }

  private void allHaveTheirs() {
    for (String name : cluster.names()) {
      Duration took = acquires(name, name);
      System.out.printf("lease of %s: after %d ms%n", name, took.toMillis());
      assertThat(took).isLessThan(SOON);
    }
  }

  @Test
  void all_have_their_leases_again_after_all_were_stopped_in_order() {
    allHaveTheirs();
    List<String> names = cluster.names();
    names.forEach(name -> cluster.machine(name).beginTermination(() -> {}));
    cluster.await("all have stopped", LIMIT, () -> names.stream().noneMatch(cluster::isRunning));
    names.forEach(cluster::start);
    allHaveTheirs();
  }

  @Test
  void all_have_their_leases_again_after_all_were_killed() {
    allHaveTheirs();
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    allHaveTheirs();
  }

  @Test
  void a_process_that_was_killed_has_its_lease_again_and_others_can_have_it() {
    allHaveTheirs();
    cluster.crash("a");
    cluster.start("a");
    assertThat(acquires("a", "a")).isLessThan(SOON);
    cluster.crash("b");
    cluster.start("b");
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(acquires("c", "b")).isLessThan(SOON);
  }
}
