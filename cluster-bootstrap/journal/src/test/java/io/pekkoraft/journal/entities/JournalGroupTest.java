package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.INCLUDE;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.MembershipReport;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the journal's group starts, and how the rest of the library sees it. */
@Tag("slow")
class JournalGroupTest {
  private static final String MEMBERS =
      """
      pekko-raft.node.members = [
        { id = a, host = "%1$s", port = %2$s }
        { id = b, host = "%3$s", port = %4$s }
        { id = c, host = "%5$s", port = %6$s, witness = true }
      ]
      """;

  @Test
  void the_journal_starts_even_if_entities_hold_all_recovery_permits() {
    List<CompletableFuture<String>> answers = new ArrayList<>();
    ApplicationTestKit crowded =
        ApplicationTestKit.of(system -> startEntities(system, 60, answers)).config(INCLUDE);
    try (ApplicationCluster cluster = crowded.start()) {
      for (String start : List.of("first", "second")) {
        cluster.await(
            "all entities answer after the " + start + " start",
            Duration.ofSeconds(5),
            () -> answers.stream().allMatch(CompletableFuture::isDone));
        assertThat(answers).hasSize(180);
        answers.clear();
        cluster.names().forEach(cluster::crash);
        cluster.names().forEach(cluster::start);
      }
    }
  }

  private static void startEntities(
      ActorSystem<?> system, int count, List<CompletableFuture<String>> answers) {
    for (int i = 0; i < count; i++) {
      answers.add(new Diary(system, String.valueOf(answers.size())).append("x"));
    }
  }

  @Test
  void entities_run_in_a_process_without_a_member_and_on_a_witness() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(4))) {
      ApplicationCluster cluster = entities.cluster();
      List<Object> addresses = new ArrayList<>();
      for (String name : cluster.others("d")) {
        addresses.add(cluster.machine(name).address().host().get());
        addresses.add(cluster.machine(name).address().port().get());
      }
      String members = MEMBERS.formatted(addresses.toArray());
      for (String name : cluster.names()) {
        cluster.crash(name);
        cluster.machine(name).disk().wipe();
        cluster.configure(name, members);
      }
      cluster.configure("d", members + "pekko-raft.node { id = \"\", data-dir = \"\" }");
      cluster.names().forEach(cluster::start);

      entities.awaitReady("d");
      assertThat(RaftJournal.get(cluster.system("d")).member()).isEmpty();
      Diary diary = entities.diary("d", "1");
      entities.await(diary.append("one"));
      entities.await(entities.note("d", "1").append("note"));
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash(entities.leader());
      assertThat(entities.await(diary.append(" two"))).isEqualTo("one two");
      assertThat(entities.await(entities.diary("c", "1").read())).isEqualTo("one two");
      assertThat(entities.await(entities.note("c", "1").read())).isEqualTo("note");
    }
  }

  @Test
  void health_checks_and_metrics_and_purges_cover_the_group_of_each_partition() {
    try (SimulatedEntities entities =
        SimulatedEntities.start(KIT.processes(1).config("pekko-raft.journal.partitions = 2"))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      RaftJournal journal = RaftJournal.get(cluster.system("a"));
      PekkoRaft raft = PekkoRaft.get(cluster.system("a"));
      MeterRegistry registry = new SimpleMeterRegistry();
      cluster.machine("a").run(() -> RaftMetrics.bind(cluster.system("a"), registry));
      entities.await(entities.diary("a", "1").append("one"));
      entities.await(cluster.on("a", system -> journal.purge(LIMIT)));

      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("one");
      assertThat(registry.get("pekko.raft.journal.waiting").gauges())
          .map(gauge -> gauge.getId().getTag("group"))
          .containsExactlyInAnyOrder("journal-0-of-2", "journal-1-of-2");
      assertThatThrownBy(journal::member).hasMessageContaining("members()");
      assertThatThrownBy(() -> raft.delete("journal", LIMIT)).hasMessageContaining("reserved");
      assertThat(entities.await(cluster.on("a", system -> raft.health())).ready()).isTrue();
      entities.await(cluster.on("a", system -> journal.members().get(1).stop(LIMIT)));
      assertThat(entities.await(cluster.on("a", system -> raft.health())).reason())
          .startsWith("journal-1-of-2: ");
    }
  }

  @Test
  void an_entitys_recovery_times_out_if_the_only_member_hangs() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.processes(1))) {
      ApplicationCluster cluster = entities.cluster();
      entities.await(entities.diary("a", "1").append("one"));
      cluster.machine("a").hang("pekko-raft.state-machine-dispatcher"::equals);
      cluster.await("a failure", Duration.ofSeconds(11), entities.diary("a", "1")::isStopped);
      cluster.machine("a").hangNoMore();
      assertThat(entities.await(entities.diary("a", "1").read())).isEqualTo("one");
    }
  }

  @Test
  void the_journals_group_is_covered_by_health_checks_and_metrics_and_tools_and_member_changes() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      PekkoRaft raft = PekkoRaft.get(cluster.system("a"));
      assertThat(entities.await(cluster.on("a", system -> raft.health())).reason())
          .startsWith("journal: ");
      entities.awaitReady("a");
      assertThat(entities.await(cluster.on("a", system -> raft.health())).ready()).isTrue();

      MeterRegistry registry = new SimpleMeterRegistry();
      cluster.machine("a").run(() -> RaftMetrics.bind(cluster.system("a"), registry));
      entities.await(entities.diary("a", "1").append("one"));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(registry.get("pekko.raft.index.applied").tag("group", "journal").gauge().value())
          .isPositive();

      String b = cluster.machine("b").address().toString();
      List<String> groups =
          entities.await(cluster.on("a", system -> DistantMember.at(system, b).groups(LIMIT)));
      assertThat(groups).containsExactly("journal");

      MembershipReport report =
          entities.await(cluster.on("a", system -> raft.removeMember("c", LIMIT)));
      assertThat(report.groups()).containsOnlyKeys("journal");
      assertThat(report.isDone()).isTrue();

      assertThatThrownBy(() -> raft.delete("journal", LIMIT))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining("pekko-raft.journal.group");
    }
  }

  @Test
  void without_including_the_journal_conf_there_is_no_group_and_the_extension_says_what_to_do() {
    try (ApplicationCluster cluster = ApplicationTestKit.of(PekkoRaft::get).processes(1).start()) {
      assertThat(PekkoRaft.get(cluster.system("a")).group("journal")).isEmpty();
      assertThatThrownBy(() -> RaftJournal.get(cluster.system("a")))
          .isInstanceOf(OperatorException.class)
          .hasMessageContaining("pekko-raft-journal.conf");
    }
  }
}
