package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.apply.OwnResults;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds local reads whose read index is known. Each read is passed to the state machine after the
 * entries up to that index, so the read sees their results.
 */
public final class Reads {

  private final NodePorts ports;
  private final Applying applying;
  private final OwnResults results;
  private final Freshness handedFreshness;
  private final Freshness appliedFreshness;

  /** The reads by read index, each list in order of arrival. No list is empty. */
  private final NavigableMap<Long, List<ReadRequest>> waiting = new TreeMap<>();

  public Reads(NodeContext node, NodePorts ports, Applying applying, OwnResults results) {
    this.ports = ports;
    this.applying = applying;
    this.results = results;
    this.handedFreshness = new Freshness(node, applying::handedIndex);
    this.appliedFreshness = new Freshness(node, applying::appliedIndex);
  }

  /**
   * Accepts a read if this member can determine its read index locally.
   *
   * @param proveFreshness called before the age of the state is checked
   * @return false if the leader has to be asked
   */
  public boolean takeWithoutLeader(ReadRequest read, Runnable proveFreshness) {
    applying.handDeferred(); // Apply deferred entries first, or the state would look older.
    ReadConsistency consistency = read.consistency();
    long index = Freshness.UNKNOWN;
    if (consistency instanceof ReadConsistency.Local) {
      index = 0;
    } else if (consistency instanceof ReadConsistency.NotBefore bound) {
      index = bound.index();
    } else if (consistency instanceof ReadConsistency.AtMost bound) {
      proveFreshness.run();
      index = handedFreshness.indexNoOlderThan(bound.age());
    }
    if (index != Freshness.UNKNOWN) {
      await(index, read);
    }
    return index != Freshness.UNKNOWN;
  }

  /**
   * Records that the index covers all writes completed before the given time, on this member's
   * clock.
   */
  public void provenFresh(long index, long atNanos) {
    handedFreshness.proven(index, atNanos);
    appliedFreshness.proven(index, atNanos);
  }

  /**
   * Called when an idle group falls asleep, which means that it stops its heartbeats, and when it
   * wakes. When a read checks the age of the state, the time asleep is included. When the status
   * reports the age, that time is left out.
   */
  public void sleeps(boolean asleep) {
    if (asleep) {
      appliedFreshness.pause();
    } else {
      appliedFreshness.resume();
    }
  }

  /**
   * Returns the maximum age of the applied state, excluding time asleep, or null if it is unknown.
   */
  public @Nullable Duration appliedAge() {
    return appliedFreshness.age();
  }

  /** Returns whether a read waits for a later entry, or a waiter of the state machine for any. */
  public boolean awaitEntriesAfter(long index) {
    return waiting.higherKey(index) != null || ports.hasWaiters();
  }

  /** Queues the read until the state includes the entry at {@code index}. */
  void await(long index, ReadRequest read) {
    waiting.computeIfAbsent(index, absent -> new ArrayList<>()).add(read);
  }

  /**
   * Releases the reads whose index has been reached. Called after each message. Reads also wait
   * while the log is replayed after a rollback of the state, so that a read never sees an older
   * state than an earlier read saw.
   */
  public void proceed() {
    if (waiting.isEmpty()) {
      return;
    }
    applying.handDeferred();
    StoppedApplying stopped = applying.stopped();
    if (stopped != null) {
      refuseAll(new Outcome.MemberFailed(stopped.toString()));
      return;
    }
    if (results.isContradicted()) {
      refuseAll(new Outcome.MemberFailed(results.trouble()));
      return;
    }
    long handed = applying.handedIndex();
    if (applying.isReplaying(handed) || results.awaitsComparison(handed)) {
      return;
    }
    List<ReadRequest> ready = new ArrayList<>();
    while (!waiting.isEmpty() && waiting.firstKey() <= handed) {
      for (ReadRequest read : waiting.pollFirstEntry().getValue()) {
        if (read.isBarrier()) {
          read.complete(new ReadOutcome.Answered(handed, new byte[0]));
        } else {
          ready.add(read);
        }
      }
    }
    if (!ready.isEmpty()) {
      ports.query(ready);
    }
  }

  /** Describes why the read is pending, or returns an empty string if it is not held here. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  public String awaited(ClientRequest read) {
    return waiting.entrySet().stream()
        .filter(at -> at.getValue().stream().anyMatch(one -> one == read))
        .map(at -> "entry " + at.getKey() + " to be committed and applied here")
        .findFirst()
        .orElse("");
  }

  /** Drops the reads that have timed out. */
  public void forgetDone() {
    waiting.values().forEach(reads -> reads.removeIf(ReadRequest::isDone));
    waiting.values().removeIf(List::isEmpty);
  }

  public void refuseAll(Outcome outcome) {
    waiting.values().forEach(reads -> reads.forEach(read -> read.complete(outcome)));
    waiting.clear();
  }
}
