package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** The examples of docs/remote-clients.md run in the process d, which has no member. */
class RemoteClientsTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String MEMBERS =
      """
      pekko-raft.node.members = [
        { id = a, host = a, port = 2551 }, { id = b, host = b, port = 2551 }, { id = c, host = c, port = 2551 }
      ]
      """;

  // docs: begin connect
  /** The same definition that the members pass to {@code start}. */
  static final ReplicatedValue<Long, Long> COUNTER =
      Replicated.of("counter", 0L, Long.class, (count, delta) -> count + delta);

  static CompletionStage<Long> addFive(ActorSystem<?> system) {
    ReplicatedValueRef<Long, Long> counter = PekkoRaft.get(system).connect(COUNTER);
    return counter.ask(5L).whenComplete((count, failure) -> counter.close());
  }

  // docs: end

  private static RaftStructures structures(ActorSystem<?> system) {
    // docs: begin structures
    DistantGroup group = DistantGroup.find(system, "shared");
    RaftStructures shared = RaftStructures.of(system, group, Duration.ofSeconds(10));
    // docs: end
    return shared;
  }

  private static void start(ActorSystem<?> system) {
    if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
      PekkoRaft.get(system).start(COUNTER);
      Shared.start(system);
    }
  }

  @Test
  void a_process_that_only_lists_the_members_uses_replicated_state_and_structures() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(RemoteClientsTest::start)
            .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = ERROR")
            .config("a", MEMBERS)
            .config("b", MEMBERS)
            .config("c", MEMBERS)
            .config("d", MEMBERS + "pekko-raft.node { id = \"\", data-dir = \"\" }")
            .processes(4)
            .seed(1)
            .start()) {
      for (long count : new long[] {5, 10}) {
        CompletionStage<Long> added = cluster.on("d", RemoteClientsTest::addFive);
        assertThat(cluster.await("the count", LIMIT, added)).isEqualTo(count);
      }
      CompletionStage<String> invoice =
          cluster.on("d", system -> Shared.nextInvoice(structures(system)));
      assertThat(cluster.await("a number", LIMIT, invoice)).isEqualTo("Invoice 1");
    }
  }
}
