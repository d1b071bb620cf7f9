package io.pekkoraft.role.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Batches the reads that wait for a read index. A round is one request for a read index, which
 * serves one batch. Only one round is in flight at a time, and a read that arrives meanwhile joins
 * the next one. It must not join the round in flight, because that round's index may miss writes
 * that were confirmed before the read arrived.
 */
final class ReadRounds<T> {
  private List<T> queued = new ArrayList<>();
  private List<T> inFlight = new ArrayList<>();

  void join(T read) {
    queued.add(read);
  }

  boolean isUnderWay() {
    return !inFlight.isEmpty();
  }

  /**
   * Starts a round if reads are queued and none is in flight. Returns true if the caller must now
   * send the request.
   */
  boolean begin() {
    if (isUnderWay() || queued.isEmpty()) {
      return false;
    }
    List<T> none = inFlight;
    inFlight = queued;
    queued = none;
    return true;
  }

  /** Ends the current round, and returns its reads. */
  List<T> end() {
    List<T> answered = inFlight;
    inFlight = new ArrayList<>();
    return answered;
  }

  /** Removes and returns all reads, in order of arrival. */
  List<T> takeAll() {
    List<T> all = end();
    all.addAll(queued);
    queued.clear();
    return all;
  }

  void removeIf(Predicate<T> isDone) {
    inFlight.removeIf(isDone);
    queued.removeIf(isDone);
  }

  boolean hasAny(Predicate<T> matches) {
    return inFlight.stream().anyMatch(matches) || queued.stream().anyMatch(matches);
  }

  /** Returns the first trace context in the current round, or an empty string. */
  String firstTrace(Function<T, String> context) {
    for (T read : inFlight) {
      String trace = context.apply(read);
      if (!trace.isEmpty()) {
        return trace;
      }
    }
    return "";
  }

  /** Returns whether all reads of the current round satisfy the condition. */
  boolean allAsking(Predicate<T> condition) {
    return inFlight.stream().allMatch(condition);
  }
}
