package io.pekkoraft.role.context;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.LeastRecentlyUsed;
import io.pekkoraft.rules.LossRule;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which start of each peer was heard last: messages to it are addressed to that one.
 *
 * <p>Lives have no order, so a late message of an earlier life looks like a newer one. It is
 * believed: its term, round and promises are judged as ever, and the next message of the present
 * life puts the address right. To call a life over for good would be a guess, and a wrong one would
 * silence the peer until its next restart. Whether two lives go on side by side, {@code
 * DuplicateProcesses} finds out.
 */
public final class PeerBootIds {
  /** More than a group has members; strangers push each other out. */
  private static final int REMEMBERED = 64;

  /** Late messages are of the newest few. */
  private static final int STARTS_REMEMBERED = 8;

  private static final class Peer {
    private long incarnation;
    private long life;
    private long features;
    private long heardNanos;
    private long formerLife;
    private long formerHeardNanos;
    private boolean startedAnew;
    private long numberedLife;
    private long introducedIncarnation;
    private @Nullable LogPosition introducedBy;
    private final Map<Long, LogPosition> promised = LeastRecentlyUsed.map(STARTS_REMEMBERED);
  }

  private final Map<NodeId, Peer> peers = LeastRecentlyUsed.map(REMEMBERED);
  private @Nullable NodeId spokeLast;

  /**
   * @param features {@link Header#features}
   * @return true if the peer was known by another life until now
   */
  public boolean heard(NodeId id, long incarnation, long life, long features, long nowNanos) {
    Peer peer = peers.computeIfAbsent(id, unknown -> new Peer());
    if (peer.incarnation != incarnation) {
      peer.incarnation = incarnation;
      peer.promised.clear();
      peer.startedAnew = false;
      peer.life = Header.UNKNOWN_LIFE;
    }
    boolean other = peer.life != life;
    boolean restarted = other && peer.life != Header.UNKNOWN_LIFE;
    peer.startedAnew |= restarted;
    if (other) {
      peer.formerLife = peer.life;
      peer.formerHeardNanos = peer.heardNanos;
      peer.life = life;
    }
    peer.features = features;
    peer.heardNanos = nowNanos;
    return restarted;
  }

  /** This peer's message is being handled, or answered. */
  public void spoke(NodeId id) {
    spokeLast = id;
  }

  boolean hasSpokenLast(NodeId id) {
    return id.equals(spokeLast);
  }

  /** What the life that was heard last understands; nothing beside what all do if none was. */
  long featuresOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.features;
  }

  /** {@link Header#UNKNOWN_LIFE} if it was not heard. */
  public long of(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.life;
  }

  /** Of the data directory of that life, or as it was introduced; 0 if nobody knows. */
  public long incarnationOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.incarnation == 0 ? peer.introducedIncarnation : peer.incarnation;
  }

  /** The present life has said which number its start has. */
  public void numbered(NodeId id) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.numberedLife = peer.life;
    }
  }

  /** False if a peer has started anew, and has not said which number that start has. */
  public boolean isNumbered(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null || !peer.startedAnew || peer.numberedLife == peer.life;
  }

  /** The present life has this on disk; see {@link LossRule}. */
  public void promised(NodeId id, LogPosition promised) {
    Peer peer = peers.get(id);
    if (peer != null) {
      peer.promised.merge(peer.life, promised, PeerBootIds::newer);
    }
  }

  /** The newest that lives before the present one had on disk. */
  public LogPosition promisedBefore(NodeId id) {
    Peer peer = peers.get(id);
    LogPosition newest = LogPosition.ZERO;
    if (peer != null) {
      for (Map.Entry<Long, LogPosition> start : peer.promised.entrySet()) {
        newest = start.getKey() == peer.life ? newest : newer(newest, start.getValue());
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

  /** When the present life was heard last; 0 if it was not heard. */
  public long heardNanos(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? 0 : peer.heardNanos;
  }

  /** The life before the present one; {@link Header#UNKNOWN_LIFE} if none was heard. */
  public long formerOf(NodeId id) {
    Peer peer = peers.get(id);
    return peer == null ? Header.UNKNOWN_LIFE : peer.formerLife;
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
