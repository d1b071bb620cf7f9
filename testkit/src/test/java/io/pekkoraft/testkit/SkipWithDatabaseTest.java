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

/**
 * An operator can <em>skip</em> a command, so that no member applies it. That is no longer possible
 * once the state machines have committed the command to their databases. This holds even if a
 * member has crashed before it could record its database commit as a snapshot.
 */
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

  /**
   * Proposes a command, waits until it is committed in every member's Raft log, and returns its
   * index.
   */
  private long command() {
    cluster.propose(leader);
    cluster.elapse(500);
    return cluster.status(leader).commitIndex();
  }

  private void askForSnapshot(String member) {
    cluster
        .member(member)
        .deliver(
            new NodeCommand.TakeSnapshot(
                false, null, 0, 0, false, 0, begun -> {}, taken -> {}, why -> {}));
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
  void a_skip_is_refused_if_the_databases_committed_the_command_before_a_crash() {
    long index = command();
    cluster.members().forEach(this::crashAfterCommit);
    lead("a");
    assertThat(cluster.members()).allMatch(member -> cluster.status(member).snapshotIndex() == 0);
    assertRefused(index, "store");
    assertThat(answer(skip(command()))).isInstanceOf(Outcome.Committed.class);
    assertAllGoOn();
  }

  @Test
  void a_skip_is_refused_if_the_databases_of_both_followers_include_the_command() {
    lead("b");
    long index = command();
    cluster.others(leader).forEach(this::crashAfterCommit);
    lead("b");
    assertRefused(index, "only b is known to be able to roll back");
  }

  @Test
  void a_skip_is_refused_until_the_leaders_database_has_reported_its_index() {
    long index = command();
    crashAfterCommit("a");
    cluster.holdStateMachine("a");
    lead("a");
    assertRefused(index, "hand the leadership to b or c");
  }

  @Test
  void a_skip_is_refused_if_the_databases_are_about_to_commit_the_command() {
    cluster.members().forEach(cluster::holdStateMachine);
    long index = command();
    cluster.members().forEach(this::askForSnapshot);
    assertRefused(index, "store");
    assertAllGoOn();
  }

  /** The state machines have received the command, but have not yet reported it as applied. */
  @Test
  void a_command_with_a_pending_skip_is_not_committed_to_a_database() {
    cluster.members().forEach(cluster::holdStateMachine);
    SkipOperation skip = skip(command());
    cluster.elapse(100);
    cluster.members().forEach(this::askForSnapshot);
    assertAllGoOn();
    assertThat(answer(skip)).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_skip_succeeds_if_an_exception_has_prevented_the_database_commit() {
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
