package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.CLIENT;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One partition is restored or recovered, and the others keep their data and their members. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RepairedPartitionTest {
  private static final String FIRST = "journal-0-of-2";
  private static final String SECOND = "journal-1-of-2";
  private static final ApplicationTestKit TWO = KIT.config("pekko-raft.journal.partitions = 2");

  @TempDir Path backups;
  @TempDir Path work;

  private static List<String> append(SimulatedEntities entities, String at, String event) {
    return IntStream.range(0, 2)
        .mapToObj(i ->
            entities.await(entities.diary(at, SteadyDiaries.idIn(i, 2, "shared")).append(event)))
        .toList();
  }

  private static RaftStatus status(SimulatedEntities entities, String id, String group) {
    return entities.await(
        entities
            .cluster()
            .on(id, system -> PekkoRaft.get(system).group(group).orElseThrow().status()));
  }

  private static void awaitVoters(SimulatedEntities entities, String group) {
    ApplicationCluster cluster = entities.cluster();
    Duration end = cluster.now().plus(LIMIT);
    while (status(entities, "a", group).configuration().voterCount() < 3) {
      assertThat(cluster.now()).as(() -> status(entities, "b", group).toString()).isLessThan(end);
      cluster.elapse(Duration.ofMillis(200));
    }
    cluster.names().forEach(entities::awaitReady);
  }

  @Test
  void running_nodes_rejoin_a_partition_that_was_restored_on_one_node() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(TWO)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      append(entities, "a", "1");
      tools.set("a", backups);
      append(entities, "a", "2");
      entities.await(
          cluster.on("a", system -> RaftJournal.get(system).members().get(0).snapshot(LIMIT)));
      append(entities, "a", "3");
      RaftStatus kept = status(entities, "a", FIRST);
      cluster.crash("a");

      assertThatThrownBy(() -> tools.restoreBeside("a", backups, "journal-2-of-2"))
          .hasMessageContaining("has no backup of 'journal-2-of-2'");
      tools.restoreBeside("a", backups, SECOND);
      cluster.start("a");
      awaitVoters(entities, SECOND);

      assertThat(append(entities, "b", "4")).containsExactly("1234", "14");
      assertThat(status(entities, "a", FIRST).configuration())
          .as("in the other partition, node a is the same member as before")
          .isEqualTo(kept.configuration());
      assertThat(cluster.machine("b").disk().directories("/data"))
          .anyMatch(name -> name.startsWith("set-aside-" + SECOND));
      cluster.names().forEach(cluster::crash);
      each("bc").forEach(cluster::start);
      assertThat(append(entities, "c", "5")).containsExactly("12345", "145");
    }
  }

  @Test
  void a_node_that_knows_of_a_recovered_partition_does_not_rejoin_the_old_group()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(TWO)) {
      ApplicationCluster cluster = entities.cluster();
      append(entities, "a", "1");
      cluster.crash("a");
      new OfflineTools(cluster, work).recover("a", SECOND, true);
      cluster.cut("a", "c");
      cluster.network().delay(flight -> flight.from().name().equals("a"), Duration.ofMillis(20));
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(10));
      cluster.heal();

      awaitVoters(entities, SECOND);
      assertThat(append(entities, "b", "2")).containsExactly("12", "2");
      assertThat(cluster.machine("b").disk().directories("/data"))
          .filteredOn(name -> name.startsWith("set-aside-"))
          .hasSize(1);
    }
  }

  @Test
  void a_partition_that_was_not_restored_can_be_recreated_empty() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(TWO)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      append(entities, "a", "1");
      tools.set("a", backups);
      cluster.names().forEach(cluster::crash);
      tools.restore("a", backups, FIRST);

      assertThatThrownBy(() -> tools.recover("a", SECOND, false))
          .hasMessageContainingAll("nothing is left", "--empty");
      assertThatThrownBy(() -> tools.recover("a", "journal-1-of-4", true))
          .hasMessageContaining("know of no group");
      assertThatThrownBy(() -> tools.recover("a", FIRST, true))
          .hasMessageContaining("has not lost its majority");
      assertThat(tools.recover("a", SECOND, true)).contains("  lost: its whole history");
      cluster.start("a");
      assertThat(append(entities, "a", "2")).containsExactly("12", "2");
      for (String id : each("bc")) {
        cluster.machine(id).disk().wipe();
        cluster.configure(id, "pekko-raft.node.join = true");
        cluster.start(id);
      }
      awaitVoters(entities, SECOND);
      assertThat(append(entities, "c", "3")).containsExactly("123", "23");
    }
  }

  /**
   * Returns a journal with two partitions on six nodes. Each node has a replica of one partition.
   */
  private static PlacedJournal spread() {
    PlacedJournal journal = new PlacedJournal(2);
    journal.append("a", "1");
    journal.add("def");
    journal.settle();
    journal.commit("abcdef");
    journal.append("a", "2");
    return journal;
  }

  private static List<String> holders(PlacedJournal journal, String group) {
    return Objects.requireNonNull(journal.placement().replicas().get(group));
  }

  @Test
  void a_partition_without_a_majority_can_be_recovered_onto_another_node() throws IOException {
    try (PlacedJournal journal = spread()) {
      List<String> holders = holders(journal, SECOND);
      String survivor = holders.get(2);
      String target = holders(journal, FIRST).get(0);
      holders.subList(0, 2).forEach(journal.cluster::crash);
      List.of(target, survivor).forEach(journal.cluster::crash);

      new OfflineTools(journal.cluster, work).recover(target + survivor, SECOND, false);
      List.of(target, survivor).forEach(journal.cluster::start);
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.append(CLIENT, "3")).containsOnly("123");

      holders.subList(0, 2).forEach(journal.cluster::start);
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.settle().replicas().values()).allMatch(nodes -> nodes.size() == 3);
      holders.forEach(id -> journal.append(id, ""));
      assertThat(journal.append(survivor, "4")).containsOnly("1234");
    }
  }

  @Test
  void a_completely_lost_partition_is_recreated_empty_and_clients_switch_to_it()
      throws IOException {
    try (PlacedJournal journal = spread()) {
      journal.append(CLIENT, "3");
      List<String> holders = holders(journal, SECOND);
      String target = holders(journal, FIRST).get(0);
      holders.forEach(journal.cluster::crash);
      journal.cluster.crash(target);

      new OfflineTools(journal.cluster, work).recover(target, SECOND, true);
      journal.cluster.start(target);
      holders.forEach(journal.cluster::start);
      journal.cluster.elapse(Duration.ofSeconds(8));
      assertThat(journal.settle().replicas().values()).allMatch(nodes -> nodes.size() == 3);
      assertThat(journal.append(CLIENT, "4")).containsExactly("1234", "4");
    }
  }

  @Test
  void a_journal_with_placement_can_be_restored_across_two_nodes() throws IOException {
    try (PlacedJournal journal = spread()) {
      OfflineTools tools = new OfflineTools(journal.cluster, work);
      assertThat(tools.set("a", backups).groups())
          .containsOnlyKeys(FIRST, SECOND, "journal-placement");
      each("abcdef").forEach(journal::wipe);

      tools.restore("a", backups, FIRST, "journal-placement");
      tools.restore("b", backups, SECOND);
      for (String id : each("abcdef")) {
        journal.cluster.configure(id, PlacedJournal.settings(id, "abcdef", true));
        journal.cluster.start(id);
      }
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.settle().replicas().values()).allMatch(nodes -> nodes.size() == 3);
      assertThat(journal.append("f", "3")).containsOnly("123");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "ba"})
  void a_recovery_uses_the_most_recent_copy_whatever_the_order_of_the_data_directories(
      String survivors) throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(TWO.processes(5))) {
      ApplicationCluster cluster = entities.cluster();
      append(entities, "a", "1");
      entities.await(
          cluster.on("a", system -> RaftJournal.get(system).members().get(1).snapshot(LIMIT)));
      cluster.crash("a");
      append(entities, "b", "2");
      entities.await(
          cluster.on("b", system -> RaftJournal.get(system).members().get(1).snapshot(LIMIT)));
      each("bcde").forEach(cluster::crash);

      List<String> plan = new OfflineTools(cluster, work).recover(survivors, SECOND, false);
      assertThat(plan).anyMatch(line -> line.contains("goes on from b"));
      cluster.names().forEach(cluster::start);
      assertThat(append(entities, survivors.substring(0, 1), "3")).containsOnly("123");
    }
  }
}
