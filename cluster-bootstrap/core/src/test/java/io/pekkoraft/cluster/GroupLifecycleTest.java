package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests stopping, restarting and deleting a group while its processes keep running. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class GroupLifecycleTest {
  private static final String GROUP = "counter";
  private static final Duration SOON = OperatedGroup.SOON;
  private static final List<String> ALL = List.of("a", "b", "c");

  private final OperatedGroup group = new OperatedGroup(4, "");
  private int commands;

  @AfterEach
  void close() {
    group.close();
  }

  private <T> T on(String machine, Function<PekkoRaft, T> code) {
    return group.cluster.on(machine, system -> code.apply(PekkoRaft.get(system)));
  }

  private <T> T await(CompletionStage<T> stage) {
    return group.cluster.await("an answer", SOON.plus(SOON), stage);
  }

  private RaftMember member(String machine) {
    return on(machine, raft -> raft.group(GROUP).orElseThrow());
  }

  private void stop(String machine) {
    group.ask(machine, member -> member.stop(SOON));
  }

  private void start(String machine) {
    on(machine, raft -> raft.start(GROUP, new Counter()));
  }

  /** Returns the exception of the call as text, or an empty string if the call succeeds. */
  private String refusal(String machine, Function<PekkoRaft, CompletionStage<?>> call) {
    return await(
        on(
            machine,
            raft ->
                CompletableFuture.completedFuture(raft)
                    .thenCompose(call::apply)
                    .handle((done, failure) ->
                        failure == null ? "" : String.valueOf(failure.getCause()))));
  }

  private String refusalToDelete(String machine) {
    return refusal(machine, raft -> raft.delete(GROUP, SOON));
  }

  private String refusalToStart(String machine, StateMachine stateMachine) {
    return refusal(machine, raft -> raft.start(GROUP, stateMachine).status());
  }

  private void delete(String machine) {
    assertThat(refusalToDelete(machine)).isEmpty();
  }

  /** Commits a new command, and returns how many commands the group had counted before it. */
  private long count(String machine) {
    byte[] command = ("command " + ++commands).getBytes(UTF_8);
    long[] count = {0};
    group.await(
        machine + " confirms a command",
        () -> {
          Outcome outcome = group.ask(machine, member -> member.propose(command, SOON));
          if (outcome instanceof Outcome.Committed committed) {
            count[0] = ByteBuffer.wrap(committed.result()).getLong();
          }
          return outcome instanceof Outcome.Committed;
        });
    return count[0] - 1;
  }

  private long incarnation(String machine) {
    return member(machine).identity().incarnation();
  }

  private RaftHealth health(String machine) {
    return await(on(machine, PekkoRaft::health));
  }

  // --- stopping and starting again

  @Test
  void a_stopped_leader_starts_again_as_the_same_member_and_the_old_handle_stays_stopped() {
    group.form("a", "b", "c");
    group.lead("a", "a", "b", "c");
    group.ask("a", member -> member.snapshot(SOON));
    RaftMember old = member("a");

    stop("a");
    assertThat(count("b")).isEqualTo(1);
    assertThat(old.whyNotStarted()).contains("stopped");
    assertThat(health("a").alive()).isTrue();
    assertThat(health("a").ready()).isFalse();
    start("a");
    group.cluster.crash("c"); // so that there is no majority without member a

    assertThat(count("a")).isEqualTo(2);
    assertThat(member("a").identity()).isEqualTo(old.identity());
    Outcome ofOld = await(on("a", raft -> old.propose(new byte[0], SOON)));
    assertThat(ofOld).isInstanceOf(Outcome.NoLeader.class);
    group.await("a is ready", () -> health("a").ready());
    assertThat(group.failures).isEmpty();
  }

  @Test
  void a_member_that_fails_after_it_was_started_again_fails_the_liveness_check() {
    group.form("a");
    stop("a");
    assertThat(health("a").alive()).isTrue();
    Counter broken =
        new Counter() {
          @Override
          public int newestVersion() {
            return 0;
          }
        };
    on("a", raft -> raft.start(GROUP, broken));
    group.await("a is not alive", () -> !health("a").alive());
    stop("a");
    assertThat(health("a").alive()).isTrue();
  }

  @Test
  void all_members_restart_at_once_after_a_stop_during_slow_writes() {
    group.form("a", "b", "c");
    ALL.forEach(at ->
        group.cluster.machine(at).disk().setLatency(Duration.ofMillis(20), Duration.ofMillis(40)));
    for (int round = 0; round < 3; round++) {
      long before = count("a");
      for (String at : ALL) {
        RaftMember member = member(at);
        on(at, raft -> member.propose("again".getBytes(UTF_8), SOON));
        on(at, raft -> member.stop(Duration.ofMillis(10)));
      }
      for (String at : ALL) {
        group.await(at + " starts again", () -> refusalToStart(at, new Counter()).isEmpty());
      }
      assertThat(count("b")).isGreaterThan(before);
    }
    ALL.forEach(at -> assertThat(group.status(at).role()).isNotEqualTo(Role.FAILED));
  }

  @Test
  void a_member_that_is_stopped_before_its_group_is_formed_starts_again() {
    group.start("a", group.listing("a", "b"));
    group.elapse(1);
    stop("a");
    assertThat(group.status("a").reason()).contains("stopped before its group was formed");
    start("a");
    group.start("b", group.listing("a", "b"));
    assertThat(count("a")).isZero();
  }

  @Test
  void a_member_starts_again_after_a_stop_at_any_moment_of_a_rejoin() {
    group.form("a", "b", "c");
    for (int millis : new int[] {0, 5, 20, 80, 400}) {
      group.restartOnEmptyDisk("c");
      group.cluster.elapse(Duration.ofMillis(millis));
      stop("c");
      start("c");
      group.awaitVoter("c");
    }
    assertThat(count("c")).isEqualTo(1);
  }

  @Test
  void a_group_that_was_stopped_and_started_again_admits_a_new_member() {
    group.form("a");
    stop("a");
    start("a");
    group.start("d", OperatedGroup.JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    assertThat(count("d")).isEqualTo(1);
  }

  @Test
  void a_start_is_refused_if_the_member_has_not_stopped_or_the_state_machine_is_reused() {
    group.form("a");
    assertThat(refusalToStart("a", new Counter()))
        .contains("IllegalState", "Stop its member first");
    RaftMember first = member("a");
    assertThat(
            refusal(
                "a",
                raft -> {
                  var unused = first.stop(SOON);
                  return raft.start(GROUP, new Counter()).status();
                }))
        .contains("still stopping");
    stop("a");
    Counter used = new Counter();
    assertThat(refusalToStart("a", used)).isEmpty();
    stop("a");
    assertThat(refusalToStart("a", used)).contains("IllegalArgument", "applied twice");
  }

  @Test
  void a_terminated_formation_actor_is_reported_until_the_group_is_started_again() {
    group.form("a");
    // Simulates a failed write, after which Pekko simply stops a persistent actor.
    group.cluster.on(
        "a",
        system -> {
          Adapter.toClassic(system)
              .actorSelection("/system/raft-formation-" + GROUP + "/*")
              .tell(PoisonPill.getInstance(), org.apache.pekko.actor.ActorRef.noSender());
          return true;
        });
    group.elapse(1);
    assertThat(group.status("a").reason()).contains("neither admits new members");
    assertThat(count("a")).isEqualTo(1);

    stop("a");
    start("a");
    assertThat(count("a")).isEqualTo(2);
    assertThat(group.status("a").reason()).isEmpty();
  }

  // --- deleting

  @Test
  void a_group_that_is_deleted_everywhere_is_formed_again_empty_and_survives_restarts() {
    group.form("a", "b", "c");
    for (int round = 0; round < 2; round++) {
      group.ask("a", member -> member.snapshot(SOON));
      long epoch = member("a").epoch();
      long incarnation = incarnation("a");
      ALL.forEach(this::stop);
      ALL.forEach(this::delete);
      Optional<RaftMember> left = on("a", raft -> raft.group(GROUP));
      assertThat(left).isEmpty();

      ALL.forEach(this::start);
      assertThat(count("a")).isZero();
      assertThat(member("a").epoch()).isNotEqualTo(epoch);
      assertThat(incarnation("a")).isNotEqualTo(incarnation);
      ALL.forEach(group::restart);
      assertThat(count("b")).isEqualTo(1);
    }
    group.restartOnEmptyDisk("c");
    group.awaitVoter("c");
    assertThat(group.failures).isEmpty();
  }

  @Test
  void a_deletion_is_refused_while_the_member_runs_or_still_belongs_to_a_running_group() {
    group.form("a", "b", "c");
    assertThat(refusalToDelete("c")).contains("IllegalState", "Stop its member first");
    stop("c");
    assertThat(refusalToDelete("c"))
        .contains("IllegalState", "still runs on", "remove this member");
    assertThat(refusal("c", raft -> raft.delete("coordination", SOON)))
        .contains("cannot be deleted");
    assertThat(refusal("c", raft -> raft.delete("../journal", SOON))).contains("OperatorException");

    long incarnation = incarnation("c");
    start("c");
    group.awaitVoter("c");
    assertThat(incarnation("c")).isEqualTo(incarnation);
  }

  /** On a file system that ignores case, "Counter" and "counter" would name the same files. */
  @Test
  void a_deletion_is_refused_if_the_name_differs_only_in_case_from_a_known_group() {
    group.form("a");
    assertThat(refusal("a", raft -> raft.delete("Counter", SOON)))
        .contains("OperatorException", "'counter'", "only in case");
    assertThat(count("a")).isEqualTo(1);

    assertThat(refusal("a", raft -> raft.delete("absent", SOON))).isEmpty();
    assertThat(refusal("a", raft -> raft.delete("Absent", SOON))).contains("only in case");
  }

  @Test
  void
      a_restarted_founder_cannot_delete_a_group_that_has_grown_even_if_its_configured_member_list_has_changed() {
    group.form("a");
    group.start("d", OperatedGroup.JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.elapse(1);
    group.cluster.configure("a", group.listing("a", "b"));
    group.restartWithoutGroup("a");
    assertThat(refusalToDelete("a")).contains("IllegalState", "Start the group");
  }

  @Test
  void a_restarted_founder_cannot_delete_a_group_until_it_knows_the_members_that_joined() {
    group.form("a");
    group.start("d", OperatedGroup.JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.elapse(1);
    group.restartWithoutGroup("a");
    assertThat(refusalToDelete("a")).contains("IllegalState", "Start the group");

    start("a");
    assertThat(count("a")).isEqualTo(1);
    stop("a");
    assertThat(refusalToDelete("a")).contains("still runs on");
    stop("d");
    delete("a");
  }

  @Test
  void a_removed_founder_that_lists_only_itself_forms_a_second_group_after_a_deletion() {
    group.form("a");
    group.start("d", OperatedGroup.JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.lead("d", "a", "d");
    group.change("d", members -> members.without(NodeId.of("a")));
    group.elapse(1);
    group.restart("a");
    group.elapse(1);
    stop("a");
    delete("a");
    start("a");
    assertThat(count("a")).isZero();
    assertThat(count("d")).isEqualTo(1);
  }

  @Test
  void the_meters_of_a_deleted_group_are_removed_and_are_registered_again_at_its_next_start() {
    group.form("a");
    MeterRegistry registry = new SimpleMeterRegistry();
    group.cluster.on(
        "a",
        system -> {
          RaftMetrics.bind(system, registry);
          return true;
        });
    stop("a");
    for (int round = 0; round < 2; round++) {
      start("a");
      count("a");
      group.elapse(2);
      assertThat(registry.get("pekko.raft.leads").gauge().value()).isEqualTo(1);
      assertThat(registry.get("pekko.raft.command").tag("stage", "answered").timer().count())
          .isPositive();
      RaftMember old = member("a");
      stop("a");
      delete("a");
      group.elapse(2);
      await(on("a", raft -> old.propose(new byte[0], SOON)));
      assertThat(registry.getMeters())
          .isNotEmpty()
          .extracting(meter -> meter.getId().getTag("group"))
          .doesNotContain(GROUP);
    }
  }

  @Test
  void a_removed_member_whose_data_is_deleted_joins_again_as_a_new_member() {
    group.form("a", "b");
    group.start("d", OperatedGroup.JOIN + group.listing("a", "d"));
    group.awaitVoter("d");
    group.lead("a", "a", "b", "d");
    group.change("a", members -> members.without(NodeId.of("d")));
    group.awaitMembers("b", "a, b");
    long incarnation = incarnation("d");
    stop("d");
    delete("d");
    start("d");
    group.awaitVoter("d");
    assertThat(incarnation("d")).isNotEqualTo(incarnation);
    assertThat(count("d")).isEqualTo(1);
  }

  @Test
  void a_member_whose_data_was_deleted_while_it_was_cut_off_does_not_vote_under_its_old_identity() {
    group.form("a", "b", "c");
    group.lead("a", "a", "b", "c");
    group.cluster.isolate("b");
    assertThat(count("a")).isEqualTo(1); // only a and c have this command
    stop("c");
    group.cluster.crash("a");
    delete("c");
    start("c");
    group.cluster.heal();

    group.elapse(10);
    assertThat(group.status("b").leader())
        .as("b must not be elected, because it lacks the command")
        .isNull();
    group.cluster.start("a");
    group.awaitVoter("c");
    assertThat(count("c")).isEqualTo(2);
  }

  @Test
  void a_start_during_a_deletion_is_refused_and_a_deletion_continues_after_its_timeout() {
    group.form("a", "b");
    group.cluster.crash("b");
    stop("a");
    assertThat(refusal("a", raft -> raft.delete(GROUP, Duration.ZERO)))
        .contains("Timeout", "goes on");
    assertThat(refusalToStart("a", new Counter())).contains("being deleted");
    assertThat(refusal("a", raft -> raft.start("Counter", new Counter()).status()))
        .contains("only in case", "'counter'", "being deleted");
    group.elapse(5);
    Optional<RaftMember> left = on("a", raft -> raft.group(GROUP));
    assertThat(left).isEmpty();
  }

  @Test
  void after_a_power_loss_at_any_step_of_a_deletion_the_group_is_intact_or_empty() {
    group.form("a");
    Machine machine = group.cluster.machine("a");
    Set<Boolean> outcomes = new HashSet<>();
    long next = 1;
    for (int calls = 1; ; calls++) {
      group.ask("a", member -> member.snapshot(SOON));
      long incarnation = incarnation("a");
      stop("a");
      machine.disk().losePowerAfter(calls);
      CompletableFuture<Done> deleted =
          on("a", raft -> raft.delete(GROUP, SOON)).toCompletableFuture();
      group.cluster.await(
          "the deletion ends or the power fails",
          SOON,
          () -> deleted.isDone() || !machine.isRunning());
      boolean wasCut = !machine.isRunning();
      machine.disk().heal();
      group.restart("a");

      long found = count("a");
      boolean isWhole = incarnation("a") == incarnation;
      assertThat(found)
          .as("the count after a power loss that follows %d disk operations", calls)
          .isEqualTo(isWhole ? next : 0);
      next = found + 1;
      outcomes.add(isWhole);
      group.elapse(1);
      assertThat(deletionFile(machine)).doesNotContain("files =", "log =");
      if (!wasCut) {
        assertThat(isWhole).isFalse();
        break;
      }
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
    assertThat(group.failures).isEmpty();
  }

  private static String deletionFile(Machine machine) {
    String name = "DELETED-" + GROUP + ".txt";
    try (Storage files = machine.disk().durable("/data")) {
      return files.list().contains(name) ? DurableText.read(files, name) : "";
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
