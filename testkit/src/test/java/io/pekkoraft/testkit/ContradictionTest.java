package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.RaftStatus.Condition;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.ChangedBuild;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member is <em>contradicted</em> when its state differs from the state on which a majority of
 * the voters agrees. Tests that only such a member is reported as not ready, and that no other
 * member copies its state.
 */
@Tag("slow")
class ContradictionTest {
  private Cluster cluster =
      RaftTestKit.of(Machine::new).comparedBy(Machine.class, any -> 0).start();
  private final String a = cluster.members().get(0);
  private final String b = cluster.members().get(1);
  private final String c = cluster.members().get(2);

  private static class Machine implements StateMachine {
    int state;

    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public long hashOfState() {
      return state;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(state);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      state = in.read();
    }
  }

  /** Commits its state to a store, which outlives the process. */
  private static final class StoringMachine extends Machine implements DurableState {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Commit(int state, byte @Nullable [] place) {}

    private final AtomicReference<Commit> store;

    StoringMachine(AtomicReference<Commit> store) {
      this.store = store;
    }

    @Override
    public void commit(byte[] place) {
      store.set(new Commit(state, place));
    }

    @Override
    public byte @Nullable [] rollback() {
      Commit last = Objects.requireNonNull(store.get());
      state = last.state();
      return last.place();
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("raft.swarm.seeds", 6));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void under_random_faults_a_wrong_state_is_neither_served_nor_copied(long seed) {
    Map<String, AtomicReference<StoringMachine.Commit>> stores = new HashMap<>();
    RaftTestKit kit =
        seed % 2 == 0
            ? RaftTestKit.of(Machine::new)
            : RaftTestKit.onDisk(disk ->
                new StoringMachine(
                    stores.computeIfAbsent(
                        disk, any -> new AtomicReference<>(new StoringMachine.Commit(0, null)))));
    cluster =
        kit.comparedBy(Machine.class, any -> 0).commands(any -> new byte[20]).seed(seed).start();
    lead(seed % 3 == 0 ? c : a);
    compareStates(0, 0, 1);
    assertThat(notReady()).containsExactly(c);

    cluster.every(Duration.ofMillis(20), this::assertThatWrongStateIsOut);
    cluster.faults(Duration.ofSeconds(40));
    cluster.calm();
    cluster.elapse(Duration.ofSeconds(20));

    assertThat(cluster.status(c).has(Condition.CONTRADICTED))
        .as("only a wrong state keeps it out: %s", cluster.status(c))
        .isEqualTo(machine(c).state != 0);
  }

  private void assertThatWrongStateIsOut() {
    for (String member : cluster.members()) {
      if (cluster.isRunning(member) && machine(member).state != 0) {
        assertThat(member).isEqualTo(c);
        assertThat(cluster.status(c).conditions()).contains(Condition.CONTRADICTED);
      }
    }
  }

  @Test
  void a_member_with_the_correct_state_is_not_contradicted_when_the_repaired_leader_returns() {
    lead(a);
    compareStates(1, 0, 0);
    assertThat(notReady()).containsExactly(a);
    cluster.crash(a);
    writeBlock(); // so that it needs a snapshot, which replaces its state
    restart(a);
    restart(b);

    lead(a);
    compareStates(0, 0, 0);
    compareStates(0, 0, 0);

    assertThat(notReady()).isEmpty();
  }

  @Test
  void members_stay_out_after_their_states_have_come_to_agree_again() {
    lead(a);
    compareStates(0, 1, 2);
    compareStates(0, 0, 0);

    assertThat(notReady()).containsExactly(b, c);
  }

  @Test
  void a_contradicted_member_stays_out_when_the_others_come_to_differ_too() {
    lead(a);
    compareStates(0, 1, 0);
    assertThat(notReady()).containsExactly(b);

    compareStates(0, 1, 1);

    assertThat(notReady()).containsExactly(b, c);
    assertThat(cluster.awaitLeader()).isEqualTo(a);
  }

  @Test
  void a_lagging_member_does_not_fetch_the_state_of_a_contradicted_one() {
    lead(a);
    compareStates(0, 1, 0);
    cluster.isolate(c);
    writeBlock();

    cluster.heal();
    cluster.awaitConverged();

    assertThat(machine(c).state).isZero();
  }

  /** The contradicted member wins the election because the newcomer lacks the last entries. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_contradicted_leader_turns_to_a_newcomer_if_its_majority_cannot_take_over(
      boolean oldOneLags) {
    lead(a);
    compareStates(0, 0, 1);
    String d = cluster.join();
    cluster.awaitChanged(cluster.changeMembers(a, a, c, d));
    cluster.crash(b);
    if (oldOneLags) {
      cluster.transfer(a, d);
      cluster.elapse(Duration.ofSeconds(2));
      cluster.crash(a);
      writeBlock();
      cluster.crash(d);
      cluster.start(a);
      cluster.awaitRole(c, RaftStatus.Role.LEADER, 20_000);
      cluster.start(d);
    } else {
      cluster.isolate(d);
      cluster.call(a, new byte[1]);
      cluster.crash(a);
      cluster.heal();
    }
    cluster.elapse(Duration.ofSeconds(20));

    assertThat(cluster.leader()).isIn(a, d);
    cluster.call(d, new byte[1]);
    assertThat(cluster.status(c).conditions()).contains(Condition.CONTRADICTED);
  }

  @Test
  void learners_are_held_to_the_results_of_a_single_voter() {
    lead(a);
    cluster.awaitChanged(cluster.changeMembers(a, List.of(a), List.of(b, c)));

    compareStates(0, 1, 2);

    assertThat(cluster.status(b).reason())
        .contains("other results than that of " + a + ". ")
        .endsWith(ChangedBuild.RESULTS_DIFFER);
    assertThat(notReady()).containsExactly(b, c);
  }

  private void lead(String member) {
    cluster.call(cluster.awaitLeader(), new byte[1]);
    cluster.elapse(Duration.ofSeconds(1));
    cluster.transfer(cluster.awaitLeader(), member);
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(cluster.leader()).isEqualTo(member);
  }

  private void restart(String member) {
    cluster.restart(member);
    cluster.elapse(Duration.ofSeconds(5));
  }

  private void compareStates(int ofA, int ofB, int ofC) {
    machine(a).state = ofA;
    machine(b).state = ofB;
    machine(c).state = ofC;
    writeBlock();
    cluster.elapse(Duration.ofSeconds(5));
  }

  /** Writes up to the next entry at which the members hash their states. */
  private void writeBlock() {
    String leader = cluster.awaitLeader();
    do {
      cluster.call(leader, new byte[20]);
    } while (cluster.appliedIndex(leader) % 1024 != 0);
  }

  private Machine machine(String member) {
    return cluster.stateMachine(member, Machine.class);
  }

  private List<String> notReady() {
    return cluster.members().stream()
        .filter(member -> !RaftHealth.of(cluster.status(member)).ready())
        .toList();
  }
}
