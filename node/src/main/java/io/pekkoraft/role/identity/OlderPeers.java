package io.pekkoraft.role.identity;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.rules.IdentityRule.Verdict;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tells the operator about the peers whose messages are dropped because {@linkplain
 * Verdict#OLDER_RELEASE their release is too old}. To the rest of the member, such a peer looks
 * like one that is down.
 */
public final class OlderPeers {

  /** A peer that has been silent for this long is no longer reported, because it has stopped. */
  private static final int SILENT_ELECTION_TIMEOUTS = 10;

  private final NodeContext node;
  private final Map<NodeId, Long> heardNanos = new TreeMap<>();

  OlderPeers(NodeContext node) {
    this.node = node;
  }

  /** Notes the verdict on a message, and raises an alarm when a peer is first refused. */
  void heard(NodeId peer, Verdict verdict) {
    if (verdict == Verdict.OLDER_RELEASE) {
      forgetSilent();
      if (heardNanos.put(peer, node.monotonicNanos()) == null) {
        node.observer().alarm(describe(List.of(peer)));
      }
    } else if (verdict == Verdict.ACCEPT) {
      heardNanos.remove(peer);
    }
  }

  /** Names the refused peers and the remedy, or returns an empty string if there are none. */
  public String reason() {
    forgetSilent();
    return heardNanos.isEmpty() ? "" : describe(heardNanos.keySet());
  }

  private void forgetSilent() {
    long now = node.monotonicNanos();
    long limitNanos = SILENT_ELECTION_TIMEOUTS * node.settings().electionTimeoutNanos();
    heardNanos.values().removeIf(heard -> now - heard >= limitNanos);
  }

  private static String describe(Collection<NodeId> peers) {
    return "this member ignores "
        + peers.stream().map(NodeId::value).collect(Collectors.joining(", "))
        + ", whose pekko-raft is older than 0.6.0. Upgrade all members to 0.6.0 first, or stop all"
        + " members and start them with this release";
  }
}
