package io.pekkoraft.testkit;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.Grants;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.Pong;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.coordination.TableProposal;
import io.pekkoraft.coordination.TableProposal.Fate;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulatedProcess;
import io.pekkoraft.testkit.workload.HashedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link Grants}, the leader's side of the coordination protocol, on a
 * simulated member. An instance lasts until the member's process ends.
 */
final class SimulatedCoordinator {
  private static final Duration PROPOSE_TIMEOUT = Duration.ofSeconds(2);

  private final CoordinationSimulation world;
  private final SimulatedMember node;
  private final SimulatedProcess process;
  private final MemberMachine machine;
  private final Grants grants;
  private final RandomGenerator random;
  private final Map<SessionId, Pong> answered = new HashMap<>();
  private @Nullable Leadership seen;
  private @Nullable Leadership told;

  SimulatedCoordinator(CoordinationSimulation world, SimulatedMember node) {
    this.world = world;
    this.node = node;
    this.process = node.running();
    this.random = world.simulation().splitRandom();
    this.machine = new MemberMachine(world.simulation(), node);
    CoordinationTable table = ((HashedState) process.state()).table();
    this.grants = new Grants(world.grantsSettings(node), table::view, node.localNanos());
  }

  boolean isOf(SimulatedProcess other) {
    return process == other;
  }

  void tick() {
    look();
    propose(grants.tick(node.localNanos()));
    machine.later(machine.virtualDuration(world.grantsSettings().pingIntervalNanos()), this::tick);
  }

  private void look() {
    Leadership now = process.leadership();
    if (now != seen) {
      seen = now;
      told = now == null ? null : world.faults().leadership(now);
      if (told == null) {
        grants.following();
      } else {
        grants.leading(told, 0, node.localNanos());
      }
    }
    if (now != null && told != null) {
      world.faults().look(now, told);
    }
  }

  void onPing(Ping ping, SessionMachine from) {
    look();
    Grants.Answer answer = grants.onPing(ping, node.localNanos());
    propose(answer.proposals());
    Pong pong = world.faults().answer(ping, answer.pong(), answered.get(ping.session()));
    if (pong != null) {
      answered.put(ping.session(), pong);
      world.carry(machine, from, () -> world.onPong(from, pong, node));
    }
  }

  private void propose(List<TableProposal> proposals) {
    for (TableProposal proposal : proposals) {
      machine.later(untilHandled() + world.takeProposalDelayNanos(), () -> propose(proposal));
    }
  }

  /** Returns how long a proposal waits in the member's queue. A busy member takes longer. */
  private long untilHandled() {
    boolean busy = world.isRestless() && random.nextInt(5) == 0;
    return random.nextLong(busy ? 1_000_000_000 : 1_000_000);
  }

  private void propose(TableProposal proposal) {
    world
        .simulation()
        .operations()
        .propose(
            node,
            proposal.command().proposedAt(world.simulation().nowNanos() / 1000).toBytes(),
            world.faults().onlyInTerm(proposal.term()),
            PROPOSE_TIMEOUT,
            outcome -> machine.later(0, () -> settled(proposal, outcome)));
  }

  private void settled(TableProposal proposal, Outcome outcome) {
    Fate fate =
        outcome instanceof Outcome.Committed
            ? Fate.APPLIED
            : outcome instanceof Outcome.Indeterminate ? Fate.UNKNOWN : Fate.NOT_DONE;
    grants.settled(proposal, fate);
  }
}
