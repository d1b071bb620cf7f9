package io.pekkoraft.role.context;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LeastRecentlyUsed;
import io.pekkoraft.rules.LossRule;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The boot id that each peer gave last; messages to the peer are addressed to it. A boot id is a
 * random number that names one run of a process, from its start to its end.
 *
 * <p>Boot ids have no order, so a late message of an earlier run looks like a restart. It is
 * accepted: its term, round and promises are checked as usual, and the next message of the present
 * run corrects the address. To reject a boot id for good would be a guess, and a wrong guess would
 * silence the peer until its next restart. {@code DuplicateProcesses} detects two processes that
 * run at the same time.
 */
public final class PeerBootIds {
  /** More than a group has members; strangers push each other out. */
  private static final int REMEMBERED = 64;

  /** Late messages are of the newest few. */
  private static final int STARTS_REMEMBERED = 8;

  private static final class Peer {
    private long incarnation;
    private long bootId;
    private long features;
    private long heardNanos;
    private long formerBootId;
    private long formerHeardNanos;
    private boolean hasRestarted;
    private long numberedBootId;
    private long introducedIncarnation;
    private @Nullable LogPosition introducedBy;
    private final Map<Long, LogPosition> promised = LeastRecentlyUsed.map(STARTS_REMEMBERED);
  }

  private final Map<NodeId, Peer> peers = LeastRecentlyUsed.map(REMEMBERED);
  private @Nullable NodeId spokeLast;

  /**
   * @param features {@link Header#features}
   * @return true if the peer was known by another run until now
   */
  public boolean heard(NodeId id, long incarnation, long bootId, long features, long nowNanos) {
    Peer peer = peers.computeIfAbsent(id, unknown -> new Peer());
    if (peer.incarnation != incarnation) {
      peer.incarnation = incarnation;
      peer.promised.clear();
      peer.hasRestarted = false;
      peer.bootId = Header.UNKNOWN_LIFE;
    }
    boolean other = peer.bootId != bootId;
    boolean restarted = other && peer.bootId != Header.UNKNOWN_LIFE;
    peer.hasRestarted |= restarted;
    if (other) {
      peer.formerBootId = peer.bootId;
      peer.formerHeardNanos = peer.heardNanos;
      peer.bootId = bootId;
    }
    peer.features = features;
    peer.heardNanos = nowNanos;
    return restarted;
  }

  /** This peer's message is being handled. */
  public void spoke(NodeId id) {
    spokeLast = id;
  }

  /** This leader has admitted the peer, so no message goes to an earlier data directory of it. */
  public void admitted(NodeId id, long incarnation) {
    if (hasSpokenLast(id) && incarnationOf(id) != incarnation) {
      spokeLast = null;
    }
  }

  boolean hasSpokenLast(NodeId id) {
    return id.equals(spokeLast);
  }

  /** The features of the run that was heard last; none if the peer was not heard. */
  long featuresOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.features;
  }

  /** {@link Header#UNKNOWN_LIFE} if it was not heard. */
  public long of(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.bootId;
  }

  /** Of the data directory of that run, or as it was introduced; 0 if nobody knows. */
  public long incarnationOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.incarnation == 0 ? peer.introducedIncarnation : peer.incarnation;
  }

  /** The present run has said which number its start has. */
  public void numbered(NodeId id) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.numberedBootId = peer.bootId;
    }
  }

  /** False if a peer has restarted, and has not said which number that start has. */
  public boolean isNumbered(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null || !peer.hasRestarted || peer.numberedBootId == peer.bootId;
  }

  /** The present run has this on disk; see {@link LossRule}. */
  public void promised(NodeId id, LogPosition promised) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.promised.merge(peer.bootId, promised, PeerBootIds::newer);
    }
  }

  /** The newest position that earlier runs had on disk. */
  public LogPosition promisedBefore(NodeId id) {
    Peer peer = peers.get(id);
    LogPosition newest = LogPosition.ZERO;
    if (peer != null) {
      for (Map.Entry<Long, LogPosition> start : peer.promised.entrySet()) {
        newest = start.getKey() == peer.bootId ? newest : newer(newest, start.getValue());
      }
    }
    return newest;
  }

  private static LogPosition newer(LogPosition one, LogPosition other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /** Two processes have promised in this name: none of it says what either has. */
  public void forgetPromises(NodeId id) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.promised.clear();
    }
  }

  /** It says that it is a member by the configuration that stands there. */
  public void introduced(NodeId id, long incarnation, LogPosition members) {
    Peer peer = peers.computeIfAbsent(id, unknown -> new Peer());
    peer.introducedIncarnation = incarnation;
    peer.introducedBy = members;
  }

  /** Whether it has said so of this configuration, or of a newer one. */
  public boolean isIntroduced(NodeId id, long incarnation, LogPosition members) {
    Peer peer = peers.get(id);
    return peer != null
        && peer.introducedBy != null
        && peer.introducedIncarnation == incarnation
        && peer.introducedBy.compareTo(members) >= 0;
  }

  /** When the present run was heard last; 0 if it was not heard. */
  public long heardNanos(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.heardNanos;
  }

  /** The run before the present one; {@link Header#UNKNOWN_LIFE} if none was heard. */
  public long formerOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.formerBootId;
  }

  /** When {@link #formerOf} was heard last. */
  public long formerHeardNanos(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.formerHeardNanos;
  }

  int size() {
    return peers.size();
  }
}
