package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion.Cause;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of the protocol: it holds the lease, pauses and stops the node's work without it,
 * and carries out the expulsions of the log. It never downs a node by its own decision.
 *
 * <p>Any thread may call {@link #mayRun}. The other methods are for one thread at a time.
 */
public final class NodeAgent {

  /** The state of the node's entities and singletons. */
  public enum State {
    /** The node has not had a lease yet. */
    WAITING,
    RUNNING,
    PAUSED,
    /** They start again with the next lease. */
    STOPPED,
    /** They never start again. */
    ENDED
  }

  private final ClusterNode self;
  private final DowningTimes times;
  private final boolean logDecides;
  private final ClusterPort cluster;
  private final Set<ClusterNode> members = new LinkedHashSet<>();
  private final Set<ClusterNode> departed = new LinkedHashSet<>();
  private final Set<ClusterNode> expelled = new HashSet<>();
  private volatile long untilNanos;
  private volatile @Nullable Cause resigned;
  private State state = State.WAITING;

  /**
   * @param logDecides false if the node has another downing provider
   */
  public NodeAgent(
      ClusterNode self,
      DowningTimes times,
      boolean logDecides,
      ClusterPort cluster,
      long nowNanos) {
    this.self = self;
    this.times = times;
    this.logDecides = logDecides;
    this.cluster = cluster;
    untilNanos = nowNanos;
  }

  /** Whether a handler may begin. */
  public boolean mayRun(long nowNanos) {
    return nowNanos - untilNanos < 0 && resigned == null;
  }

  /**
   * Whether a shard or singleton may start. A member that was downed without the log may still run
   * it, until that member is expelled.
   */
  public boolean mayStart(long nowNanos) {
    return mayRun(nowNanos) && departed.isEmpty();
  }

  public State state() {
    return state;
  }

  /** Whether the log has recorded the end of this node. */
  public boolean isExpelled() {
    return expelled.contains(self);
  }

  public void onMember(ClusterNode member) {
    members.add(member);
  }

  public void onDowned(ClusterNode member) {
    members.add(member);
    if (member.equals(self)) {
      resign(Cause.DOWNED);
    } else if (!expelled.contains(member)) {
      departed.add(member);
    }
  }

  public void onRemoved(ClusterNode member) {
    onDowned(member);
    if (!member.equals(self)) {
      members.remove(member);
      expelled.remove(member);
    }
  }

  /** Gives the lease up for good, so that the others need not wait for it to end. */
  public void resign(Cause cause) {
    if (resigned == null) {
      resigned = cause;
      state = State.ENDED;
      cluster.stopWork();
    }
  }

  /** Returns the next report, or null if the node has not joined a Cluster or is expelled. */
  public @Nullable Report report(long nowNanos) {
    if (!members.contains(self) || isExpelled()) {
      return null;
    }
    return new Report(
        self,
        nowNanos,
        state == State.WAITING ? 0 : Math.max(0, nowNanos - untilNanos),
        logDecides,
        resigned,
        members.stream().map(ClusterNode::uid).toList(),
        List.copyOf(departed),
        members.stream().filter(one -> !one.equals(self) && !cluster.reaches(one)).toList());
  }

  public void onVerdict(Verdict verdict, long nowNanos) {
    if (!verdict.node().equals(self) || verdict.echoNanos() - nowNanos > 0) {
      return;
    }
    // A node that is expelled must not down others: its view of the Cluster may be old.
    verdict.expelled().stream().filter(one -> one.node().equals(self)).forEach(this::carryOut);
    if (resigned == null) {
      verdict.expelled().forEach(this::carryOut);
    }
    long endNanos = verdict.echoNanos() + verdict.leaseNanos();
    if (endNanos - nowNanos > 0 && endNanos - untilNanos > 0 && resigned == null) {
      untilNanos = endNanos;
      state = State.RUNNING;
    }
  }

  private void carryOut(Expulsion expulsion) {
    ClusterNode node = expulsion.node();
    boolean wasAwaited = departed.remove(node);
    // The UID is compared here, because Pekko downs whichever node has the address.
    boolean isNews = members.contains(node) && expelled.add(node);
    if (isNews || wasAwaited) {
      cluster.expelled(expulsion);
    }
    if (node.equals(self)) {
      resign(expulsion.cause());
    }
    if (isNews) {
      cluster.down(node);
    }
  }

  /** To be called at every heartbeat interval. */
  public void tick(long nowNanos) {
    if (state == State.RUNNING && !mayRun(nowNanos)) {
      state = State.PAUSED;
    }
    if (state == State.PAUSED && nowNanos - untilNanos >= times.pauseNanos()) {
      state = State.STOPPED;
      cluster.stopWork();
    }
  }
}
