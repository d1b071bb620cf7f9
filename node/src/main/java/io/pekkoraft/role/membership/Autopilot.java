package io.pekkoraft.role.membership;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.AutopilotRule;
import io.pekkoraft.rules.AutopilotRule.Change;
import io.pekkoraft.rules.AutopilotRule.Decision;
import io.pekkoraft.rules.AutopilotRule.HandOver;
import io.pekkoraft.rules.AutopilotRule.Seen;
import io.pekkoraft.rules.AutopilotSettings;
import io.pekkoraft.rules.VoterCountRule;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members and transfers the leadership automatically, as {@link AutopilotRule} decides,
 * and reports each action. It acts only while this member is the leader, but keeps its record of
 * past leadership transfers across terms.
 */
public final class Autopilot {
  private final NodeContext node;
  private final Map<NodeId, HandedOver> handedOver = new HashMap<>();
  private @Nullable NodeId previousLeader;

  /** The reason why a needed change is blocked, or null. */
  private AutopilotRule.@Nullable Leave obstacle;

  /** Describes the last action, for the status. */
  private String lastAction = "";

  private int voters;

  /**
   * When the number of voters last changed. The clock is {@link PeerLiveness#ranNanos}, which
   * leaves out the pauses of the leader's process.
   */
  private long votersSinceNanos;

  /** The number of leadership transfers to one member, and the time of the latest transfer. */
  private record HandedOver(int times, long atNanos) {}

  public Autopilot(NodeContext node) {
    this.node = node;
  }

  /**
   * Called when this member becomes the leader.
   *
   * @param handedOverBy the leader that transferred the leadership, or null after an ordinary
   *     election
   */
  public void leads(@Nullable NodeId handedOverBy) {
    previousLeader = handedOverBy;
    voters = 0;
    long kept = AutopilotRule.longestWait(node.settings().autopilot()).toNanos();
    long now = node.monotonicNanos();
    handedOver.values().removeIf(before -> now - before.atNanos() >= kept);
  }

  /** Called when this member stops leading. The next leader makes its own assessment. */
  public void leave() {
    obstacle = null;
  }

  public void restarted(NodeId member) {
    if (member.equals(previousLeader)) {
      previousLeader = null;
    }
  }

  /**
   * Called at each heartbeat, while the leader has contact with a majority.
   *
   * @param change starts a change to the given configuration, or returns false if it cannot now
   * @param handOver starts a transfer to the given member, or returns false if it cannot now
   */
  public void beat(
      PeerLiveness liveness, Predicate<Configuration> change, Predicate<NodeId> handOver) {
    AutopilotSettings settings = node.settings().autopilot();
    if (settings.equals(AutopilotSettings.OFF)) {
      return;
    }
    Decision decision = decide(settings, liveness);
    if (decision == null) {
      obstacle = null;
    } else if (decision instanceof Change wanted && change.test(wanted.wanted())) {
      reportAction(decision);
    } else if (decision instanceof HandOver next && handOver.test(next.to())) {
      handedOver.put(
          next.to(), new HandedOver(timesHandedOver(next.to()) + 1, node.monotonicNanos()));
      reportAction(decision);
    } else if (decision instanceof AutopilotRule.Leave leave && !leave.equals(obstacle)) {
      obstacle = leave;
      node.observer().autopilot(leave);
    }
  }

  /**
   * Deals first with lost members, then with the number of voters, and then with the preferred
   * leader.
   */
  private @Nullable Decision decide(AutopilotSettings settings, PeerLiveness liveness) {
    Configuration members = node.state().configuration();
    if (members.voterCount() != voters) {
      voters = members.voterCount();
      votersSinceNanos = liveness.ranNanos();
    }
    Function<NodeId, Seen> seen = id -> seen(liveness, id);
    Decision decision = AutopilotRule.decide(settings, node.self(), members, seen);
    if (decision instanceof Change) {
      return decision;
    }
    Decision count =
        VoterCountRule.decide(
            settings, node.self(), members, seen, liveness.ranNanos() - votersSinceNanos);
    return count instanceof Change || decision == null ? count : decision;
  }

  private Seen seen(PeerLiveness liveness, NodeId member) {
    return new Seen(
        liveness.silentNanos(member),
        liveness.steadyNanos(member),
        timesHandedOver(member),
        member.equals(previousLeader));
  }

  private int timesHandedOver(NodeId member) {
    HandedOver before = handedOver.get(member);
    return before == null ? 0 : before.times();
  }

  private void reportAction(Decision decision) {
    obstacle = null;
    lastAction = decision.reason();
    node.observer().autopilot(decision);
  }

  /**
   * Describes why a needed change is blocked. If none is blocked, describes the last action, or
   * returns an empty string if there was none.
   */
  public String decision() {
    return obstacle == null ? lastAction : obstacle.reason();
  }
}
