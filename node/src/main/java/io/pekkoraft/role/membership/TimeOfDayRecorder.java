package io.pekkoraft.role.membership;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.InternalRequest;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.replication.LogClock;
import io.pekkoraft.state.RaftLog;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records in the log what the voters' clocks say, if the state machine uses the time of day. See
 * {@code AgreedTime} for the reason why that is safe.
 *
 * <p>The log time has stood still since the last timestamp of the previous leader. So this leader
 * admits no other timestamp before it has recorded the clocks. Later it records them again only if
 * they have moved against the log time. An instance lasts for one term.
 *
 * <p>A restored or recovered member is the only voter. Its clock sets the time, unless the nodes
 * that join it in its first seconds outvote it. They tell their clocks as learners, long before
 * they have its state.
 */
public final class TimeOfDayRecorder {
  private static final long TOLERANCE_NANOS = 100_000_000;

  /** How long a restored member waits for a first node to join. Others may never come. */
  private static final long ALONE_NANOS = 2_000_000_000;

  /** How long it waits in all for two clocks that agree. This is half a request's timeout. */
  private static final long JOINING_NANOS = 5_000_000_000L;

  /** A clock beyond the year 2112 counts as that year, so that no timer overflows. */
  private static final long LATEST_MICROS = 1L << 52;

  /** The range in which a time of day lies at a certain moment, in nanoseconds. */
  private record Range(long low, long high) {
    static final Range ANY = new Range(Long.MIN_VALUE + 1, Long.MAX_VALUE);

    Range plus(long nanos) {
      return new Range(low + nanos, high + nanos);
    }

    Range within(Range bounds) {
      return new Range(
          Math.clamp(low, bounds.low, bounds.high), Math.clamp(high, bounds.low, bounds.high));
    }
  }

  private final NodeContext node;
  private final LogClock logTime;
  private final VersionUpgrade version;
  private final long beganNanos;
  private final boolean followsRestore;

  /** What each follower's clock would have said at {@link #beganNanos}. */
  private final Map<NodeId, Range> clocks = new HashMap<>();

  /** The range of the state's offset from the log time, after the entries of this term. */
  private @Nullable Range recorded;

  private @Nullable InternalRequest pending;
  private Range pendingBounds = Range.ANY;

  public TimeOfDayRecorder(NodeContext node, LogClock logTime, VersionUpgrade version) {
    this.node = node;
    this.logTime = logTime;
    this.version = version;
    this.beganNanos = node.monotonicNanos();
    this.followsRestore = followsRestore(node.state().log());
  }

  /**
   * Returns whether no time has been recorded since a restore or a recovery. The only other entry
   * for the state that can come before it is the one that names the epoch.
   */
  private static boolean followsRestore(RaftLog log) {
    int forState = 0;
    for (long index = log.lastIndex(); index >= log.firstIndex() && forState <= 1; index--) {
      LogEntry entry = log.entry(index);
      if (entry.term() % GroupIdentity.TERMS == 0) {
        return entry.term() > 0;
      }
      forState += entry.kind().mayHoldCommand() ? 1 : 0;
    }
    return false;
  }

  /**
   * Notes the clock in the reply to a heartbeat. A witness of 0.6.0 tells no time, and counts with
   * the leader's clock.
   *
   * @param sentNanos the send time of the heartbeat. The clock was read between then and now
   */
  public void heard(Header header, long sentNanos) {
    if (node.agendaVersion() != UsesAgenda.NEVER) {
      long micros = header.timeOfDayMicros();
      clocks.put(header.from(), micros == Header.NO_TIME ? own() : reading(micros, sentNanos));
    }
  }

  private Range own() {
    long beforeNanos = node.monotonicNanos();
    return reading(node.timeOfDayMicros(), beforeNanos);
  }

  private Range reading(long micros, long notBeforeNanos) {
    long nanos = Math.clamp(micros, 0, LATEST_MICROS) * 1000;
    long latest = node.monotonicNanos() - beganNanos;
    return new Range(nanos - latest, nanos - Math.min(latest, notBeforeNanos - beganNanos));
  }

  /** Returns whether commands have to wait for the clocks of a majority. */
  public boolean isAwaited() {
    return recorded == null && node.agendaVersion() != UsesAgenda.NEVER;
  }

  /** Returns the request that records the clocks, or null if none is due. */
  public @Nullable ClientRequest record() {
    if (version.coming() < node.agendaVersion() || (pending != null && !pending.isDone())) {
      return null;
    }
    Range bounds = boundsOfMajority();
    if (bounds == null
        || (recorded == null ? awaitsMoreClocks(bounds) : !corrects(bounds, recorded))) {
      return null;
    }
    pendingBounds = followsRestore && recorded == null ? offsetOf(own()).within(bounds) : bounds;
    pending =
        new InternalRequest(new SessionRequest.TimeOfDay(pendingBounds.low, pendingBounds.high));
    return pending;
  }

  /** If the first clocks disagree, those of the other members may soon tell which is right. */
  private boolean awaitsMoreClocks(Range bounds) {
    long patienceNanos = 2 * node.settings().electionTimeoutNanos();
    long waitedNanos = node.monotonicNanos() - beganNanos;
    boolean disagree = bounds.high - bounds.low > patienceNanos;
    if (!followsRestore) {
      return disagree && waitedNanos < patienceNanos;
    }
    boolean isAlone = node.state().configuration().members().size() == 1;
    return (disagree || clocks.size() == 1)
        && waitedNanos < (isAlone ? ALONE_NANOS : JOINING_NANOS);
  }

  private static boolean corrects(Range bounds, Range offset) {
    return bounds.low - TOLERANCE_NANOS > offset.low || bounds.high + TOLERANCE_NANOS < offset.high;
  }

  /** Returns the bounds of the offset from the log time, or null until a majority has answered. */
  private @Nullable Range boundsOfMajority() {
    clocks.put(node.self(), own());
    Configuration members = counted();
    long low = members.reachedByMajority(voter -> clocks.getOrDefault(voter, Range.ANY).low);
    long high = -members.reachedByMajority(voter -> -clocks.getOrDefault(voter, Range.ANY).high);
    return low == Range.ANY.low ? null : offsetOf(new Range(low, high));
  }

  private Range offsetOf(Range clock) {
    return clock.plus(-logTime.at(beganNanos));
  }

  /** Returns the members whose clocks count, as voters. */
  private Configuration counted() {
    Configuration present = node.state().configuration();
    return followsRestore && !present.hasVoters(3) && !present.isJoint()
        ? new Configuration(
            present.members().stream()
                .filter(member -> present.isVoter(member.id()) || clocks.containsKey(member.id()))
                .toList())
        : present;
  }

  /**
   * Returns whether the request may be appended. The caller must then append it. A session retries
   * a request that is refused here.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public boolean admits(ClientRequest request) {
    if (request == pending) {
      recorded = (recorded == null ? Range.ANY : recorded).within(pendingBounds);
      return true;
    }
    if (!isAwaited() || request.kind() != LogEntry.Kind.SESSION) {
      return true;
    }
    int inForce = version.before(request);
    if (inForce != 0 && inForce < node.agendaVersion()) {
      return true;
    }
    request.complete(
        new Outcome.NoLeader("the new leader is still reading the voters' clocks: try again"));
    return false;
  }
}
