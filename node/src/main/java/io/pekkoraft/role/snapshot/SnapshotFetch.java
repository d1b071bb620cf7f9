package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.NodeCommand.SnapshotPartStored;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.role.SnapshotWay;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.identity.PeerCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot that this member fetches from another one, because the leader's log no longer has
 * the entries that it needs (Raft 7).
 *
 * <p>The fetch continues when the leader or the role of either member changes. Stored parts are
 * identified by their content alone, so the fetch also continues after a restart.
 */
public final class SnapshotFetch {

  /** So long a member may say nothing. */
  private static final int SILENT_ELECTION_TIMEOUTS = 2;

  /** It may be silent at least so long once it has begun to give one, because it may restart. */
  private static final int BREAK_ELECTION_TIMEOUTS = 4;

  /** So long it may say that it has no snapshot yet. */
  private static final int WITHOUT_ELECTION_TIMEOUTS = 3;

  /**
   * So long it may say that it is writing one, which the next member would have to begin too,
   * without progress. Twice as long each time that this was not enough: it may hang, or cannot
   * tell.
   */
  private static final int WRITING_ELECTION_TIMEOUTS = 120;

  /** It is asked so many times in an election timeout whether it has one. */
  private static final int QUESTIONS = 10;

  /** And so often in vain before it is given up: it may be this process that has stood still. */
  private static final int LEAST_IN_VAIN = 5;

  private final NodeContext node;
  private final PeerCheck peers;
  private final Applying applying;
  private final ArrivingParts arriving;
  private List<Source> sources = List.of();
  private long index;

  /** From whom it is fetched; null if nothing is. */
  private @Nullable Source source;

  /** Null until the source has said which it has. */
  private @Nullable PartRequests parts;

  /** Others keep the log above it until this member has caught up. */
  private @Nullable SnapshotDescriptor kept;

  /** All of it is stored. Until a leader lets it be installed, it is found again and again. */
  private @Nullable SnapshotDescriptor whole;

  private boolean sourceWrites;
  private int askedInVain;
  private long writingTimeouts = WRITING_ELECTION_TIMEOUTS;
  private long progress;
  private long progressNanos;
  private long sinceNanos;
  private long heardNanos;
  private long questionNanos;
  private long keptNanos;

  public SnapshotFetch(
      NodeContext node, PeerCheck peers, Applying applying, ArrivingParts arriving) {
    this.node = node;
    this.peers = peers;
    this.applying = applying;
    this.arriving = arriving;
    this.questionNanos = node.monotonicNanos() - node.settings().electionTimeoutNanos();
  }

  public boolean isUnderWay() {
    return source != null;
  }

  /** Whether a member is giving this one a snapshot, or is writing one for it. */
  public boolean hasWillingSource() {
    return source != null && (parts != null || sourceWrites);
  }

  /** The leader says that this member needs a snapshot, and who has one. */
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
    askedInVain = 0;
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

  /** Which snapshot it has, and for its first part. */
  private void ask(Source whom) {
    long now = node.monotonicNanos();
    if (now - questionNanos >= node.settings().electionTimeoutNanos() / QUESTIONS) {
      questionNanos = now;
      askedInVain++;
      want(whom, null, node.settings().snapshotPartBytes());
    }
  }

  private void want(Source whom, @Nullable SnapshotDescriptor which, int maxBytes) {
    node.send(whom.member(), new SnapshotWanted(node.state().term(), index, which, 0, maxBytes));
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
        askedInVain = 0;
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
      present = new PartRequests(node, arriving, from.member(), given, questionNanos);
      parts = present;
      sourceWrites = false;
      askedInVain = 0;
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

  /** A part of some snapshot was stored. */
  void stored(SnapshotPartStored part) {
    PartRequests present = parts;
    Source from = source;
    if (from == null || present == null || !isSame(present.snapshot(), part.snapshot())) {
      return;
    }
    if (part.complete()) {
      parts = null; // if it cannot be installed now, it is found again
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

  /** Called often; asks for what was lost, or somebody else. */
  public void look() {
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

  /** It is needed no more, or the leader sends one itself. */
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
    return askedInVain >= LEAST_IN_VAIN
        && (node.monotonicNanos() - heardNanos >= SILENT_ELECTION_TIMEOUTS * patienceNanos
            || (!sourceWrites && hasWaited(sinceNanos, WITHOUT_ELECTION_TIMEOUTS)));
  }

  /** The next leader has to have the log above it. */
  private void askToKeep(SnapshotDescriptor present) {
    LogPosition committed = node.state().heardCommitted();
    if (source == null && node.state().log().lastIndex() >= committed.index()) {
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
