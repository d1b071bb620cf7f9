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
 * Requests the parts of one snapshot from a peer. Several requests are in flight at once. Each part
 * is verified before it is stored, and requested again if it is lost.
 */
final class PartRequests {

  /**
   * A missing part is requested again after one election timeout, then after two, and then after
   * four.
   */
  private static final int MAX_DOUBLINGS = 2;

  private record Request(long end, long atNanos, long number) {}

  private final NodeContext node;
  private final ArrivingParts arriving;
  private final NodeId source;
  private final SnapshotDescriptor snapshot;
  private final PartWindow window;
  private final long beganNanos;

  /** The pending requests, by offset. */
  private final TreeMap<Long, Request> inFlight = new TreeMap<>();

  /** The parts that arrived out of order, by offset. */
  private final TreeMap<Long, Bytes> early = new TreeMap<>();

  private long next;
  private long arrived;
  private long stored;
  private int storing;

  /**
   * Whether this member knows yet how much of the snapshot is on its disk. It may have stored some
   * parts before a restart.
   */
  private boolean known;

  private long requestCount;
  private long progressedNanos;
  private long repeatedNanos;
  private int retries;

  /**
   * @param askedNanos when the first part was requested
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
    this.progressedNanos = beganNanos;
    this.repeatedNanos = beganNanos;
    this.next = Math.min(snapshot.length(), window.partBytes());
    inFlight.put(0L, new Request(next, askedNanos, requestCount));
  }

  SnapshotDescriptor snapshot() {
    return snapshot;
  }

  /**
   * Returns whether to give up on a silent source. The silence must have lasted for the given time.
   * It must also have lasted as long as the transfer ran before the silence, because starting over
   * would take about that long. Some retries must have failed too, because this process may merely
   * have been paused.
   */
  boolean isSilentFor(long atLeastNanos) {
    long silentNanos = node.monotonicNanos() - progressedNanos;
    return storing == 0
        && retries >= MAX_DOUBLINGS
        && silentNanos >= Math.max(atLeastNanos, progressedNanos - beganNanos);
  }

  // --- requesting parts

  private void proceed() {
    while (known && next < snapshot.length() && (next == stored || window.fits(next - stored))) {
      long end = Math.min(snapshot.length(), next + window.partBytes());
      ask(next, end);
      next = end;
    }
  }

  private void ask(long offset, long end) {
    inFlight.put(offset, new Request(end, node.monotonicNanos(), ++requestCount));
    node.send(
        source,
        new SnapshotWanted(
            node.state().term(), snapshot.index(), snapshot, offset, (int) (end - offset)));
  }

  private void resumeAt(long offset) {
    inFlight.clear();
    early.clear();
    next = offset;
    arrived = offset;
    stored = offset;
    known = true;
    proceed();
  }

  void repeatLost() {
    long patienceNanos = node.settings().electionTimeoutNanos() << Math.min(retries, MAX_DOUBLINGS);
    long now = node.monotonicNanos();
    long sinceNanos = now - (repeatedNanos - progressedNanos > 0 ? repeatedNanos : progressedNanos);
    if (storing == 0 && sinceNanos >= patienceNanos) {
      repeatedNanos = now;
      retries++;
      window.lost();
      resumeAt(arrived);
    }
  }

  // --- receiving parts

  void on(SnapshotPart part) {
    Request asked = part.isWhole() ? inFlight.remove(part.offset()) : null;
    if (asked == null) {
      return;
    }
    long now = node.monotonicNanos();
    progressedNanos = now;
    retries = 0;
    window.answered(now - asked.atNanos(), asked.atNanos());
    early.put(part.offset(), part.bytes());
    long end = part.offset() + part.bytes().length();
    if (end < asked.end()) {
      ask(end, asked.end()); // the source uses a smaller part size
    }
    askAgainBefore(part.offset(), asked.number());
    store();
    proceed();
  }

  /**
   * Repeats the unanswered requests that were sent before the one just answered, because they are
   * presumably lost.
   */
  private void askAgainBefore(long offset, long number) {
    for (Map.Entry<Long, Request> one : List.copyOf(inFlight.headMap(offset).entrySet())) {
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
   * Called when a part has been stored.
   *
   * @return false if the complete file has failed verification
   */
  boolean stored(SnapshotPartStored part) {
    if (!known && part.nextOffset() > arrived) {
      node.observer().resumesFetch(snapshot, part.nextOffset());
    }
    storing = Math.max(0, storing - 1);
    known = true;
    progressedNanos = node.monotonicNanos();
    if (part.nextOffset() == 0 && arrived == snapshot.length()) {
      return false;
    }
    if (part.nextOffset() > arrived && FileList.isList(snapshot.contentHash())) {
      resumeAt(part.nextOffset()); // this member already has the files before that offset
      return true;
    }
    if (storing == 0 && part.nextOffset() != arrived) {
      resumeAt(part.nextOffset()); // more was stored before this member restarted
    } else {
      stored = part.nextOffset();
      proceed();
    }
    return true;
  }
}
