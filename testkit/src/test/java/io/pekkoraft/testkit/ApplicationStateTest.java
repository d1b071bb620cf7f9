package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.workload.ApplicationState;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the simulator detects and reports bugs in an application's state machine. */
@Tag("slow")
class ApplicationStateTest {
  /** The limits on the size of the log are small, so that the members take snapshots. */
  private static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(100),
          Duration.ofMillis(1000),
          0.1,
          16,
          4096,
          4,
          1024,
          65_536,
          4096,
          128);

  /** Sums the lengths of the commands. */
  private static class Total implements StateMachine {
    long total;

    @Override
    public byte[] apply(long index, byte[] command) {
      total += command.length;
      return ByteBuffer.allocate(Long.BYTES).putLong(total).array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(total);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      total = new DataInputStream(in).readLong();
    }
  }

  private static Simulator run(Supplier<StateMachine> machines, int commands) {
    Simulator simulation = CheckedSimulator.of(3, SETTINGS, 0, 1, "this test");
    simulation.workload().runApplication(() -> new ApplicationState(machines.get(), null, 1));
    simulation.nodes().forEach(SimulatedMember::start);
    assertThat(
            simulation.await(
                () -> simulation.nodes().stream().anyMatch(SimulatedMember::isLeader),
                Duration.ofSeconds(8)))
        .isTrue();
    simulation.elapse(Duration.ofMillis(200)); // until all members know the leader
    for (int i = 0; i < commands; i++) {
      byte[] command = "pay".getBytes(StandardCharsets.UTF_8);
      simulation
          .operations()
          .propose(simulation.nodes().get(i % 3), command, 0, Duration.ofSeconds(3), outcome -> {});
      simulation.elapse(Duration.ofMillis(20));
    }
    simulation.elapse(Duration.ofSeconds(1));
    return simulation;
  }

  @Test
  void all_members_apply_the_commands_as_they_were_proposed() {
    Simulator simulation = run(Total::new, 1000);
    for (SimulatedMember node : simulation.nodes()) {
      ApplicationState state = (ApplicationState) node.running().state();
      assertThat(((Total) state.machine()).total).isEqualTo(3000);
    }
    assertThat(simulation.counters().get(Counters.Kind.SNAPSHOT_TAKEN)).isPositive();
  }

  @Test
  void differing_results_are_reported_with_the_command_and_both_results() {
    int[] instances = new int[1];
    assertThatThrownBy(() ->
            run(
                () -> {
                  boolean odd = ++instances[0] == 2;
                  return new Total() {
                    @Override
                    public byte[] apply(long index, byte[] command) {
                      byte[] result = super.apply(index, command);
                      return odd && total > 6 ? new byte[] {9} : result;
                    }
                  };
                },
                5))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("I5 all state machines agree")
        .hasMessageContaining("the result of ")
        .hasMessageContaining("command \"pay\"")
        .hasMessageContaining("  commands: \"pay\" (3 B)")
        .hasMessageContaining("0000000000000009 (8 B)")
        .hasMessageContaining("09 (1 B)");
  }

  @Test
  void differing_states_are_reported_even_if_the_results_are_equal() {
    int[] instances = new int[1];
    assertThatThrownBy(() ->
            run(
                () -> {
                  Total own = new Total();
                  own.total = 7L * instances[0]++;
                  return new Total() {
                    @Override
                    public byte[] apply(long index, byte[] command) {
                      return new byte[0];
                    }

                    @Override
                    public void writeSnapshot(OutputStream out) throws IOException {
                      own.writeSnapshot(out);
                    }
                  };
                },
                1))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("I5 all state machines agree")
        .hasMessageContaining("the state of ");
  }

  private static void assertReports(
      Supplier<StateMachine> machines, int commands, String headline) {
    assertThatThrownBy(() -> run(machines, commands))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageStartingWith(headline)
        .hasMessageContaining(": LEADER term 1")
        .hasMessageContaining("at io.pekkoraft.testkit.ApplicationStateTest")
        .cause()
        .hasMessage("no such account");
  }

  /** A faulty state machine that omits the command count from its snapshots. */
  private static class Forgetful extends Total {
    private long count;

    @Override
    public byte[] apply(long index, byte[] command) {
      super.apply(index, command);
      return ("no, ann " + ++count).getBytes(StandardCharsets.UTF_8);
    }
  }

  @Test
  void an_incomplete_snapshot_is_reported_with_its_index_after_a_restart() {
    Simulator simulation = run(Forgetful::new, 510);
    SimulatedMember node = simulation.node(NodeId.of("b")); // the leader, which applies first
    long snapshot = node.disk().snapshotIndex();
    assertThat(snapshot).as("commands follow the snapshot").isBetween(1L, 509L);
    node.crash();
    node.start();
    assertThatThrownBy(() -> simulation.elapse(Duration.ofSeconds(5)))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(
            "at index %d the result of b, restored from the snapshot of %d, differs from that of b"
                + " before its restart, after command \"pay\" (3 B)",
            snapshot + 1, snapshot)
        .hasMessageContaining("b before: \"no, ann %d\"", snapshot)
        .hasMessageContaining("b now:    \"no, ann 1\" (9 B)")
        .hasMessageContaining("b  * restored the snapshot of %d", snapshot);
  }

  @Test
  void the_report_names_the_applied_index_if_a_restore_keeps_old_state() {
    Simulator simulation =
        run(
            () ->
                new Total() {
                  @Override
                  public void restore(InputStream in) throws IOException {
                    total += new DataInputStream(in).readLong();
                  }
                },
            10);
    simulation.network().cut(2, 0);
    simulation.network().cut(2, 1);
    for (int i = 0; i < 500; i++) {
      simulation
          .operations()
          .propose(simulation.nodes().get(1), new byte[3], 0, Duration.ofSeconds(3), outcome -> {});
      simulation.elapse(Duration.ofMillis(20));
    }
    simulation.network().healAll();
    assertThatThrownBy(() -> simulation.elapse(Duration.ofSeconds(5)))
        .hasMessageContaining("I27 a snapshot holds the state of its index")
        .message()
        .containsPattern(
            "the state of c, restored from the snapshot of \\d+ over what it had applied up to 11,"
                + " differs from that of b at that index")
        .containsPattern("c  \\* restored the snapshot of \\d+ over what it had applied up to 11");
  }

  /** The set of taken seats. A command takes a seat or releases it. */
  private static final class Seats implements StateMachine {
    private final Set<String> taken = new TreeSet<>();

    @Override
    public byte[] apply(long index, byte[] command) {
      String seat = new String(command, StandardCharsets.UTF_8);
      if (!taken.remove(seat)) {
        taken.add(seat);
      }
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(String.join(" ", taken).getBytes(StandardCharsets.UTF_8));
    }

    /** Deliberately faulty: does not clear the existing state. */
    @Override
    public void restore(InputStream in) throws IOException {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      taken.addAll(List.of(text.split(" ", -1)));
    }
  }

  @Test
  void random_faults_reveal_a_restore_that_keeps_old_state_within_three_seeds() {
    RaftTestKit kit =
        RaftTestKit.of(Seats::new)
            .commands(r -> ("seat-" + r.nextInt(100)).getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(
            () -> {
              for (int seed = 1; seed <= 3; seed++) {
                kit.seed(seed).start().faults(Duration.ofSeconds(30));
              }
            })
        .hasMessageContaining("I27 a snapshot holds the state of its index")
        .hasMessageContaining(" over what it had applied up to ");
  }

  @Test
  void an_exception_in_apply_fails_the_run_and_is_reported() {
    assertReports(
        () ->
            new Total() {
              @Override
              public byte[] apply(long index, byte[] command) {
                throw new IllegalArgumentException("no such account");
              }
            },
        1,
        "apply threw at index 2, command \"pay\" (3 B): "
            + "java.lang.IllegalArgumentException: no such account");
  }

  @Test
  void an_exception_in_write_snapshot_during_a_state_comparison_is_reported() {
    assertReports(
        () ->
            new Total() {
              @Override
              public void writeSnapshot(OutputStream out) throws IOException {
                if (total > 3) {
                  throw new IOException("no such account");
                }
                super.writeSnapshot(out);
              }
            },
        2,
        "writeSnapshot threw after index 3, command \"pay\" (3 B): "
            + "java.io.IOException: no such account");
  }

  @Test
  void an_exception_in_restore_is_reported_with_the_snapshot_index() {
    Simulator simulation =
        run(
            () ->
                new Total() {
                  @Override
                  public void restore(InputStream in) {
                    throw new IllegalArgumentException("no such account");
                  }
                },
            500);
    SimulatedMember node = simulation.nodes().get(0);
    node.crash();
    node.start();
    assertThatThrownBy(() -> simulation.elapse(Duration.ofSeconds(1)))
        .isInstanceOf(InvariantViolation.class)
        .message()
        .matches("(?s)restore threw given the snapshot of \\d+: java.*no such account.*");
  }

  @Test
  void an_exception_in_apply_does_not_fail_the_run_if_the_test_has_called_expect_alarm() {
    Cluster cluster =
        RaftTestKit.of(() ->
                new Total() {
                  @Override
                  public byte[] apply(long index, byte[] command) {
                    throw new IllegalArgumentException("no such account");
                  }
                })
            .start();
    String leader = cluster.awaitLeader();
    cluster.members().forEach(cluster::expectAlarm);
    Operation operation = cluster.propose(leader, new byte[1], Duration.ofSeconds(3));
    cluster.await(
        "it has stopped", Duration.ofSeconds(1), () -> cluster.status(leader).stopped() != null);
    assertThat(cluster.role(leader)).isEqualTo(Role.LEADER);
    assertThat(operation.outcome()).isInstanceOf(Outcome.Indeterminate.class);
  }

  @Test
  void the_outcome_of_a_command_is_the_state_machines_result() {
    Simulator simulation = run(Total::new, 0);
    Outcome[] answer = new Outcome[1];
    simulation
        .operations()
        .propose(
            simulation.nodes().get(0), new byte[5], 0, Duration.ofSeconds(3), o -> answer[0] = o);
    simulation.elapse(Duration.ofSeconds(1));
    assertThat(answer[0]).isInstanceOf(Outcome.Committed.class);
    assertThat(ByteBuffer.wrap(((Outcome.Committed) answer[0]).result()).getLong()).isEqualTo(5);
  }
}
