package io.pekkoraft.role.membership;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import io.pekkoraft.role.leadership.QuorumWatch;
import io.pekkoraft.role.replication.Progress;
import io.pekkoraft.role.replication.Replication;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long each follower has been silent, or else how long it has been responsive and up to
 * date. It counts only the leader's running time, which is the time since the election without the
 * pauses of the leader's process (see {@link QuorumWatch}). So a member does not appear lost merely
 * because the leader was isolated, was paused, or is new.
 */
public final class PeerLiveness {

  /**
   * The record for one follower. Times are in the leader's running time ({@link
   * QuorumWatch#ranNanos}) unless noted.
   */
  private static final class Seen {
    /**
     * Compared by identity to detect that a member has rejoined under the same id, because it then
     * gets a new {@link Progress}.
     */
    final Progress progress;

    long answeredNanos;
    @Nullable Long steadyNanos;

    /**
     * The time since which the follower has kept up with both storing and applying entries. It is a
     * reading of the monotonic clock, so the time in which an idle group sleeps counts too.
     */
    @Nullable Long fitSinceNanos;

    Seen(Progress progress, long nowNanos) {
      this.progress = progress;
      this.answeredNanos = nowNanos;
    }
  }

  private final NodeContext node;
  private final PeerCheck peers;
  private final Replication replication;
  private final QuorumWatch quorum;
  private final Map<NodeId, Seen> seen = new HashMap<>();

  /**
   * The commit index at the start of the current round. The followers' progress is checked in
   * rounds, each of which lasts one election timeout.
   */
  private long roundCommitIndex;

  /** The commit index at the start of the previous round. */
  private long dueAppliedIndex;

  /** A follower lags if it has not reached this index by the end of the round (thesis 4.2.1). */
  private long roundIndex;

  private long roundNanos;
  private @Nullable Long asleepSinceNanos;

  public PeerLiveness(
      NodeContext node, PeerCheck peers, Replication replication, QuorumWatch quorum) {
    this.node = node;
    this.peers = peers;
    this.replication = replication;
    this.quorum = quorum;
    this.roundIndex = node.state().log().lastIndex();
  }

  /** Called with each heartbeat. */
  public void beat() {
    long now = quorum.ranNanos();
    boolean roundOver = now - roundNanos >= node.settings().electionTimeoutNanos();
    seen.values().removeIf(known -> !isPresent(known));
    for (Progress progress : replication.followers()) {
      Seen member = seen.computeIfAbsent(progress.follower, id -> new Seen(progress, now));
      boolean answers = answers(progress.follower);
      if (answers) {
        member.answeredNanos = now;
      }
      if (!answers || (roundOver && progress.matchIndex() < roundIndex)) {
        member.steadyNanos = null;
      } else if (roundOver && member.steadyNanos == null) {
        member.steadyNanos = now;
      }
      if (!keepsUp(progress)) {
        member.fitSinceNanos = null;
      } else if (member.fitSinceNanos == null) {
        member.fitSinceNanos = node.monotonicNanos();
      }
    }
    if (roundOver) {
      roundIndex = node.state().log().lastIndex();
      roundNanos = now;
      dueAppliedIndex = roundCommitIndex;
      roundCommitIndex = node.state().commitIndex();
    }
  }

  /**
   * Records that the idle group falls asleep and stops its heartbeats. Unreachable members count as
   * silent during the sleep, because the leader would be woken if they returned.
   */
  public void fallAsleep() {
    asleepSinceNanos = node.monotonicNanos();
  }

  /** Adds the time asleep to the time for which each unreachable member has been silent. */
  public void wake() {
    for (Seen member : seen.values()) {
      if (!answers(member.progress.follower)) {
        member.answeredNanos -= sleptNanos();
      }
    }
    asleepSinceNanos = null;
  }

  private long sleptNanos() {
    return asleepSinceNanos == null ? 0 : node.monotonicNanos() - asleepSinceNanos;
  }

  private boolean isPresent(Seen known) {
    return replication.progress(known.progress.follower) == known.progress;
  }

  /** A restarted member has to prove again that it is stable. */
  public void restarted(NodeId member) {
    Seen known = seen.get(member);
    if (known != null) {
      known.steadyNanos = null;
      known.fitSinceNanos = null;
    }
  }

  private boolean keepsUp(Progress progress) {
    return answers(progress.follower)
        && progress.matchIndex() >= dueAppliedIndex
        && progress.appliedIndex() >= dueAppliedIndex;
  }

  /**
   * Returns how long each follower has been fit, and omits the followers that are not fit. A
   * follower is fit if it replies, and has stored and applied each committed entry within about an
   * election timeout.
   */
  public Map<NodeId, Long> fitNanos() {
    Map<NodeId, Long> fit = new HashMap<>();
    for (Seen known : seen.values()) {
      if (known.fitSinceNanos != null && isPresent(known)) {
        fit.put(known.progress.follower, node.monotonicNanos() - known.fitSinceNanos);
      }
    }
    return fit;
  }

  boolean answers(NodeId member) {
    return member.equals(node.self()) || (quorum.hears(member) && !peers.doubts(member));
  }

  /** See {@link QuorumWatch#ranNanos}. */
  long ranNanos() {
    return quorum.ranNanos();
  }

  /** Returns how long the member has been silent, or 0 if it is responsive. */
  long silentNanos(NodeId member) {
    Seen known = seen.get(member);
    return known == null || !isPresent(known) || answers(member)
        ? 0
        : Math.max(1, quorum.ranNanos() - known.answeredNanos) + sleptNanos();
  }

  /** Returns how long the member has been responsive and has kept up with the log, or 0. */
  long steadyNanos(NodeId member) {
    Seen known = seen.get(member);
    return known == null || !isPresent(known) || known.steadyNanos == null || !answers(member)
        ? 0
        : quorum.ranNanos() - known.steadyNanos;
  }
}
