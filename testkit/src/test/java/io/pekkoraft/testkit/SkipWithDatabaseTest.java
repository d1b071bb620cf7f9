package io.pekkoraft.testkit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.SkipOperation;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A database cannot go back behind its last commit, of which the log may know nothing. */
class SkipWithDatabaseTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Simulator simulation = CheckedSimulator.of(3, Cluster.SETTINGS, 0, 1, "this test");
  private final Cluster cluster = new Cluster(simulation);
  private String leader;

  SkipWithDatabaseTest() {
    simulation.workload().keepOnDisk();
    simulation.nodes().forEach(SimulatedMember::start);
    leader = cluster.awaitLeader();
    cluster.awaitConverged();
  }

  /** The index of a new command, when all know that it is committed. */
  private long command() {
    cluster.propose(leader);
    cluster.elapse(500);
    return cluster.status(leader).commitIndex();
  }

  private void askForSnapshot(String member) {
    cluster
        .member(member)
        .deliver(new NodeCommand.TakeSnapshot(false, null, 0, taken -> {}, why -> {}));
  }

  private void crashAfterCommit(String member) {
    askForSnapshot(member);
    cluster.await("it commits", TIMEOUT, () -> cluster.member(member).database().newest() != null);
    cluster.restart(member);
  }

  private void lead(String member) {
    cluster.elapse(3000);
    cluster.transfer(cluster.awaitLeader(), member);
    cluster.elapse(500);
    leader = cluster.awaitLeader();
    assertThat(leader).isEqualTo(member);
  }

  private SkipOperation skip(long index) {
    SimulatedMember node = cluster.member(leader);
    return simulation
        .operations()
        .skip(node, new SkippedEntry(index, node.state().log().hashAt(index)), TIMEOUT);
  }

  private Outcome answer(SkipOperation skip) {
    cluster.await("an answer", TIMEOUT.multipliedBy(2), () -> skip.outcome() != null);
    return requireNonNull(skip.outcome());
  }

  private void assertRefused(long index, String why) {
    assertThat(answer(skip(index))).isInstanceOf(Outcome.Rejected.class).asString().contains(why);
  }

  private void assertAllGoOn() {
    cluster.members().forEach(cluster::releaseStateMachine);
    cluster.commit(leader);
    cluster.awaitConverged();
  }

  @Test
  void what_the_databases_committed_just_before_a_crash_is_not_skipped() {
    long index = command();
    cluster.members().forEach(this::crashAfterCommit);
    lead("a");
    assertThat(cluster.members()).allMatch(member -> cluster.status(member).snapshotIndex() == 0);
    assertRefused(index, "store");
    assertThat(answer(skip(command()))).isInstanceOf(Outcome.Committed.class);
    assertAllGoOn();
  }

  @Test
  void followers_whose_databases_hold_a_command_make_no_majority_for_skipping_it() {
    lead("b");
    long index = command();
    cluster.others(leader).forEach(this::crashAfterCommit);
    lead("b");
    assertRefused(index, "only b could");
  }

  @Test
  void nothing_is_skipped_before_the_database_of_the_leader_has_said_what_it_holds() {
    long index = command();
    crashAfterCommit("a");
    cluster.holdStateMachine("a");
    lead("a");
    assertRefused(index, "hand the leadership to b or c");
  }

  @Test
  void what_the_databases_are_about_to_commit_is_not_skipped() {
    cluster.members().forEach(cluster::holdStateMachine);
    long index = command();
    cluster.members().forEach(this::askForSnapshot);
    assertRefused(index, "store");
    assertAllGoOn();
  }

  /** The state machines were handed the command, and have not told of it yet. */
  @Test
  void what_is_about_to_be_skipped_is_not_committed_to_a_database() {
    cluster.members().forEach(cluster::holdStateMachine);
    SkipOperation skip = skip(command());
    cluster.elapse(100);
    cluster.members().forEach(this::askForSnapshot);
    assertAllGoOn();
    assertThat(answer(skip)).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_commit_that_an_exception_has_prevented_is_no_obstacle() {
    cluster.members().forEach(cluster::holdStateMachine);
    simulation.poison().add(cluster.propose(leader).id(), null);
    long index = command() - 1;
    cluster.members().forEach(this::askForSnapshot);
    cluster.members().forEach(cluster::releaseStateMachine);
    cluster.elapse(500);
    assertThat(answer(skip(index))).isInstanceOf(Outcome.Committed.class);
    assertAllGoOn();
  }
}
