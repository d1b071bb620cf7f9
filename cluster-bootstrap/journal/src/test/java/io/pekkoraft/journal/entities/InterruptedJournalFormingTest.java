package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests forming the placement group, which assigns the journal's partitions to nodes. Some founders
 * already have data at that time, or have just lost their disks.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class InterruptedJournalFormingTest {

  private static CompletionStage<List<String>> form(ApplicationCluster cluster) {
    return cluster.on("b", system -> PekkoRaft.get(system).form(LIMIT));
  }

  private static boolean runsPlacement(ApplicationCluster cluster, String id) {
    return PekkoRaft.get(cluster.system(id)).group("journal-placement").orElseThrow().epoch() != 0;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_partitions_form_even_if_a_founder_loses_its_disk_first(boolean join) {
    String settings =
        "pekko-raft { node.join = %b, journal { replicas = 3, partitions = 2 } }".formatted(join);
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(settings))) {
      ApplicationCluster cluster = entities.cluster();
      var unused = form(cluster);
      cluster.await(
          "the placement group",
          LIMIT,
          () -> cluster.names().stream().allMatch(id -> runsPlacement(cluster, id)));

      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.start("c");
      cluster.elapse(Duration.ofSeconds(10));
      List<String> formedAgain = entities.await(form(cluster));
      cluster.elapse(Duration.ofSeconds(10));

      Map<String, RaftHealth> health = new TreeMap<>();
      for (String id : cluster.names()) {
        health.put(id, entities.await(cluster.on(id, system -> PekkoRaft.get(system).health())));
      }
      assertThat(health.values())
          .as("a second call of form() has formed %s, and the health is %s", formedAgain, health)
          .allMatch(RaftHealth::ready);
    }
  }

  private static void assertThatAllBecomeReady(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    cluster.elapse(Duration.ofSeconds(20));
    Map<String, RaftHealth> health = new TreeMap<>();
    for (String id : cluster.names()) {
      health.put(id, entities.await(cluster.on(id, system -> PekkoRaft.get(system).health())));
    }
    assertThat(health.values()).as("%s", health).allMatch(RaftHealth::ready);
  }

  private static String settings(String listed, String replicas) {
    List<String> members =
        PlacedJournal.each(listed).stream()
            .map(id -> "{ id = %s, host = %s, port = 2551 }".formatted(id, id))
            .toList();
    return "pekko-raft { node { join = true, unlisted = client, members = %s }, journal.replicas = %s }\n"
        .formatted(members, replicas);
  }

  private static void withThreeOfFourListed(Consumer<SimulatedEntities> test) {
    try (SimulatedEntities entities =
        SimulatedEntities.start(configured(KIT.processes(4), settings("abc", "all")))) {
      entities.await(form(entities.cluster()));
      entities.await(entities.diary("a", "diary").append("1"));
      test.accept(entities);
      assertThatAllBecomeReady(entities);
      assertThat(entities.await(entities.diary("d", "diary").append("2"))).isEqualTo("12");
    }
  }

  /**
   * Restarts the processes one by one with the given settings. Returns those that were not ready
   * five seconds after their restart.
   */
  private static List<String> rollOut(SimulatedEntities entities, String settings) {
    ApplicationCluster cluster = entities.cluster();
    List<String> unready = new ArrayList<>();
    for (String id : PlacedJournal.each("dcba")) {
      cluster.crash(id);
      cluster.configure(id, settings);
      cluster.start(id);
      cluster.elapse(Duration.ofSeconds(5));
      if (!entities.await(cluster.on(id, it -> PekkoRaft.get(it).health())).ready()) {
        unready.add(id);
      }
    }
    return unready;
  }

  @Test
  void all_nodes_stay_ready_when_placement_is_rolled_out_before_a_longer_member_list() {
    withThreeOfFourListed(entities -> {
      assertThat(rollOut(entities, settings("abc", "3"))).isEmpty();
      assertThat(entities.await(form(entities.cluster()))).containsExactly("journal-placement");
      assertThat(rollOut(entities, settings("abcd", "3"))).isEmpty();
    });
  }

  /**
   * The new node d is not ready until the placement group exists, because until then d cannot tell
   * whether it is a new node or a member that has lost its disk.
   */
  @Test
  void placement_can_be_turned_on_together_with_a_longer_member_list() {
    withThreeOfFourListed(entities -> {
      assertThat(rollOut(entities, settings("abcd", "3"))).containsExactly("d");
      assertThat(entities.await(form(entities.cluster()))).containsExactly("journal-placement");
    });
  }

  private static ApplicationTestKit configured(ApplicationTestKit kit, String settings) {
    for (String id : PlacedJournal.each("abcd")) {
      kit = kit.config(id, settings);
    }
    return kit;
  }

  @Test
  void a_journal_can_be_restored_without_its_placement_group(@TempDir Path backups) {
    try (SimulatedEntities entities =
        SimulatedEntities.start(
            KIT.config("pekko-raft { node.join = true, journal.replicas = 3 }"))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(form(cluster));
      entities.awaitReady("a");
      entities.await(entities.diary("a", "diary").append("1"));
      Backup backup = entities.backUp("a", backups);
      cluster.names().forEach(cluster::crash);
      cluster.names().forEach(id -> cluster.machine(id).disk().wipe());
      backup.restoreAt("a");
      cluster.names().forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(3));

      assertThat(entities.await(form(cluster))).containsExactly("journal-placement");
      assertThatAllBecomeReady(entities);
    }
  }
}
