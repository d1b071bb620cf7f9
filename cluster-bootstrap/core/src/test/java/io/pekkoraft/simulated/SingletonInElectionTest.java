package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests that a host does not take a slow election for a cut, whichever members its group has. */
@Tag("slow")
@ExtendWith(QuietLog.class)
class SingletonInElectionTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Instances instances = Instances.of("worker");

  private void offer(ActorSystem<?> system) {
    RaftSingleton.get(system)
        .init(
            RaftSingletonActor.of(
                token -> instances.observed(token.value(), Behaviors.<String>ignore()), "worker"));
  }

  private String awaitHost(ApplicationCluster cluster) {
    cluster.await("an instance", LIMIT, () -> instances.alive() == 1);
    return instances.processes().get(0);
  }

  private void outlastsSlowElection(
      ApplicationCluster cluster, String host, String leader, String third) {
    for (String other : List.of(host, third)) {
      var unused =
          cluster.on(
              other,
              system ->
                  PekkoRaft.get(system)
                      .group("coordination")
                      .orElseThrow()
                      .transferLeadership(NodeId.of(leader), LIMIT));
    }
    cluster.elapse(Duration.ofSeconds(2));

    cluster.crash(leader);
    cluster.pause(third);
    cluster.elapse(Duration.ofSeconds(1));
    cluster.resume(third);
    cluster.elapse(Duration.ofSeconds(4));

    assertThat(instances.tokens()).hasSize(1);
    assertThat(instances.alive()).isOne();
  }

  @Test
  void members_that_were_removed_do_not_count_as_missing() {
    try (ApplicationCluster cluster = ApplicationTestKit.of(this::offer).processes(5).start()) {
      String host = awaitHost(cluster);
      List<String> others = cluster.others(host);
      for (String removed : others.subList(2, 4)) {
        var removal = cluster.on(host, system -> PekkoRaft.get(system).removeMember(removed));
        assertThat(cluster.await("the removal", LIMIT, removal).isDone()).isTrue();
        cluster.crash(removed);
        cluster.elapse(Duration.ofSeconds(2));
      }
      outlastsSlowElection(cluster, host, others.get(0), others.get(1));
    }
  }

  @Test
  void a_witness_counts_as_reached() {
    String members = Tallies.LISTED.replace("host = c,", "host = c, witness = true,");
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).session())
            .config("a", members)
            .config("b", members)
            .config("c", members);
    try (ApplicationCluster cluster = kit.start()) {
      cluster.machine("a").run(() -> offer(cluster.system("a")));
      outlastsSlowElection(cluster, awaitHost(cluster), "b", "c");
    }
  }
}
