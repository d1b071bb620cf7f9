package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.CLIENT;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.MigrationLock.Mode;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node's health check and {@code whenReady} depend on the partitions that the node itself stores.
 */
@Tag("slow")
class ReadinessTest {

  @Test
  void a_node_stays_ready_and_can_restart_when_only_the_placement_group_has_no_majority() {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.add("d");
      journal.settle();
      each("ad").forEach(journal.cluster::crash);
      journal.cluster.elapse(Duration.ofSeconds(5));

      assertThat(journal.member("b", "journal-placement").leadership()).isNull();
      assertThat(journal.append("b", "1")).containsOnly("1");
      assertThat(journal.health("b")).isEqualTo(RaftHealth.GOOD);
      journal.restart("b");
      journal.entities.awaitReady("b");
    }
  }

  @Test
  void a_restarted_node_becomes_ready_without_the_placement_table() {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.add("d");
      journal.settle();
      each("abcd").forEach(id -> assertThat(journal.health(id).ready()).isTrue());
      assertThat(journal.onDisk("d")).hasSize(1);
      journal.cluster.network().hold(flight -> isOfPlacement(flight.message()));

      journal.restart("d");

      journal.entities.awaitReady("d");
    }
  }

  private static boolean isOfPlacement(Object message) {
    return message instanceof Envelope envelope
        && envelope.header().group().group().equals("journal-placement");
  }

  @Test
  void a_partition_without_a_leader_makes_only_its_own_nodes_unready() {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.add("def");
      Map<String, List<String>> replicas = journal.settle().replicas();
      journal.entities.awaitReady(CLIENT);
      List<String> lost = replicas.getOrDefault("journal-0-of-2", List.of());
      lost.subList(0, 2).forEach(journal.cluster::crash);
      journal.cluster.elapse(Duration.ofSeconds(5));

      assertThat(journal.health(lost.get(2)).reason()).contains("journal-0-of-2");
      for (String other : Objects.requireNonNull(replicas.get("journal-1-of-2"))) {
        assertThat(journal.health(other)).isEqualTo(RaftHealth.GOOD);
      }
      assertThat(journal.health(CLIENT)).isEqualTo(RaftHealth.GOOD);
    }
  }

  @Test
  void disks_can_be_replaced_one_by_one_because_a_wiped_node_is_ready_only_when_it_votes_again() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.settle();
      for (String id : each("abc")) {
        journal.wipe(id);
        journal.cluster.start(id);
        journal.entities.awaitReady(id);
        for (String group : List.of("journal", "journal-placement")) {
          RaftStatus own = journal.ask(id, any -> journal.member(id, group).status());
          assertThat(own.configuration().isVoter(own.node())).as(group).isTrue();
        }
      }
      assertThat(journal.append("a", "2")).containsOnly("12");
    }
  }

  @Test
  void an_unfinished_import_makes_all_nodes_unready_but_can_be_resumed() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      changeLock(entities, new ChangeLock(0, Mode.IMPORT, ""));
      cluster.crash("b");
      cluster.start("b");
      entities.awaitReady("b"); // whenReady() must succeed, because an importer waits for it

      for (String name : cluster.names()) {
        RaftHealth health = entities.await(cluster.on(name, it -> PekkoRaft.get(it).health()));
        assertThat(health.reason()).contains("locked by an import");
        assertThat(health.alive()).isTrue();
      }

      changeLock(entities, new ChangeLock(1, Mode.OPEN, ""));
      cluster.elapse(Duration.ofMillis(200)); // Lets a follower apply the change.
      assertThat(entities.await(cluster.on("a", it -> PekkoRaft.get(it).health())).ready())
          .isTrue();
    }
  }

  private static void changeLock(SimulatedEntities entities, ChangeLock change) {
    entities.await(
        entities
            .cluster()
            .on(
                "a",
                system ->
                    JournalGroup.of(system)
                        .clients()
                        .all()
                        .get(0)
                        .migrate(change)
                        .thenApply(done -> true)));
  }
}
