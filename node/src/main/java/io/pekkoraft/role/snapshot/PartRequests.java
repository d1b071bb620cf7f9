package io.pekkoraft.role.snapshot;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand.SnapshotPartStored;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.role.context.NodeContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parts of one snapshot that a member asks another for. Several are on their way at once; each
 * is checked before it is stored, and asked for again if it is lost.
 */
final class PartRequests {

  /** What does not come is asked for again after an election timeout, then after two, then four. */
  private static final int MOST_DOUBLINGS = 2;

  private record Asked(long end, long atNanos, long number) {}

  private final NodeContext node;
  private final ArrivingParts arriving;
  private final NodeId source;
  private final SnapshotDescriptor snapshot;
  private final PartWindow window;
  private final long beganNanos;

  /** Parts on their way, by where they begin. */
  private final TreeMap<Long, Asked> underWay = new TreeMap<>();

  /** Those that came sooner than one that belongs before them. */
  private final TreeMap<Long, Bytes> early = new TreeMap<>();

  private long next;
  private long arrived;
  private long stored;
  private int storing;

  /** The disk has said how much is there: an earlier start may have stored some. */
  private boolean known;

  private long questions;
  private long movedNanos;
  private long repeatedNanos;
  private int repetitions;

  /**
   * @param askedNanos when its first part was asked for
   */
  PartRequests(
      NodeContext node,
      ArrivingParts arriving,
      NodeId source,
      SnapshotDescriptor snapshot,
      long askedNanos) {
    this.node = node;
    this.arriving = arriving;
    this.source = source;
    this.snapshot = snapshot;
    this.window = new PartWindow(node);
    this.beganNanos = node.monotonicNanos();
    this.movedNanos = beganNanos;
    this.repeatedNanos = beganNanos;
    this.next = Math.min(snapshot.length(), window.partBytes());
    underWay.put(0L, new Asked(next, askedNanos, questions));
  }

  SnapshotDescriptor snapshot() {
    return snapshot;
  }

  /**
   * Whether nothing has come for so long, and for as long as parts came: then to begin again takes
   * about as long as to wait. Only if it was asked for again: this process may have stood still.
   */
  boolean isSilentFor(long atLeastNanos) {
    long silentNanos = node.monotonicNanos() - movedNanos;
    return storing == 0
        && repetitions >= MOST_DOUBLINGS
        && silentNanos >= Math.max(atLeastNanos, movedNanos - beganNanos);
  }

  // --- asking

  private void proceed() {
    while (known && next < snapshot.length() && (next == stored || window.fits(next - stored))) {
      long end = Math.min(snapshot.length(), next + window.partBytes());
      ask(next, end);
      next = end;
    }
  }

  private void ask(long offset, long end) {
    underWay.put(offset, new Asked(end, node.monotonicNanos(), ++questions));
    node.send(
        source,
        new SnapshotWanted(
            node.state().term(), snapshot.index(), snapshot, offset, (int) (end - offset)));
  }

  private void goOnFrom(long offset) {
    underWay.clear();
    early.clear();
    next = offset;
    arrived = offset;
    stored = offset;
    known = true;
    proceed();
  }

  void repeatLost() {
    long patienceNanos =
        node.settings().electionTimeoutNanos() << Math.min(repetitions, MOST_DOUBLINGS);
    long now = node.monotonicNanos();
    long sinceNanos = now - (repeatedNanos - movedNanos > 0 ? repeatedNanos : movedNanos);
    if (storing == 0 && sinceNanos >= patienceNanos) {
      repeatedNanos = now;
      repetitions++;
      window.lost();
      goOnFrom(arrived);
    }
  }

  // --- what comes

  void on(SnapshotPart part) {
    Asked asked = part.isWhole() ? underWay.remove(part.offset()) : null;
    if (asked == null) {
      return;
    }
    long now = node.monotonicNanos();
    movedNanos = now;
    repetitions = 0;
    window.answered(now - asked.atNanos(), asked.atNanos());
    early.put(part.offset(), part.bytes());
    long end = part.offset() + part.bytes().length();
    if (end < asked.end()) {
      ask(end, asked.end()); // the parts of its source are smaller
    }
    askAgainBefore(part.offset(), asked.number());
    store();
    proceed();
  }

  /** What was asked for earlier, and has not come, is lost. */
  private void askAgainBefore(long offset, long number) {
    for (Map.Entry<Long, Asked> one : List.copyOf(underWay.headMap(offset).entrySet())) {
      if (one.getValue().number() < number) {
        ask(one.getKey(), one.getValue().end());
      }
    }
  }

  private void store() {
    for (Bytes bytes = early.remove(arrived); bytes != null; bytes = early.remove(arrived)) {
      storing++;
      long term = node.state().term();
      boolean isLed = node.contact().leaderOf(term) != null;
      arriving.store(snapshot, arrived, bytes, isLed ? term : 0, node.contact().sentNanos());
      arrived += bytes.length();
    }
  }

  /**
   * One was stored.
   *
   * @return false if what is there is not the snapshot
   */
  boolean stored(SnapshotPartStored part) {
    if (!known && part.nextOffset() > arrived) {
      node.observer().resumesFetch(snapshot, part.nextOffset());
    }
    storing = Math.max(0, storing - 1);
    known = true;
    movedNanos = node.monotonicNanos();
    if (part.nextOffset() == 0 && arrived == snapshot.length()) {
      return false;
    }
    if (part.nextOffset() > arrived && FileList.isList(snapshot.contentHash())) {
      goOnFrom(part.nextOffset()); // this member already has the files up to there
      return true;
    }
    if (storing == 0 && part.nextOffset() != arrived) {
      goOnFrom(part.nextOffset()); // an earlier start has stored more
    } else {
      stored = part.nextOffset();
      proceed();
    }
    return true;
  }
}
