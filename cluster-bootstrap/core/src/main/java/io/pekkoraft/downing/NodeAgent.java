package io.pekkoraft.downing;

import io.pekkoraft.downing.DowningMessage.HandOff;
import io.pekkoraft.downing.DowningMessage.Margin;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.rules.EpochRule;
import io.pekkoraft.rules.EpochRule.Relation;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of the downing protocol. The agent renews the node's lease, and carries out
 * committed expulsions. When the lease expires, the agent first pauses and later stops the node's
 * entities and singletons. It never downs another node by its own decision.
 *
 * <p>The agent sends each {@link Report} to the {@link Arbiter}, which answers with a {@link
 * Verdict}. A node is permanently bound to one epoch of the coordination group. The node takes that
 * epoch from the Raft member in its process, or else from the first verdict. It ignores leases and
 * expulsions from other epochs, because those epochs may have forgotten that this node was
 * expelled. The node terminates when it gets a verdict from an epoch that has replaced its own, or
 * gets verdicts only from an unrelated epoch. Its process can then restart as a new node. {@link
 * Arbiter} has the rest of the safety argument.
 *
 * <p>The arbiter takes refused connections for a crash, and a firewall can refuse them for a node
 * that runs. That node sees only silence. So a paused node that is {@linkplain #onContact cut off}
 * from the members stops its work within the short wait. A node that reaches a majority of them
 * only pauses, because one of those relays its reports to any leader.
 *
 * <p>A node also terminates if it could never learn of its expulsion. There are two such cases. In
 * the first, the node has stopped its work, and the Split Brain Resolver's rule puts it on the
 * losing side of a network partition. In the second, most of the nodes that can run the arbiter
 * have quarantined this node. A missing lease alone never terminates a node, because a slow
 * election would then terminate all nodes.
 *
 * <p>If the phases of a coordinated shutdown time out, Pekko removes the node even though its work
 * may still be running. So a node reports that it has given up its lease only if its entities and
 * singletons have stopped in time. Otherwise the other nodes wait until the node appears to be
 * dead, or until the <em>removal margin</em> has passed. That margin is the time for which a node
 * may keep working after its removal.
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
    /** The actors are stopped, and start again with the next lease. */
    STOPPED,
    /** The actors are stopped permanently. */
    ENDED
  }

  /**
   * Each nanosecond with a lease reduces the accumulated time without a lease ({@link
   * #arrearsNanos}) by this many nanoseconds.
   */
  private static final int RECOVERY_RATE = 3;

  private final ClusterNode self;
  private final DowningTimes times;
  private final boolean logDecides;
  private final ClusterPort cluster;
  private final LongSupplier memberEpoch;
  private final Set<ClusterNode> members = new LinkedHashSet<>();
  private final Set<ClusterNode> departed = new LinkedHashSet<>();
  private final Set<ClusterNode> expelled = new HashSet<>();
  private final Set<ClusterNode> quarantinedBy = new HashSet<>();

  /**
   * The time at which the removal margin ends, for each node that has left without being downed.
   */
  private final Map<ClusterNode, Long> marginEndNanos = new LinkedHashMap<>();

  /**
   * The departed nodes whose entities have all stopped in time. They are remembered here because a
   * later leader may never get their reports.
   */
  private final Set<ClusterNode> handedOff = new HashSet<>();

  /** True if a shutdown stopped entities by force, so their futures may still be running. */
  private boolean hasAbortedEntities;

  private boolean hasAbortedSingletons;

  /** The end of the latest lease that arrived early enough to let handlers run. */
  private long untilNanos;

  /**
   * The end of the latest lease, even if it arrived too late to be used. The arbiter's countdown to
   * an expulsion never starts before this time, so neither does the node's countdown to stopping
   * its work.
   */
  private long grantedNanos;

  private volatile long openUntilNanos;
  private volatile @Nullable Cause resigned;
  private State state = State.WAITING;
  private long epoch;

  /** True if a verdict has arrived from an epoch that has replaced the node's own. */
  private boolean isReplaced;

  private boolean holdsShards;

  /**
   * The UIDs of the Cluster members that the arbiter has neither admitted nor expelled, according
   * to the latest verdict. The next report tells the arbiter their addresses.
   */
  private List<Long> strangers = List.of();

  private long latestEchoNanos;

  /** The time since the end of the lease, excluding time in which the process was frozen. */
  private long lackedNanos;

  /**
   * The accumulated time without a lease, which shrinks again while the node runs. Unlike {@link
   * #lackedNanos}, it is not reset by a single lease.
   */
  private long arrearsNanos;

  /**
   * How long the node has both lacked a lease and been on the losing side of a network partition.
   */
  private long losingNanos;

  private long tickedNanos;

  /** When the node was first found to be cut off from the members; null while it is not. */
  private @Nullable Long cutOffSinceNanos;

  /**
   * The clock that measures how long other nodes have been unreachable. It stops while this process
   * is frozen or has no lease.
   */
  private long runningNanos;

  private final Map<ClusterNode, Long> unreachableSinceNanos = new HashMap<>();

  /** The time at which the last verdict from the node's own epoch arrived. */
  private long answeredNanos;

  /**
   * The time until which the node keeps reporting that it had a long outage, although it has a
   * lease again. This lets the next leader learn of the outage too.
   */
  private long reconnectedByNanos;

  /**
   * @param logDecides true if pekko-raft is the node's downing provider, and false if the node uses
   *     another provider
   * @param memberEpoch the epoch of this process's member; 0 if it is unknown or there is no member
   */
  public NodeAgent(
      ClusterNode self,
      DowningTimes times,
      boolean logDecides,
      ClusterPort cluster,
      LongSupplier memberEpoch,
      long nowNanos) {
    this.self = self;
    this.times = times;
    this.logDecides = logDecides;
    this.cluster = cluster;
    this.memberEpoch = memberEpoch;
    untilNanos = nowNanos;
    grantedNanos = nowNanos;
    openUntilNanos = nowNanos;
    latestEchoNanos = nowNanos;
    tickedNanos = nowNanos;
    reconnectedByNanos = nowNanos;
    answeredNanos = nowNanos;
  }

  /** Whether an entity or a singleton may begin to handle a message. */
  public boolean mayRun(long nowNanos) {
    return nowNanos - openUntilNanos < 0 && resigned == null;
  }

  /**
   * Returns true if a singleton may start. It must wait until every node that Pekko has downed or
   * removed is expelled, because such a node may still be running the singleton.
   */
  public boolean mayStart(long nowNanos) {
    return mayRun(nowNanos) && departed.isEmpty();
  }

  /**
   * Returns true if a shard may start. Shards wait for a downed or removed node as singletons do,
   * unless that node is known to have stopped all its entities in time. If the entities of a
   * leaving node have not stopped in time, shards wait even before that node is removed, because
   * the shard coordinator can learn of the removal before this node does.
   */
  public boolean mayStartShard(long nowNanos) {
    return mayRun(nowNanos) && !holdsShards && handedOff.containsAll(departed);
  }

  /** Whether the node's shutdown has stopped any entity or singleton by force. */
  public boolean hasAbortedWork() {
    return hasAbortedEntities || hasAbortedSingletons;
  }

  public boolean hasAbortedEntities() {
    return hasAbortedEntities;
  }

  public State state() {
    return state;
  }

  /** Why the node has given up its lease for good, or null if it has not. */
  public @Nullable Cause resigned() {
    return resigned;
  }

  /** The epoch that the node is bound to, or 0 if it has none yet. */
  public long epoch() {
    if (epoch == 0) {
      epoch = memberEpoch.getAsLong();
    }
    return epoch;
  }

  /** Whether this node has learned of its own expulsion. */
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
      quarantinedBy.remove(member);
    }
  }

  /** Records that Pekko has removed a leaving member without downing it. */
  public void onLeft(ClusterNode member, long nowNanos) {
    onRemoved(member);
    if (departed.contains(member)) {
      marginEndNanos.put(member, nowNanos + times.removalMarginNanos());
    }
  }

  /** Records that another node permanently drops this node's messages over Pekko's remoting. */
  public void onQuarantinedBy(ClusterNode member) {
    if (members.contains(member)) {
      quarantinedBy.add(member);
    }
  }

  /**
   * Records whether this node reaches no majority of the coordination group's members. To be called
   * before each {@link #tick}, and always with false if the arbiter trusts no refused connection.
   */
  public void onContact(boolean isCutOff, long nowNanos) {
    if (!isCutOff) {
      cutOffSinceNanos = null;
    } else if (cutOffSinceNanos == null) {
      cutOffSinceNanos = nowNanos;
    }
  }

  /** Whether the node has been cut off from the members for so long that it may count as dead. */
  public boolean mayCountAsDead(long nowNanos) {
    return cutOffSinceNanos != null && nowNanos - cutOffSinceNanos >= times.cutOffNanos();
  }

  /**
   * Terminates this node if it runs no work and is quarantined by most of the Cluster nodes that
   * can run the arbiter.
   *
   * @param arbiters the addresses of the processes with a member of the coordination group
   * @param isConnected tests whether an address has a direct connection, which a quarantine does
   *     not affect
   */
  public void endIfShutOut(Set<String> arbiters, Predicate<String> isConnected) {
    if (state != State.STOPPED && state != State.WAITING) {
      return;
    }
    List<ClusterNode> asked =
        members.stream().filter(one -> arbiters.contains(one.address())).toList();
    long closed =
        asked.stream()
            .filter(one -> quarantinedBy.contains(one) && !isConnected.test(one.address()))
            .count();
    if (closed > asked.size() / 2) {
      end(Cause.CUT);
    }
  }

  private void end(Cause cause) {
    resign(cause);
    cluster.down(self);
  }

  /** Gives up the lease for good, so that the other nodes need not wait for the lease to expire. */
  public void resign(Cause cause) {
    if (resigned == null) {
      resigned = cause;
      state = State.ENDED;
      stopWork();
    }
  }

  private void stopWork() {
    if (resigned == Cause.LEFT || cluster.isShuttingDown()) {
      hasAbortedEntities |= cluster.hasEntities();
      hasAbortedSingletons |= cluster.hasSingletons();
    }
    cluster.stopWork(times.stoppingNanos());
  }

  private boolean hasWorkEnded() {
    return !(cluster.isStopping() || cluster.hasEntities() || cluster.hasSingletons());
  }

  private HandOff handOff() {
    if (cluster.hasOverdueEntities()) {
      return HandOff.OVERDUE;
    }
    return resigned == Cause.LEFT && !hasAbortedEntities ? HandOff.COMPLETE : HandOff.OPEN;
  }

  private List<Margin> margins(long nowNanos) {
    return marginEndNanos.entrySet().stream()
        .map(end -> new Margin(end.getKey(), Math.max(0, end.getValue() - nowNanos)))
        .toList();
  }

  /** Returns the next report, or null if the node has not joined a Cluster or is expelled. */
  public @Nullable Report report(long nowNanos) {
    if (!members.contains(self) || isExpelled()) {
      return null;
    }
    boolean hasNoWork = state == State.STOPPED || state == State.WAITING;
    boolean lacksLease = hasNoWork || isInLongPause(nowNanos);
    List<ClusterNode> unreachable =
        members.stream().filter(one -> !one.equals(self) && !cluster.reaches(one)).toList();
    unreachableSinceNanos.keySet().retainAll(unreachable);
    unreachable.forEach(one -> unreachableSinceNanos.putIfAbsent(one, runningNanos));
    return new Report(
        self,
        epoch(),
        nowNanos,
        lacksLease,
        isInOutage(nowNanos) || nowNanos - reconnectedByNanos < 0,
        logDecides,
        cluster.hasFailedMember(),
        resigned != null && hasWorkEnded() && !hasAbortedWork() ? resigned : null,
        members.stream().map(ClusterNode::uid).toList(),
        // Pekko tells a terminating node that all other nodes are removed. They are not, so this
        // node must not report them as departed.
        resigned == null ? List.copyOf(departed) : List.of(),
        unreachable,
        hasNoWork && hasWorkEnded(),
        unreachable.stream().filter(this::isLost).toList(),
        lacksLease || !unreachable.isEmpty() ? cluster.groups() : List.of(),
        handOff(),
        resigned == null ? margins(nowNanos) : List.of(),
        members.stream().filter(one -> strangers.contains(one.uid())).toList(),
        isMostlyPaused());
  }

  private boolean isLost(ClusterNode member) {
    long sinceNanos = unreachableSinceNanos.getOrDefault(member, runningNanos);
    return runningNanos - sinceNanos >= times.stopAfterNanos();
  }

  /**
   * Returns true if the node has been paused for half of {@code heal-within}, continuously or with
   * short interruptions. The node then reports that it lacks a lease, so that the arbiter picks
   * this node first if it must expel nodes because of broken links.
   */
  private boolean isInLongPause(long nowNanos) {
    return state == State.PAUSED
        && (nowNanos - untilNanos > times.healWithinNanos() / 2 || isMostlyPaused());
  }

  private boolean isMostlyPaused() {
    return arrearsNanos > times.healWithinNanos() / 2;
  }

  private boolean isInOutage(long nowNanos) {
    return state != State.WAITING && nowNanos - untilNanos > 2 * times.longWaitNanos();
  }

  public void onVerdict(Verdict verdict, long nowNanos) {
    if (!verdict.node().equals(self) || verdict.echoNanos() - nowNanos > 0) {
      return;
    }
    if (epoch() == 0) {
      epoch = verdict.epoch();
    }
    if (verdict.epoch() != epoch || isReplaced) {
      onOtherEpoch(EpochRule.relate(epoch, verdict.epoch()), nowNanos);
      return;
    }
    answeredNanos = nowNanos;
    // A node that is expelled must not down others: its view of the Cluster may be old.
    verdict.expelled().stream().filter(one -> one.node().equals(self)).forEach(this::carryOut);
    if (resigned == null) {
      verdict.expelled().forEach(this::carryOut);
    }
    if (resigned != null || verdict.echoNanos() - latestEchoNanos < 0) {
      return;
    }
    latestEchoNanos = verdict.echoNanos();
    holdsShards = verdict.holdsShards();
    strangers = verdict.strangers();
    departed.stream()
        .filter(one -> verdict.handedOff().contains(one.uid()))
        .forEach(handedOff::add);
    if (verdict.isBarred()) {
      giveUp(nowNanos);
    } else if (verdict.leaseNanos() > 0) {
      renew(verdict.echoNanos() + verdict.leaseNanos(), nowNanos);
    }
  }

  /**
   * Extends the lease. After a lease has ended, entities and singletons still get messages for a
   * short time ({@link DowningTimes#openNanos}). This is safe, because the arbiter waits at least
   * that long before it expels the node.
   */
  private void renew(long endNanos, long nowNanos) {
    if (endNanos - grantedNanos > 0) {
      grantedNanos = endNanos;
    }
    long openNanos = endNanos + times.openNanos();
    if (openNanos - nowNanos > 0 && endNanos - untilNanos > 0) {
      if (isInOutage(nowNanos)) {
        reconnectedByNanos = nowNanos + times.healWithinNanos();
      }
      untilNanos = endNanos;
      openUntilNanos = openNanos;
      lackedNanos = Math.max(0, nowNanos - endNanos);
      tickedNanos = nowNanos;
      state = State.RUNNING;
    }
  }

  /**
   * Handles a verdict from another epoch, and terminates the node if it should restart in that
   * epoch. An unrelated epoch may be obsolete, so its verdicts count only if the node's own epoch
   * has been silent for longer than an ordinary election. The node keeps running if its process has
   * a Raft member in the node's own epoch. The group may need that member, and a restart would not
   * change the node's epoch.
   */
  private void onOtherEpoch(Relation other, long nowNanos) {
    isReplaced |= other == Relation.SUCCESSOR;
    boolean isAbandoned =
        nowNanos - answeredNanos >= times.electionNanos() + times.shortWaitNanos();
    boolean follows = EpochRule.follows(other, true, !isAbandoned);
    if (follows && memberEpoch.getAsLong() != epoch && resigned == null) {
      end(Cause.EPOCH);
    }
  }

  private void carryOut(Expulsion expulsion) {
    ClusterNode node = expulsion.node();
    boolean wasAwaited = departed.remove(node);
    marginEndNanos.remove(node);
    handedOff.remove(node);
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
    // Do not count time in which the process was frozen. The node could not request a lease then,
    // and may still get one.
    long ranNanos = Math.min(nowNanos - tickedNanos, times.electionNanos());
    runningNanos += mayRun(nowNanos) ? ranNanos : 0;
    lackedNanos += Math.max(0, Math.min(ranNanos, nowNanos - untilNanos));
    arrearsNanos =
        state == State.PAUSED || state == State.STOPPED
            ? Math.min(arrearsNanos + ranNanos, 2 * times.healWithinNanos())
            : Math.max(arrearsNanos - RECOVERY_RATE * ranNanos, 0);
    tickedNanos = nowNanos;
    if (state == State.RUNNING && !mayRun(nowNanos)) {
      state = State.PAUSED;
    }
    if (state == State.PAUSED && hasWaitedEnough(nowNanos)) {
      giveUp(nowNanos);
    }
    // The node terminates only after it has been on the losing side for some time, because the
    // failure detector briefly suspects all other nodes after this process was frozen.
    losingNanos = lackedNanos > 0 && isOnLosingSide() ? losingNanos + ranNanos : 0;
    boolean hasLost =
        lackedNanos >= DowningTimes.RESOLVER_ENDS_NANOS
            && losingNanos >= DowningTimes.RESOLVER_MARGIN_NANOS;
    if (hasLost && logDecides && state == State.STOPPED && !cluster.isStopping()) {
      end(Cause.CUT);
    }
  }

  private boolean hasWaitedEnough(long nowNanos) {
    return Math.min(lackedNanos, nowNanos - grantedNanos) >= times.giveUpNanos()
        || (lackedNanos >= DowningTimes.PAUSE_IN_SHUTDOWN_NANOS && cluster.isShuttingDown())
        || mayCountAsDead(nowNanos)
        || cluster.isFull();
  }

  private void giveUp(long nowNanos) {
    if (state == State.RUNNING || state == State.PAUSED) {
      openUntilNanos = nowNanos;
      state = State.STOPPED;
      stopWork();
    }
  }

  /**
   * Applies the Split Brain Resolver's default rule: the larger side wins, and the lowest address
   * breaks a tie.
   */
  private boolean isOnLosingSide() {
    List<Boolean> reached =
        members.stream()
            .filter(one -> !departed.contains(one) && !expelled.contains(one))
            .sorted(Comparator.comparing(ClusterNode::address))
            .map(one -> one.equals(self) || cluster.reaches(one))
            .toList();
    int lead = 2 * Collections.frequency(reached, true) - reached.size();
    return lead < 0 || (lead == 0 && reached.indexOf(false) == 0);
  }
}
