package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.NodeCommand.SnapshotPartStored;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.SnapshotWay;
import io.pekkoraft.role.identity.PeerCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a snapshot from a peer, when the leader's log no longer has the entries that this member
 * needs (Raft 7).
 *
 * <p>The fetch continues when the group gets a new leader, or when this member or its peer changes
 * its role. Stored parts are identified by their content alone, so the fetch also continues after a
 * restart.
 */
public final class SnapshotFetch {

  /**
   * How long a source (the peer that is asked for the snapshot) may be silent before it sends the
   * first part.
   */
  private static final int SILENT_ELECTION_TIMEOUTS = 2;

  /**
   * The minimum wait for a source that goes silent during the transfer. It gives the source time to
   * restart.
   */
  private static final int BREAK_ELECTION_TIMEOUTS = 4;

  /** How long to stay with a source that keeps reporting that it has no snapshot yet. */
  private static final int NO_SNAPSHOT_ELECTION_TIMEOUTS = 3;

  /**
   * How long a source may be writing a snapshot without visible progress. The wait is long, because
   * the next source would have to write a snapshot too. The wait doubles each time it expires,
   * because some sources cannot report progress.
   */
  private static final int WRITING_ELECTION_TIMEOUTS = 120;

  private static final int POLLS_PER_ELECTION_TIMEOUT = 10;

  /**
   * A source is abandoned only after this many unsuccessful requests. The elapsed time alone proves
   * nothing, because this process may have been paused.
   */
  private static final int MIN_FAILED_POLLS = 5;

  private final NodeContext node;
  private final PeerCheck peers;
  private final Applying applying;
  private final ArrivingParts arriving;
  private List<Source> sources = List.of();
  private long index;

  /** The current source, or null if no fetch is in progress. */
  private @Nullable Source source;

  /** Null until the source has offered a snapshot. */
  private @Nullable PartRequests parts;

  /**
   * The snapshot being fetched. Peers are asked to keep the log after it until this member has
   * caught up.
   */
  private @Nullable SnapshotDescriptor kept;

  /**
   * The snapshot that is completely stored, if any. If it cannot be installed yet, the fetch runs
   * again and finds it on disk. This field keeps those further runs from being reported to the
   * observer.
   */
  private @Nullable SnapshotDescriptor whole;

  private boolean sourceWrites;
  private int failedPolls;
  private long writingTimeouts = WRITING_ELECTION_TIMEOUTS;
  private long progress;
  private long progressNanos;
  private long sinceNanos;
  private long heardNanos;
  private long polledNanos;
  private long keptNanos;

  public SnapshotFetch(
      NodeContext node, PeerCheck peers, Applying applying, ArrivingParts arriving) {
    this.node = node;
    this.peers = peers;
    this.applying = applying;
    this.arriving = arriving;
    this.polledNanos = node.monotonicNanos() - node.settings().electionTimeoutNanos();
  }

  public boolean isUnderWay() {
    return source != null;
  }

  /** Returns whether a peer is sending a snapshot to this member, or is writing one for it. */
  public boolean hasWillingSource() {
    return source != null && (parts != null || sourceWrites);
  }

  /** Starts or updates the fetch, with the index and the sources that the leader has chosen. */
  public void ordered(FetchSnapshot order) {
    sources = order.from();
    index = Math.max(order.last().index(), applying.awaitsStateAt());
    for (Source one : sources) {
      peers.vouchedFor(one.member(), one.incarnation());
    }
    boolean tooOld = parts != null && parts.snapshot().index() < index;
    if ((source == null || tooOld) && !sources.isEmpty()) {
      turnTo(sources.get(0));
    }
  }

  private void turnTo(Source other) {
    source = other;
    sourceWrites = false;
    failedPolls = 0;
    parts = null;
    sinceNanos = node.monotonicNanos();
    heardNanos = sinceNanos;
    progressNanos = sinceNanos;
    ask(other);
  }

  private void turnToNext(Source present) {
    turnTo(
        sources.isEmpty() ? present : sources.get((sources.indexOf(present) + 1) % sources.size()));
  }

  /** Asks the source for a snapshot and its first part, at a limited rate. */
  private void ask(Source peer) {
    long now = node.monotonicNanos();
    if (now - polledNanos >= node.settings().electionTimeoutNanos() / POLLS_PER_ELECTION_TIMEOUT) {
      polledNanos = now;
      failedPolls++;
      want(peer, null, node.settings().snapshotPartBytes());
    }
  }

  private void want(Source peer, @Nullable SnapshotDescriptor which, int maxBytes) {
    node.send(peer.member(), new SnapshotWanted(node.state().term(), index, which, 0, maxBytes));
  }

  public void on(NodeId sender, SnapshotPart part) {
    Source from = source;
    if (from == null || !from.member().equals(sender)) {
      return;
    }
    heardNanos = node.monotonicNanos();
    SnapshotDescriptor given = part.snapshot();
    PartRequests present = parts;
    if (given == null || !given.hasState()) {
      sourceWrites = given != null && present == null;
      if (given != null && sourceWrites) {
        failedPolls = 0;
        progressNanos = part.offset() == progress ? progressNanos : heardNanos;
        progress = part.offset();
        keep(given);
      }
      return;
    }
    boolean isUnreadable = part.bytes().length() == 0 && given.length() > 0;
    if (isUnreadable && (present == null || present.snapshot().equals(given))) {
      turnToNext(from);
      return;
    }
    if (present == null && applying.isDamaged()) {
      applying.stateIsOffered();
      index = Math.max(index, applying.awaitsStateAt());
    }
    if (present == null && part.offset() == 0 && given.index() >= index) {
      present = new PartRequests(node, arriving, from.member(), given, polledNanos);
      parts = present;
      sourceWrites = false;
      failedPolls = 0;
      keep(given);
      if (!given.equals(whole)) {
        node.observer().fetches(given, from.member());
      }
    }
    if (present != null && present.snapshot().equals(given)) {
      present.on(part);
    }
  }

  private void keep(SnapshotDescriptor snapshot) {
    if (!snapshot.equals(kept)) {
      kept = snapshot;
      keptNanos = node.monotonicNanos() - node.settings().electionTimeoutNanos();
    }
  }

  /**
   * Called when a part has been stored. The part may belong to a snapshot that is not being
   * fetched.
   */
  void stored(SnapshotPartStored part) {
    PartRequests present = parts;
    Source from = source;
    if (from == null || present == null || !isSame(present.snapshot(), part.snapshot())) {
      return;
    }
    if (part.complete()) {
      parts = null; // if it cannot be installed now, the next attempt finds it on disk
      if (!present.snapshot().equals(whole)) {
        whole = present.snapshot();
        node.observer()
            .snapshotMoved(
                SnapshotWay.RECEIVED, part.nextOffset(), node.monotonicNanos() - sinceNanos);
      }
    } else if (!present.stored(part)) {
      turnToNext(from);
    }
  }

  private static boolean isSame(SnapshotDescriptor one, SnapshotDescriptor other) {
    return one.position().equals(other.position()) && one.contentHash().equals(other.contentHash());
  }

  /** Retries lost requests, or switches to another source. Called after each message. */
  public void check() {
    Source from = source;
    if (from != null) {
      proceed(from);
    }
    SnapshotDescriptor present = kept;
    if (present != null
        && node.monotonicNanos() - keptNanos >= node.settings().electionTimeoutNanos()) {
      keptNanos = node.monotonicNanos();
      askToKeep(present);
    }
  }

  private void proceed(Source from) {
    PartRequests present = parts;
    if (node.state().commitIndex() >= index && applying.awaitsStateAt() == 0) {
      end();
    } else if (sourceWrites && hasWaited(progressNanos, writingTimeouts)) {
      writingTimeouts *= 2;
      turnToNext(from);
    } else if (isGivenUp(present)) {
      turnToNext(from);
    } else if (present == null) {
      ask(from);
    } else {
      present.repeatLost();
    }
  }

  /** Ends the fetch, because the snapshot is no longer needed or the leader is sending one. */
  void end() {
    source = null;
    parts = null;
    whole = null;
  }

  private boolean hasWaited(long fromNanos, long electionTimeouts) {
    return node.monotonicNanos() - fromNanos
        >= electionTimeouts * node.settings().electionTimeoutNanos();
  }

  private boolean isGivenUp(@Nullable PartRequests present) {
    long patienceNanos = node.settings().electionTimeoutNanos();
    if (present != null) {
      return present.isSilentFor(BREAK_ELECTION_TIMEOUTS * patienceNanos);
    }
    return failedPolls >= MIN_FAILED_POLLS
        && (node.monotonicNanos() - heardNanos >= SILENT_ELECTION_TIMEOUTS * patienceNanos
            || (!sourceWrites && hasWaited(sinceNanos, NO_SNAPSHOT_ELECTION_TIMEOUTS)));
  }

  /**
   * Asks the other sources to keep the log after the snapshot, because any of them may be the next
   * leader.
   */
  private void askToKeep(SnapshotDescriptor present) {
    LogPosition committed = node.state().heardCommitted();
    boolean isRestoring = applying.appliedIndex() < present.index();
    if (source == null && !isRestoring && node.state().log().lastIndex() >= committed.index()) {
      kept = null;
      return;
    }
    for (Source one : sources) {
      if (!one.equals(source)) {
        want(one, present, 0);
      }
    }
  }
}
