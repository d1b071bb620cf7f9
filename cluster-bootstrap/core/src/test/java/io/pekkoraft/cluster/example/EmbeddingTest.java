package io.pekkoraft.cluster.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testing.Waiting;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members with real actor systems form a group and count together. */
@Tag("slow")
class EmbeddingTest {
  @TempDir Path temp;
  private final List<ActorSystem<Void>> systems = new ArrayList<>();

  @AfterEach
  void stop() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
  }

  private RaftGroup start(String id, int port, List<Integer> ports) {
    Config application =
        ConfigFactory.parseString(
                """
                include classpath("pekko-raft-application.conf")
                pekko.loglevel = ERROR
                pekko.actor.provider = remote
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                # Prevents elections on a busy machine, because this test cannot retry an unknown outcome.
                pekko-raft.election-timeout = 1500 ms
                pekko-raft.node {
                  id = %s
                  data-dir = "%s"
                  members = [
                    { id = a, host = "127.0.0.1", port = %d }
                    { id = b, host = "127.0.0.1", port = %d }
                    { id = c, host = "127.0.0.1", port = %d }
                  ]
                }
                """
                    .formatted(
                        port, id, temp.resolve(id), ports.get(0), ports.get(1), ports.get(2)))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", application);
    systems.add(system);
    return PekkoRaft.get(system).start("counter", new Counter());
  }

  @Test
  void three_members_form_a_group_and_count_together() {
    List<Integer> ports = FreePorts.take(3);
    List<RaftGroup> members =
        List.of(
            start("a", ports.get(0), ports),
            start("b", ports.get(1), ports),
            start("c", ports.get(2), ports));
    long count = 0;
    for (RaftGroup counter : members) {
      // A retry is safe after NoLeader or NotLeader, because the command was certainly not counted.
      Outcome outcome =
          Waiting.await("a leader")
              .until(
                  () -> increment(counter),
                  answer ->
                      !(answer instanceof Outcome.NoLeader || answer instanceof Outcome.NotLeader));
      count++;
      assertThat(outcome).isInstanceOf(Outcome.Committed.class);
      byte[] result = ((Outcome.Committed) outcome).result();
      assertThat(ByteBuffer.wrap(result).getLong()).isEqualTo(count);
      ReadOutcome read =
          counter
              .read(new byte[0], ReadConsistency.local(), Duration.ofSeconds(20))
              .toCompletableFuture()
              .join();
      assertThat(read.toString())
          .contains("Counter answers no reads: implement StateMachine.query");
    }
    Duration patience = Duration.ofSeconds(20);
    try (RaftSession session = members.get(0).session(Duration.ofMinutes(1))) {
      assertCount(session.propose(new byte[0], patience), 4);
    }
    for (RaftGroup counter : members) { // the same idempotency key at every member
      assertCount(counter.proposeOnce("order-4711", patience, new byte[0], patience), 5);
    }
    assertLocked();
  }

  /** Asserts that the processes can take a shared lock in turn, from blocking code. */
  private void assertLocked() {
    List<RaftStructures> shared = systems.stream().map(Shared::start).toList();
    List<Long> tokens = new ArrayList<>();
    for (RaftStructures process : shared) {
      Waiting.await("the group is formed").until(() -> Shared.migrated(process, tokens::add));
    }
    assertThat(tokens).hasSize(3).isSorted().doesNotHaveDuplicates();
    shared.forEach(RaftStructures::close);
  }

  private static void assertCount(CompletionStage<Outcome> asked, long count) {
    Outcome outcome = asked.toCompletableFuture().join();
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    assertThat(ByteBuffer.wrap(((Outcome.Committed) outcome).result()).getLong()).isEqualTo(count);
  }

  private static Outcome increment(RaftGroup counter) {
    return counter.propose(new byte[0], Duration.ofSeconds(20)).toCompletableFuture().join();
  }
}
