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
 * For how long each member has answered this leader and kept up with the log, or has been silent.
 * Only the time since the election in which the leader could hear counts. So no member seems gone
 * because the leader itself was cut off, was paused, or is new.
 */
public final class PeerLiveness {

  /** By {@link QuorumWatch#ranNanos}. */
  private static final class Seen {
    /** Another one is of another member, though of the same name. */
    final Progress progress;

    long answeredNanos;
    @Nullable Long steadyNanos;

    /** Since when it has also kept up with applying, by the monotonic clock, so sleep counts. */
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

  /** The commit index when this round began, and when the one before it began. */
  private long roundCommitIndex;

  private long dueAppliedIndex;

  /** Who lacks what was the end of the log an election timeout ago is behind (thesis 4.2.1). */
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

  /** A sleeping leader would be woken by a member that returns, so an absent one stays silent. */
  public void fallAsleep() {
    asleepSinceNanos = node.monotonicNanos();
  }

  /** Adds the time asleep to the silence of the absent members. */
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

  /** Its new run has yet to show how steady it is. */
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
   * For how long each follower has answered, and has stored and applied the committed entries
   * within about an election timeout. Followers that do not are left out.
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

  /** {@link QuorumWatch#ranNanos}. */
  long ranNanos() {
    return quorum.ranNanos();
  }

  /** 0 if it answers. */
  long silentNanos(NodeId member) {
    Seen known = seen.get(member);
    return known == null || !isPresent(known) || answers(member)
        ? 0
        : Math.max(1, quorum.ranNanos() - known.answeredNanos) + sleptNanos();
  }

  /** 0 if it does not answer, or lacks a part of the log. */
  long steadyNanos(NodeId member) {
    Seen known = seen.get(member);
    return known == null || !isPresent(known) || known.steadyNanos == null || !answers(member)
        ? 0
        : quorum.ranNanos() - known.steadyNanos;
  }
}
