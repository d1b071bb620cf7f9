package io.pekkoraft.role.read;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.RaftRequest;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.role.apply.Applying;
import io.pekkoraft.role.context.NodeContext;
import io.pekkoraft.role.context.NodePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads of this node's clients of which it is known what the state has to hold. They go to the
 * state machine behind the entries that they wait for, so that it has applied those when it is
 * asked.
 */
public final class Reads {

  private final NodePorts ports;
  private final Applying applying;
  private final Freshness handedFreshness;
  private final Freshness appliedFreshness;

  /** By the index that they wait for, and then in the order of their arrival. No list is empty. */
  private final NavigableMap<Long, List<ReadRequest>> waiting = new TreeMap<>();

  public Reads(NodeContext node, NodePorts ports, Applying applying) {
    this.ports = ports;
    this.applying = applying;
    this.handedFreshness = new Freshness(node, applying::handedIndex);
    this.appliedFreshness = new Freshness(node, applying::appliedIndex);
  }

  /**
   * Takes a read if this member knows by itself which entry the read has to see.
   *
   * @param proveFreshness called before the age of the state is looked at
   * @return false if the leader has to be asked
   */
  public boolean takeWithoutLeader(ReadRequest read, Runnable proveFreshness) {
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

  /** A state with this entry has all that was answered up to then, by this member's clock. */
  public void provenFresh(long index, long atNanos) {
    handedFreshness.proven(index, atNanos);
    appliedFreshness.proven(index, atNanos);
  }

  /** The member falls asleep, or wakes. Reads count the time between, but the status does not. */
  public void sleeps(boolean asleep) {
    if (asleep) {
      appliedFreshness.pause();
    } else {
      appliedFreshness.resume();
    }
  }

  /** How old the applied state is at most, without the time asleep; null if that is not known. */
  public @Nullable Duration appliedAge() {
    return appliedFreshness.age();
  }

  /** The read is answered when the state holds the entry at {@code index}. */
  void await(long index, ReadRequest read) {
    waiting.computeIfAbsent(index, absent -> new ArrayList<>()).add(read);
  }

  /**
   * Called when a message has been handled: the state machine may have been given more. No read
   * sees an older state than one before.
   */
  public void proceed() {
    if (waiting.isEmpty()) {
      return;
    }
    StoppedApplying stopped = applying.stopped();
    if (stopped != null) {
      refuseAll(new Outcome.MemberFailed(stopped.toString()));
      return;
    }
    long handed = applying.handedIndex();
    if (applying.isPast(handed)) {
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

  /** What a read waits for that is held here. */
  public String awaited(ClientRequest read) {
    return waiting.entrySet().stream()
        .filter(at -> at.getValue().stream().anyMatch(one -> RaftRequest.original(one) == read))
        .map(at -> "entry " + at.getKey() + " to be committed and applied here")
        .findFirst()
        .orElse("");
  }

  /** Forgets those whose deadline has answered them. */
  public void forgetDone() {
    waiting.values().forEach(reads -> reads.removeIf(ReadRequest::isDone));
    waiting.values().removeIf(List::isEmpty);
  }

  public void refuseAll(Outcome outcome) {
    waiting.values().forEach(reads -> reads.forEach(read -> read.complete(outcome)));
    waiting.clear();
  }
}
