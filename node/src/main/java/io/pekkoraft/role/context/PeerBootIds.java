package io.pekkoraft.role.context;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LeastRecentlyUsed;
import io.pekkoraft.rules.LossRule;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the latest boot id of each peer. Messages to the peer are addressed to that boot id. A
 * boot id is a random number that identifies one run of a process.
 *
 * <p>Boot ids are unordered, so a late message from an earlier run looks like a restart. Such a
 * message is accepted, and its content passes through the usual checks. The next message from the
 * current run then corrects the stored boot id. Rejecting a boot id permanently would be a guess,
 * and a wrong guess would exclude the peer until its next restart. {@code DuplicateProcesses}
 * detects two processes that run at the same time.
 */
public final class PeerBootIds {
  /**
   * The number of peers to remember, which exceeds the size of any group. It bounds the memory that
   * senders outside the group can use.
   */
  private static final int MAX_PEERS = 64;

  /**
   * The number of runs to remember for each peer. Late messages come only from the last few runs.
   */
  private static final int MAX_RUNS_PER_PEER = 8;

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
    private final Map<Long, LogPosition> promised = LeastRecentlyUsed.map(MAX_RUNS_PER_PEER);
  }

  private final Map<NodeId, Peer> peers = LeastRecentlyUsed.map(MAX_PEERS);
  private @Nullable NodeId spokeLast;

  /**
   * Records a message from a peer, and returns whether its boot id has changed.
   *
   * @param features see {@link Header#features}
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

  /** Records the sender of the message that is being handled. */
  public void spoke(NodeId id) {
    spokeLast = id;
  }

  /**
   * Records that this leader has added the peer to the configuration with the given incarnation.
   * Later messages are then not addressed to the peer's earlier incarnation.
   */
  public void admitted(NodeId id, long incarnation) {
    if (hasSpokenLast(id) && incarnationOf(id) != incarnation) {
      spokeLast = null;
    }
  }

  boolean hasSpokenLast(NodeId id) {
    return id.equals(spokeLast);
  }

  /** Returns the features in the peer's latest message, or 0 if there was none. */
  long featuresOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.features;
  }

  /** Returns the peer's latest boot id, or {@link Header#UNKNOWN_LIFE}. */
  public long of(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.bootId;
  }

  /**
   * Returns the incarnation in the peer's latest message. If there was no message, returns the
   * incarnation that was passed to {@link #introduced}, or 0 if there is none.
   */
  public long incarnationOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.incarnation == 0 ? peer.introducedIncarnation : peer.incarnation;
  }

  /**
   * Records that the peer's current run has reported its start number. That number grows with each
   * start of the peer (see {@code StaleDiskCheck}).
   */
  public void numbered(NodeId id) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.numberedBootId = peer.bootId;
    }
  }

  /** Returns false if the peer has restarted, and has not reported its new start number. */
  public boolean isNumbered(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null || !peer.hasRestarted || peer.numberedBootId == peer.bootId;
  }

  /**
   * Records that the peer's current run has acknowledged this position as durable. See {@link
   * LossRule}.
   */
  public void promised(NodeId id, LogPosition promised) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.promised.merge(peer.bootId, promised, PeerBootIds::newer);
    }
  }

  /** Returns the highest position that the peer's earlier runs have acknowledged. */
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

  /**
   * Discards the log positions that the peer has acknowledged, which are meaningless if two
   * processes have used the peer's id.
   */
  public void forgetPromises(NodeId id) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.promised.clear();
    }
  }

  /** Records a peer's claim to be a member of the configuration at the given position. */
  public void introduced(NodeId id, long incarnation, LogPosition members) {
    Peer peer = peers.computeIfAbsent(id, unknown -> new Peer());
    peer.introducedIncarnation = incarnation;
    peer.introducedBy = members;
  }

  /** Returns whether the peer has claimed membership in this configuration or a newer one. */
  public boolean isIntroduced(NodeId id, long incarnation, LogPosition members) {
    Peer peer = peers.get(id);
    return peer != null
        && peer.introducedBy != null
        && peer.introducedIncarnation == incarnation
        && peer.introducedBy.compareTo(members) >= 0;
  }

  /** Returns when the peer's latest message arrived, or 0 if there was none. */
  public long heardNanos(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.heardNanos;
  }

  /** Returns the peer's previous boot id, or {@link Header#UNKNOWN_LIFE}. */
  public long formerOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.formerBootId;
  }

  /** Returns when the last message with the previous boot id arrived. */
  public long formerHeardNanos(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.formerHeardNanos;
  }

  int size() {
    return peers.size();
  }
}
