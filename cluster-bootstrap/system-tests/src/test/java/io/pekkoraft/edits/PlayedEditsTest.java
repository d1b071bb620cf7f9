package io.pekkoraft.edits;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.edits.Builds.Build;
import io.pekkoraft.machine.ComparedByValue;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.machine.UnreadableCommandException;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.workload.StandaloneLog;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Deploys each of the {@link Edits} to a simulated group, to learn whether it really does harm. An
 * edit does harm if a member stops applying commands, or if two members, or one member before and
 * after its restart, have different results or states at one index.
 *
 * <p>Run it by itself with {@code mvn -pl :system-tests -am test -Dtest=PlayedEditsTest}.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PlayedEditsTest {
  private static final List<String> HARMS =
      List.of(
          StateMachineFailure.RULE,
          "I5 all state machines agree",
          "I27 a snapshot holds the state of its index");

  private static final String ONLY_NEW_COMMANDS =
      "a new (command|enum constant|subtype|field of a command) .*|an int .*"
          + "|a new field of the state (of Replicated.of|with a wrong).*";

  private Builds builds;

  @BeforeAll
  void compile(@TempDir Path directory) throws IOException {
    builds = new Builds(directory);
  }

  @AfterAll
  void close() {
    builds.close();
  }

  @Test
  void the_kit_takes_states_with_and_without_an_empty_new_field_to_be_equal() {
    Edit edit = Edits.named("a new field of the state that only version 2 changes");
    an_edit_does_harm_if_and_only_if_it_is_labelled_so(edit, "jackson-json");
  }

  @Test
  void the_kit_takes_replies_with_reordered_fields_to_be_equal() {
    Edit edit = Edits.named("reordered fields of a reply");
    an_edit_does_harm_if_and_only_if_it_is_labelled_so(edit, "jackson-json");
  }

  @Test
  void the_kit_finds_a_new_field_that_a_snapshot_of_the_old_build_lacks() {
    Edit edit = Edits.named("a new field of the state that version 1 changes");
    an_edit_does_harm_if_and_only_if_it_is_labelled_so(edit, "jackson-json");
  }

  /** The other harmful edits show only with a new command, or at the reading of an old one. */
  @Tag("extended")
  @ParameterizedTest
  @MethodSource("io.pekkoraft.edits.Builds#editsAndSerializers")
  void a_replay_has_other_digests_exactly_if_the_edit_changes_old_effects(
      Edit edit, String serializer) {
    Build old = builds.before(edit, serializer);
    try (Build next = builds.after(edit, serializer)) {
      boolean isSame = digests(old, old).equals(digests(next, old));
      assertThat(isSame).isEqualTo(!edit.isHarmful() || edit.name().matches(ONLY_NEW_COMMANDS));
    }
  }

  /** Returns the digests of each reply and state, up to the first unreadable command. */
  private static List<Long> digests(Build build, Build sender) {
    StateMachine machine = build.definition().stateMachine(build.system());
    ComparedByValue values = ((VaryingResults) machine).digests();
    var writer = ReplicatedInternals.commandWriter(sender.definition(), sender.system());
    List<Long> digests = new ArrayList<>();
    try {
      for (Object command : sender.examples()) {
        var unused = StandaloneLog.apply(new ProtocolState(), machine, 0, writer.apply(command));
        digests.add(values.takeReplyDigest());
        digests.add(values.stateDigest(Long.MAX_VALUE));
      }
    } catch (UnreadableCommandException stopsTheMember) {
      return digests;
    }
    return digests;
  }

  @Tag("extended")
  @ParameterizedTest
  @MethodSource("io.pekkoraft.edits.Builds#editsAndSerializers")
  void an_edit_does_harm_if_and_only_if_it_is_labelled_so(Edit edit, String serializer) {
    Build old = builds.before(edit, serializer);
    try (Build next = builds.after(edit, serializer)) {
      String rollout = harmOf(old, group -> group.rollOut(next));
      String restart = harmOf(old, group -> group.restartAll(next));

      String found = "rollout: %s; restart of all: %s".formatted(rollout, restart);
      System.out.printf("%s, %s: %s%n", edit, serializer, found);
      assertThat(!rollout.isEmpty() || !restart.isEmpty()).as(found).isEqualTo(edit.isHarmful());
    }
  }

  /**
   * Plays a deployment with members that replay their whole logs, and with members that restore
   * snapshots. Returns the beginning of the report of the first harm, or an empty string.
   */
  private static String harmOf(Build old, Consumer<Group> deployment) {
    for (boolean hasSnapshots : List.of(false, true)) {
      Group group = new Group(old, hasSnapshots);
      group.sendExamples();
      try {
        deployment.accept(group);
      } catch (ShutOut member) {
        return String.valueOf(member.getMessage());
      } catch (InvariantViolation violation) {
        if (!HARMS.contains(violation.invariant())) {
          throw violation;
        }
        return String.valueOf(violation.getMessage()).lines().limit(4).collect(joining(" "));
      }
    }
    return "";
  }

  /** The members' own comparison has found a difference. */
  private static final class ShutOut extends RuntimeException {
    private static final long serialVersionUID = 1;

    ShutOut(String why) {
      super(why);
    }
  }

  private static final class Group {
    private final Build old;
    private final boolean hasSnapshots;
    private final Cluster cluster;
    private final Map<String, Build> running = new HashMap<>();

    Group(Build old, boolean hasSnapshots) {
      this.old = old;
      this.hasSnapshots = hasSnapshots;
      cluster =
          RaftTestKit.replicating(old.definition(), old.system())
              .settings(hasSnapshots ? "retained-log-bytes = 256" : "retained-log-bytes = 1 MiB")
              .start();
      cluster.members().forEach(member -> running.put(member, old));
    }

    void rollOut(Build next) {
      deploy(next, "a");
      passSnapshot("a", "c");
      passSnapshot("c", "a");
      deploy(next, "b");
      deploy(old, "b");
      deploy(old, "a");
      cluster.members().forEach(member -> deploy(next, member));
    }

    void restartAll(Build next) {
      cluster.members().forEach(cluster::crash);
      deploy(next, "a", "b", "c");
    }

    private void deploy(Build build, String... members) {
      for (String member : members) {
        cluster.restartWith(member, build.definition(), build.system());
        running.put(member, build);
      }
      sendExamples();
    }

    /** Lets a member miss so many commands that it needs the snapshot of the other. */
    private void passSnapshot(String from, String to) {
      if (!hasSnapshots) {
        return;
      }
      String leader = cluster.awaitLeader();
      if (!leader.equals(from)) {
        cluster.elapse(Duration.ofSeconds(3)); // a member that has just started is no successor
        cluster.transfer(leader, from);
        cluster.awaitLeaderAmong(List.of(from));
      }
      long installed = installedSnapshots();
      cluster.crash(to);
      cluster.elapse(Duration.ofSeconds(3));
      for (int round = 0; round < 2; round++) {
        cluster.others(to).forEach(this::sendExamplesThrough);
      }
      cluster.start(to);
      cluster.awaitConverged();
      assertThat(cluster.leader()).isEqualTo(from);
      assertThat(installedSnapshots()).isGreaterThan(installed);
    }

    private long installedSnapshots() {
      return cluster.simulator().counters().get(Counters.Kind.SNAPSHOT_INSTALLED);
    }

    void sendExamples() {
      cluster.awaitLeader();
      cluster.awaitConverged();
      cluster.members().forEach(this::sendExamplesThrough);
      cluster.awaitConverged();
      cluster.elapse(Duration.ofMillis(500));
      for (String member : cluster.members()) {
        if (cluster.status(member).reason().contains("other results than")) {
          throw new ShutOut(member + " " + cluster.status(member).reason());
        }
      }
    }

    private void sendExamplesThrough(String member) {
      Build build = Objects.requireNonNull(running.get(member));
      var handle =
          ReplicatedInternals.valueRef(cluster.ref(member, build.definition()))
              .withTimeout(Duration.ofSeconds(3));
      for (Object command : build.examples()) {
        try {
          cluster.await(handle.ask(command));
        } catch (RaftRequestException refused) {
          boolean isTooEarly =
              running.containsValue(old)
                  && String.valueOf(refused.getMessage()).contains("needs version 2");
          if (!isTooEarly && !command.toString().contains("id=none")) {
            throw refused;
          }
        }
      }
    }
  }
}
