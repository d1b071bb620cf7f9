package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.host.Host;
import io.pekkoraft.host.Pacer;
import io.pekkoraft.host.Pacers;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Urgent work must not be delayed while many groups are queued in a process's rate limiters. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class WaitingForTurnsTest {
  private static final String APPLICATION = "include classpath(\"pekko-raft-application.conf\")\n";

  private static ApplicationTestKit kit(Consumer<ActorSystem<?>> main) {
    return ApplicationTestKit.of(main).config(APPLICATION);
  }

  private static RaftGroupSetup group(String name) {
    return RaftGroupSetup.of(name, new Structures());
  }

  private static RaftMember start(ApplicationCluster cluster, String in, RaftGroupSetup group) {
    return cluster.on(in, system -> PekkoRaft.get(system).start(group));
  }

  private static <T> T ask(
      ApplicationCluster cluster, String in, Function<PekkoRaft, CompletionStage<T>> call) {
    CompletionStage<T> answer = cluster.on(in, system -> call.apply(PekkoRaft.get(system)));
    return cluster.await("an answer at " + in, LIMIT, answer);
  }

  private static boolean votes(RaftStatus status) {
    return status.commitIndex() > 0 && status.configuration().isVoter(status.node());
  }

  /** Waits until the process is a voter of the group, and returns the time that this took. */
  private static Duration awaitVoter(ApplicationCluster cluster, String process, String group) {
    Duration began = cluster.now();
    while (!votes(ask(cluster, process, raft -> raft.group(group).orElseThrow().status()))) {
      assertThat(cluster.now().minus(began)).isLessThan(LIMIT);
      cluster.elapse(Duration.ofMillis(10));
    }
    return cluster.now().minus(began);
  }

  /** Fills the rate limiters' queues with at least five seconds of other work. */
  private static void fillQueues(ActorSystem<?> system) {
    Pacers pacers = Host.of(system).pacers();
    for (Pacer pacer : List.of(pacers.starts(), pacers.questions(), pacers.checks())) {
      int turns = pacer.equals(pacers.starts()) ? 4000 : 2000;
      Stream.generate(() -> pacer.newTurn(() -> {})).limit(turns).forEach(Pacer.Turn::take);
    }
  }

  @Test
  void a_wiped_founder_learns_of_its_existing_group_before_it_can_form_and_lead_a_new_one() {
    try (ApplicationCluster cluster =
        kit(system -> PekkoRaft.get(system).start(group("g")))
            .config("a", "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]")
            .config("b", "pekko-raft.node.join = true")
            .config("c", "pekko-raft.node.join = true")
            .start()) {
      awaitVoter(cluster, "b", "g");
      awaitVoter(cluster, "c", "g");
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash("a");
      cluster.machine("a").disk().wipe();
      cluster.elapse(Duration.ofSeconds(2));
      fillQueues(cluster.system("b"));
      fillQueues(cluster.system("c"));

      cluster.start("a");

      RaftMember founder = PekkoRaft.get(cluster.system("a")).group("g").orElseThrow();
      cluster.always("a leads no second group", () -> founder.leadership() == null);
      cluster.elapse(Duration.ofSeconds(3));
    }
  }

  @Test
  void a_restarted_member_with_join_enabled_queues_to_start_if_its_group_has_several_founders() {
    try (ApplicationCluster cluster =
        kit(system -> {}).config("pekko-raft.node.join = true").start()) {
      cluster.names().forEach(process -> start(cluster, process, group("g")));
      Duration limit = Duration.ofSeconds(20);
      var formed = cluster.on("a", system -> PekkoRaft.get(system).form(limit));
      cluster.await("the group", limit, formed);
      cluster.names().forEach(process -> awaitVoter(cluster, process, "g"));
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash("a");
      cluster.start("a");
      fillQueues(cluster.system("a"));

      RaftMember member = start(cluster, "a", group("g"));

      cluster.elapse(Duration.ofSeconds(2));
      assertThat(member.whyNotStarted()).contains("is starting");
      awaitVoter(cluster, "a", "g");
    }
  }

  @Test
  void a_wiped_founder_learns_of_its_group_from_members_that_have_just_restarted() {
    try (ApplicationCluster cluster =
        kit(system -> {})
            .config("a", "pekko-raft.node.members = [{ id = a, host = a, port = 2551 }]")
            .config("b", "pekko-raft.node.join = true")
            .config("c", "pekko-raft.node.join = true")
            .start()) {
      cluster.names().forEach(process -> start(cluster, process, group("g")));
      cluster.names().forEach(process -> awaitVoter(cluster, process, "g"));
      cluster.elapse(Duration.ofSeconds(1));
      cluster.names().forEach(cluster::crash);
      cluster.machine("a").disk().wipe();
      for (String process : cluster.others("a")) {
        cluster.start(process);
        fillQueues(cluster.system(process));
        start(cluster, process, group("g"));
      }
      cluster.elapse(Duration.ofSeconds(1));

      cluster.start("a");

      RaftMember founder = start(cluster, "a", group("g"));
      cluster.always("a leads no second group", () -> founder.leadership() == null);
      cluster.elapse(Duration.ofSeconds(3));
    }
  }

  @Test
  void a_process_joins_the_journal_without_waiting_for_other_groups() {
    try (ApplicationCluster cluster =
        kit(WaitingForTurnsTest::fillQueues)
            .config("include classpath(\"pekko-raft-journal.conf\")")
            .start()) {
      cluster.names().forEach(process -> awaitVoter(cluster, process, "journal"));
      cluster.elapse(Duration.ofSeconds(2));
      cluster.crash("c");
      cluster.machine("c").disk().wipe();
      cluster.elapse(Duration.ofSeconds(2));

      cluster.start("c");

      assertThat(awaitVoter(cluster, "c", "journal")).isLessThan(Duration.ofSeconds(3));
    }
  }

  /**
   * With the short {@code ask-again-after} of this test, 50 groups send as many requests as 500
   * groups do by default.
   */
  @Test
  void a_process_that_is_a_learner_in_many_groups_joins_another_group_at_once() {
    try (ApplicationCluster cluster =
        kit(system -> {})
            .processes(2)
            .config("pekko-raft.formation.ask-again-after = 50 ms")
            .start()) {
      start(cluster, "a", group("new").formedOn("a"));
      for (int i = 0; i < 50; i++) {
        start(cluster, "a", group("g" + i).formedOn("a"));
        start(cluster, "b", group("g" + i).joiningAsLearner());
      }
      cluster.elapse(Duration.ofSeconds(3));

      start(cluster, "b", group("new").joining());

      assertThat(awaitVoter(cluster, "b", "new")).isLessThan(Duration.ofMillis(200));
    }
  }

  @Test
  void a_group_that_waits_for_its_start_is_not_ready_and_can_be_stopped_and_deleted() {
    try (ApplicationCluster cluster = kit(WaitingForTurnsTest::fillQueues).processes(1).start()) {
      RaftMember member = start(cluster, "a", group("g"));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(ask(cluster, "a", PekkoRaft::health))
          .matches(health -> health.alive() && !health.ready());

      ask(cluster, "a", raft -> member.stop(Duration.ofSeconds(1)));
      ask(cluster, "a", raft -> raft.delete("g", Duration.ofSeconds(1)));

      RaftMember again = start(cluster, "a", group("g"));
      cluster.await("a leads", LIMIT, () -> again.leadership() != null);
    }
  }
}
