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
 * Does what {@link AutopilotRule} decides, while this member leads, and says so. Remembers from one
 * leadership to the next to whom it has handed over.
 */
public final class Autopilot {
  private final NodeContext node;
  private final Map<NodeId, HandedOver> handedOver = new HashMap<>();
  private @Nullable NodeId gaveAway;

  /** Why this leader cannot do what it should; null if there is nothing to do. */
  private AutopilotRule.@Nullable Leave obstacle;

  /** What it did last, for the status. */
  private String done = "";

  /** How many members vote, and since when by {@link PeerLiveness#ranNanos}. */
  private int voters;

  private long votersSinceNanos;

  /** How often, and when last. */
  private record HandedOver(int times, long atNanos) {}

  public Autopilot(NodeContext node) {
    this.node = node;
  }

  /**
   * This member leads from now on.
   *
   * @param handedOverBy the leader that wanted it so; null if there was none
   */
  public void leads(@Nullable NodeId handedOverBy) {
    gaveAway = handedOverBy;
    voters = 0;
    long kept = AutopilotRule.longestWait(node.settings().autopilot()).toNanos();
    long now = node.monotonicNanos();
    handedOver.values().removeIf(before -> now - before.atNanos() >= kept);
  }

  /** This member leads no more: others see who is gone. */
  public void leave() {
    obstacle = null;
  }

  public void restarted(NodeId member) {
    if (member.equals(gaveAway)) {
      gaveAway = null;
    }
  }

  /**
   * Called with each heartbeat of a leader that hears its majority.
   *
   * @param change takes a step towards these members; false if it cannot now
   * @param handOver false if this member cannot lead now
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
      did(decision);
    } else if (decision instanceof HandOver next && handOver.test(next.to())) {
      handedOver.put(
          next.to(), new HandedOver(timesHandedOver(next.to()) + 1, node.monotonicNanos()));
      did(decision);
    } else if (decision instanceof AutopilotRule.Leave leave && !leave.equals(obstacle)) {
      obstacle = leave;
      node.observer().autopilot(leave);
    }
  }

  /** A member that is gone comes first, then the number of voters, then the preferred leader. */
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
        member.equals(gaveAway));
  }

  private int timesHandedOver(NodeId member) {
    HandedOver before = handedOver.get(member);
    return before == null ? 0 : before.times();
  }

  private void did(Decision decision) {
    obstacle = null;
    done = decision.reason();
    node.observer().autopilot(decision);
  }

  /** Why it does not do what it should, or what it did last; empty if there was nothing. */
  public String decision() {
    return obstacle == null ? done : obstacle.reason();
  }
}
