package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.List;

/** The methods of {@link Cluster} that add and remove members. */
@StableApi
abstract class ClusterMembers extends ClusterDisks {
  static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** The time limit for new members to catch up. */
  private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(10);

  ClusterMembers(Simulator simulation) {
    super(simulation);
  }

  /**
   * Starts a new process with an empty disk. It is not a member until {@link #changeMembers} adds
   * it.
   *
   * @return the name of the new process
   */
  public String join() {
    SimulatedMember node = simulation.join();
    node.start();
    return node.id().value();
  }

  /** Like {@link #join}, but starts the new process as a witness. */
  public String joinAsWitness() {
    SimulatedMember node = simulation.join(true);
    node.start();
    return node.id().value();
  }

  /**
   * Requests a membership change through a member, and returns at once. The change is carried out
   * only if the group still has the members that {@link #configuration} returns at the time of this
   * call.
   *
   * @param voters the members that should vote after the change
   * @return the operation, which gets its outcome while virtual time passes
   */
  public MembersOperation changeMembers(String through, String... voters) {
    return changeMembers(through, List.of(voters), List.of());
  }

  /**
   * Requests a change of both the voters and the learners. A learner receives the log but does not
   * vote.
   *
   * @throws IllegalArgumentException if these members are not a valid configuration
   */
  public MembersOperation changeMembers(
      String through, List<String> voters, List<String> learners) {
    step("change the voters to " + voters + " and the learners to " + learners);
    return simulation
        .operations()
        .changeMembers(
            member(through),
            simulation.configuration(),
            new Configuration(members(voters), members(learners)),
            CATCH_UP_LIMIT,
            CATCH_UP_LIMIT.plus(TIMEOUT));
  }

  private List<Member> members(List<String> names) {
    return names.stream().map(name -> member(name).member()).toList();
  }

  /** Waits until the requested membership change is committed. */
  public void awaitChanged(MembersOperation change) {
    await(
        "the members change: " + change,
        CATCH_UP_LIMIT,
        () -> change.outcome() instanceof MembershipOutcome.Changed);
  }

  /** Returns the members that the group has agreed on. */
  public Configuration configuration() {
    return simulation.configuration();
  }
}
