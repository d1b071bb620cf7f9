package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.CLIENT;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.FirstVersion;
import io.pekkoraft.journal.JournalPlacement;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
@Tag("slow")
class PlacementTest {
  @Test
  void scaling_from_three_to_six_nodes_and_back_fails_no_write_and_skips_no_event() {
    try (PlacedJournal journal = new PlacedJournal(4)) {
      ApplicationCluster cluster = journal.cluster;
      List<SteadyDiaries> loads =
          new ArrayList<>(List.of(load(cluster, "a"), load(cluster, CLIENT)));
      journal.add("def");
      loads.add(load(cluster, "d"));
      assertThat(journal.settle().nodes())
          .hasSize(6)
          .allMatch(node -> node.partitions().size() == 2);

      journal.retire("abc");
      journal.await(now -> {
        each("ad").forEach(id -> assertThat(journal.health(id)).isEqualTo(RaftHealth.GOOD));
        return now.isSettled();
      });
      assertThat(journal.settle().replicas().values()).containsOnly(each("def"));

      loads.forEach(SteadyDiaries::endWrites);
      cluster.await(
          "the last writes", LIMIT, () -> loads.stream().noneMatch(SteadyDiaries::isWriting));
      long events = loads.stream().mapToLong(SteadyDiaries::confirmed).sum();
      cluster.await(
          "all events", LIMIT, () -> loads.stream().allMatch(load -> load.delivered() == events));
      assertThat(loads).flatMap(SteadyDiaries::problems).isEmpty();
      assertThat(events).isGreaterThan(300);

      journal.restart(CLIENT); // its configuration lists only a, b and c
      assertThat(journal.append(CLIENT, "1")).containsOnly("1");
      for (String id : each("abc")) {
        assertThat(remove(journal, "d", id).isDone()).isTrue();
        cluster.crash(id);
      }
      assertThat(journal.append(CLIENT, "2")).containsOnly("12");
    }
  }

  @Test
  void partitions_upgrade_only_when_all_storage_nodes_support_the_new_version() {
    AtomicBoolean isUpgraded = new AtomicBoolean();
    try (PlacedJournal journal =
        new PlacedJournal(
            2,
            "",
            "",
            cluster ->
                cluster
                    .network()
                    .rewrite((flight, message) ->
                        isUpgraded.get()
                            ? message
                            : FirstVersion.offeredBy(message, "journal-placement"::equals)))) {
      journal.add("def");
      journal.retire("abc");
      journal.settle();
      assertThat(versionsAt(journal, "d")).containsExactly(1, 1);

      isUpgraded.set(true);
      journal.cluster.elapse(Duration.ofSeconds(2));
      assertThat(versionsAt(journal, "d")).containsExactly(3, 3);
    }
  }

  private static List<Integer> versionsAt(PlacedJournal journal, String id) {
    return RaftJournal.get(journal.cluster.system(id)).members().stream()
        .map(member -> journal.ask(id, any -> member.status()).version())
        .toList();
  }

  private static SteadyDiaries load(ApplicationCluster cluster, String id) {
    return cluster.on(id, system -> new SteadyDiaries(system, id, Duration.ofMillis(200)));
  }

  private static MembershipReport remove(PlacedJournal journal, String at, String id) {
    return journal.entities.await(
        journal.cluster.on(at, system -> PekkoRaft.get(system).removeMember(id)));
  }

  @Test
  void a_node_cannot_be_removed_while_it_has_a_replica_of_a_partition() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.add("de");
      journal.settle();
      MembershipReport early = remove(journal, "d", "a");
      assertThat(early.isDone()).as(early::toString).isFalse();
      assertThat(early.toString()).contains("RaftJournal.retire");

      journal.retire("a");
      journal.settle();
      assertThat(remove(journal, "e", "a")).hasToString("journal-placement: CHANGED");

      each("bc").forEach(journal.cluster::crash);
      assertThat(remove(journal, "e", "b").toString()).contains("NOT_DONE", "has not answered");
    }
  }

  @Test
  void a_client_gets_the_status_of_a_partition_that_has_moved_to_nodes_outside_its_member_list() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.add("def");
      journal.retire("abc");
      journal.settle();
      Explanation why =
          journal.entities.await(
              journal.cluster.on(
                  CLIENT,
                  system -> {
                    JournalGroup group = JournalGroup.of(system);
                    return group
                        .remoteExplanation(group.partitions().get(0).name())
                        .orElseThrow()
                        .get();
                  }));
      assertThat(why.status().configuration().describe()).isEqualTo("d, e, f");
    }
  }

  @Test
  void a_partition_moves_off_a_crashed_node_which_deletes_its_copy_when_it_returns() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.add("d");
      journal.cluster.crash("a");
      journal.retire("a");
      assertThat(journal.settle().replicas()).containsValue(each("bcd"));

      journal.cluster.start("a");
      assertThat(journal.append("a", "2")).containsOnly("12");
      journal.settle();
      assertThat(journal.onDisk("a")).isEmpty();
    }
  }

  @Test
  void a_move_to_a_dead_target_is_aborted_and_retried_when_the_target_returns() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.add("d");
      journal.retire("a");
      journal.cluster.await(
          "a joined target",
          LIMIT,
          () ->
              RaftJournal.get(journal.cluster.system("d")).members().stream()
                  .anyMatch(it -> it.epoch() != 0));
      while (!members(journal).contains("d (learns)")) {
        journal.cluster.elapse(Duration.ofMillis(1));
      }
      journal.cluster.crash("d");
      assertThat(journal.placement().toString()).startsWith("Moving journal from a to d");

      journal.await(now -> now.move().isEmpty() && members(journal).equals("a, b, c"));
      assertThat(journal.placement().isSettled()).isFalse();
      journal.cluster.start("d");
      assertThat(journal.settle().replicas()).containsValue(each("bcd"));
      assertThat(journal.append("d", "2")).containsOnly("12");
    }
  }

  @Test
  void a_move_keeps_the_old_replica_if_the_new_store_does_not_work() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.cluster.expectError(IOException.class);
      journal.append("a", "1");
      journal.add("de");
      journal.cluster.machine("d").disk().setUsable(0); // d can still write its preallocated log
      journal.retire("a");
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(members(journal)).isEqualTo("a, b, c, d (learns)");
      assertThat(journal.onDisk("a")).containsExactly("journal");

      journal.retire("d");
      assertThat(journal.await(JournalPlacement::isSettled).replicas()).containsValue(each("bce"));
    }
  }

  private static String members(PlacedJournal journal) {
    return journal.ask("b", own -> own.members().get(0).status()).configuration().describe();
  }

  @Test
  void a_move_survives_a_power_loss_of_any_node_at_any_time() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.add("d");
      for (int round = 0; round < 9; round++) {
        String source = round % 2 == 0 ? "a" : "d";
        journal.retire(source);
        journal.cluster.await(
            "a second copy", LIMIT, () -> journal.onDisk("a").equals(journal.onDisk("d")));
        journal.cluster.elapse(Duration.ofMillis(150L * round));
        List<String> victims = each(List.of("a", "d", "abcd").get(round % 3));
        victims.forEach(journal.cluster::losePower);
        victims.forEach(journal.cluster::start);

        journal.settle();
        assertThat(journal.onDisk(source)).isEmpty();
        assertThat(journal.append(source, "x")).containsOnly("x".repeat(round + 1));
        journal.ask("b", own -> own.reinstate(source, LIMIT));
      }
    }
  }

  @Test
  void placement_is_turned_on_by_a_rolling_restart_and_cannot_be_turned_off() {
    String off = "pekko-raft.journal.replicas = all";
    try (PlacedJournal journal = new PlacedJournal(1, off)) {
      assertThatThrownBy(() -> journal.ask("a", own -> own.placement(LIMIT)))
          .hasMessageContaining("pekko-raft.journal.replicas");
      for (String id : each("abc")) {
        journal.cluster.configure(id, PlacedJournal.settings(id, "abc", false));
        journal.restart(id);
        journal.append(id, id);
        journal.cluster.elapse(Duration.ofSeconds(3));
        assertThat(journal.health(id)).isEqualTo(RaftHealth.GOOD);
      }
      journal.add("d");
      journal.retire("a");
      journal.settle();
      assertThat(journal.append("d", "d")).containsOnly("abcd");

      journal.cluster.configure("a", PlacedJournal.settings("a", "abc", false) + off);
      assertThatThrownBy(() -> journal.restart("a")).hasStackTraceContaining("Set a number again");
    }
  }

  @Test
  void a_sole_voter_reaches_a_learner_that_returns_with_an_empty_disk() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      each("abc").forEach(journal::wipe);
      journal.cluster.configure("a", PlacedJournal.settings("a", "a", false));
      journal.cluster.configure(
          "d", PlacedJournal.settings("d", "ad", true) + "pekko-raft.node.learner = true");
      each("ad").forEach(journal.cluster::start);
      journal.await(now -> journal.health("d").ready());

      journal.wipe("d");
      assertThat(remove(journal, "a", "d").isDone()).isTrue();
      journal.cluster.start("d");
      journal.cluster.elapse(Duration.ofSeconds(10));
      assertThat(journal.health("d")).isEqualTo(RaftHealth.GOOD);
    }
  }

  @Test
  void invalid_requests_and_settings_are_refused_with_a_reason() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.settle();
      assertThatThrownBy(() -> journal.retire("x"))
          .hasMessageContaining("The storage nodes are [a, b, c]");
      assertThatThrownBy(() -> journal.retire("a")).hasMessageContaining("Add a node first");

      journal.cluster.configure(
          "d", PlacedJournal.settings("d", "ad", true) + "pekko-raft.journal.partitions = 2");
      journal.cluster.start("d");
      journal.await(now -> journal.health("d").reason().contains("partitions is 2 here"));
      assertThat(journal.placement().nodes()).hasSize(3);

      each("bc").forEach(journal.cluster::crash);
      assertThatThrownBy(() -> journal.ask("a", own -> own.placement(Duration.ofSeconds(1))))
          .hasCauseInstanceOf(TimeoutException.class);

      journal.cluster.configure(
          "e", PlacedJournal.settings("e", "ae", true) + "pekko-raft.journal.replicas = 1");
      assertThatThrownBy(() -> journal.cluster.start("e"))
          .hasStackTraceContaining("a number from 3 to 9");
    }
  }
}
