package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The methods of {@link Cluster} that show its members, and say which alarms and errors a test
 * expects.
 */
@StableApi
abstract class ClusterInspection extends MessagesInHand {
  ClusterInspection(Simulator simulation) {
    super(simulation);
  }

  /** Returns the names of all members, whether they are running or not. */
  public List<String> members() {
    return others();
  }

  /** Returns the names of all members except the given ones. */
  public List<String> others(String... names) {
    List<String> others = new ArrayList<>();
    for (SimulatedMember node : simulation.nodes()) {
      if (!List.of(names).contains(node.id().value())) {
        others.add(node.id().value());
      }
    }
    return others;
  }

  /** Returns a human-readable report of the members and of the last events of the run. */
  public String report(String headline) {
    return simulation.fullReport(headline, "");
  }

  /** Returns the name of the leader of the highest term, or null if there is none. */
  public @Nullable String leader() {
    for (String name : members()) {
      if (member(name).isLeader() && term(name) == highestTerm()) {
        return name;
      }
    }
    return null;
  }

  public boolean isRunning(String name) {
    return member(name).isRunning();
  }

  /** Returns the status of a running member, as it would report it in production. */
  public RaftStatus status(String name) {
    return member(name).status();
  }

  /** Returns the index of the last entry that the member has applied, or 0 before the first. */
  public long appliedIndex(String name) {
    return simulation.invariants().appliedIndex(member(name));
  }

  /**
   * From now on, an error of the application does not fail the test if the exception or one of its
   * causes has this type.
   *
   * @return a view of these exceptions. It has one for each member on which a handler has thrown
   */
  public <E extends Throwable> List<E> expectError(Class<E> type) {
    return simulation.oversights().expect(type);
  }

  /** Makes the last checks of a test that has passed so far. */
  @InternalApi
  public void finish() {
    simulation.oversights().finish(simulation.commands()::finish);
  }

  /**
   * From now on, the test does not fail if this member fails or raises one of its {@link #alarms}.
   */
  public void expectAlarm(String name) {
    simulation.invariants().expectFailure(member(name));
  }

  /**
   * Returns the alarms that the member has raised. An alarm reports a problem that needs an
   * operator.
   */
  public List<String> alarms(String name) {
    return simulation.invariants().alarms(member(name));
  }

  public RaftStatus.Role role(String name) {
    return member(name).kind();
  }

  public long term(String name) {
    return member(name).state().term();
  }

  /** Returns the highest term of any running member, or 0 if none is running. */
  public long highestTerm() {
    return simulation.nodes().stream()
        .filter(SimulatedMember::isRunning)
        .mapToLong(node -> node.state().term())
        .max()
        .orElse(0);
  }
}
