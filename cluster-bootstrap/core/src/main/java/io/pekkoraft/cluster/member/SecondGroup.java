package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.recovery.RecoveredGroup;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves a conflict between two groups with the same name. If a node's settings list no other
 * member, the node cannot tell a lost disk from a first start. It may then form a group alone by
 * mistake, although it is already a member of another group with that name. Thread-safe.
 *
 * <p>Waiting before forming a group would not prevent the conflict, because a network partition can
 * outlast any wait.
 */
final class SecondGroup {
  private static final Logger LOG = LoggerFactory.getLogger(SecondGroup.class);

  /**
   * The warning about another group ends when that group has been silent for this many rounds of
   * requests.
   */
  private static final int SILENT_ROUNDS = 10;

  /**
   * The members of another group that have contacted this node, and whether they are a majority.
   */
  private record Heard(Set<NodeId> tellers, CompletableFuture<Boolean> majority) {}

  private final Map<GroupIdentity, Heard> others = new ConcurrentHashMap<>();
  private final LongSupplier clock;
  private final long warnsForNanos;
  private @Nullable String warning;
  private long heardNanos;

  SecondGroup(LongSupplier monotonicNanos, Duration askAgainAfter) {
    this.clock = monotonicNanos;
    this.warnsForNanos = askAgainAfter.toNanos() * SILENT_ROUNDS;
  }

  /**
   * Whether this node's own group is the one that was formed by mistake. That is the case if no
   * other node has joined it. It is also the case if this process formed it, because the other
   * group is then older. A recovered or restored group never counts as a mistake.
   *
   * @param own the status of the local member, which has read its log
   */
  static boolean isOwn(RaftStatus own, boolean formedByThisProcess) {
    boolean isAlone = own.configuration().members().size() == 1;
    return formedByThisProcess || (isAlone && own.term() < RecoveredGroup.TERMS);
  }

  /**
   * Records that a member of the other group has contacted this node. {@code members} is that
   * group's configuration.
   */
  void count(NodeId teller, GroupIdentity other, Configuration members) {
    Heard heard = heardOf(other);
    heard.tellers().add(teller);
    if (members.isMajority(heard.tellers()::contains)) {
      heard.majority().complete(true);
    }
  }

  /**
   * Runs {@code giveWay}, which gives up this node's data, as soon as that is safe. It is safe at
   * once if this node's group never had a leader, and otherwise when a majority of the other group
   * has contacted this node. A minority is not enough, because it may be left over from an
   * abandoned group, which could never readmit this node.
   */
  void whenSafe(RaftStatus own, GroupIdentity other, Runnable giveWay) {
    if (own.term() == 0) {
      giveWay.run();
    } else {
      var unused = heardOf(other).majority().thenRun(giveWay);
    }
  }

  private Heard heardOf(GroupIdentity other) {
    return others.computeIfAbsent(
        other, first -> new Heard(ConcurrentHashMap.newKeySet(), new CompletableFuture<>()));
  }

  static String whyItWaits(RaftStatus own, NodeId teller, GroupIdentity other) {
    return ("this member has stopped serving %s, because '%s' says that it belongs to another group"
            + " of this name, %s. This member returns to that group once a majority of that"
            + " group has contacted it. If that group was abandoned, stop its members and rename"
            + " their data directories, then start this process again")
        .formatted(own.group(), teller, other);
  }

  static String whyItEnds(RaftStatus own, NodeId teller, GroupIdentity other) {
    return ("NEEDS_READMISSION: '%s' is a member of the older group %s (according to '%s'), and has"
            + " lost its data directory. Because pekko-raft.node.members lists only this node,"
            + " it formed a second group, %s. The second group stops now, and its data is not"
            + " carried over.")
        .formatted(own.node(), other, teller, own.group());
  }

  /**
   * Warns about the other group. Called if this node stays in its own group. An operator then has
   * to stop one of the two groups.
   */
  synchronized void heard(NodeId teller, GroupIdentity other) {
    boolean isNews = presentWarning() == null;
    heardNanos = clock.getAsLong();
    warning =
        ("'%s' is a member of another group of this name, %s, which has this node as a member too."
             + " Stop the members of the group that is not wanted, rename their data directories,"
             + " and let them join with empty ones")
            .formatted(teller, other);
    if (isNews) {
      LOG.error("{}", warning);
    }
  }

  /**
   * Returns the warning for the status, or an empty string if the other group has fallen silent.
   */
  synchronized String warning() {
    return Objects.requireNonNullElse(presentWarning(), "");
  }

  private @Nullable String presentWarning() {
    return clock.getAsLong() - heardNanos < warnsForNanos ? warning : null;
  }
}
