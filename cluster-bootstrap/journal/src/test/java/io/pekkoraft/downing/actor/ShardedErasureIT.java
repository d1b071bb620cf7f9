package io.pekkoraft.downing.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Erasing a persistence id stops its sharded entity, even in a Cluster that does not use
 * pekko-raft's downing.
 */
@Tag("extended")
@Tag("pekko-internals")
class ShardedErasureIT {
  private static final EntityTypeKey<String> TYPE = EntityTypeKey.create(String.class, "A cart");
  private static final String ERASED = "A cart|ann/ü";

  private final Set<String> running = ConcurrentHashMap.newKeySet();

  @Test
  void only_the_erased_entity_stops_and_a_silent_node_leaves_the_erasure_unfinished(
      @TempDir Path temp) {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(1, "include classpath(\"pekko-raft-journal.conf\")\n" + nodes.members(0));
      nodes.start(3, 0, ""); // This node does not use the journal.
      nodes.untilUp(0, 2);
      ActorSystem<?> system = nodes.get(0);
      RaftJournal.get(system).whenReady(Waiting.PATIENCE).toCompletableFuture().join();
      JournalGroup.of(system)
          .clients()
          .of(ERASED)
          .upsertState(ERASED, 1, new SerializedValue(4, "", new byte[1]), "")
          .toCompletableFuture()
          .join();
      ClusterSharding sharding = ClusterSharding.get(system);
      sharding.init(Entity.of(TYPE, entity -> noting(entity.getEntityId())));
      List.of("ann/ü", "bob").forEach(id -> sharding.entityRefFor(TYPE, id).tell("start"));
      nodes.until("both entities run", () -> running.size() == 2);

      Erasure erasure = erase(system);
      assertThat(erasure.unfinished()).isEmpty();
      assertThat(erasure.stoppedEntities()).containsExactly(ERASED);
      assertThat(running).containsExactly("bob");

      nodes.link(false, 0, 3);
      assertThat(erase(system).unfinished())
          .singleElement()
          .asString()
          .contains(nodes.get(3).address() + " does not answer");
    }
  }

  private static Erasure erase(ActorSystem<?> system) {
    return JournalAdmin.get(system)
        .erase(List.of(ERASED), Waiting.PATIENCE)
        .toCompletableFuture()
        .join();
  }

  private Behavior<String> noting(String id) {
    running.add(id);
    return Behaviors.receive(String.class)
        .onAnyMessage(any -> Behaviors.same())
        .onSignal(
            PostStop.class,
            stopped -> {
              running.remove(id);
              return Behaviors.same();
            })
        .build();
  }
}
