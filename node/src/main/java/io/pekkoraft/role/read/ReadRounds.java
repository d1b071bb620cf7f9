package io.pekkoraft.role.read;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Reads that wait to be told up to where the state has to be applied. One round of asking is under
 * way at a time; a read that arrives meanwhile joins the next one. It never joins a round whose
 * question has been sent, because that answer may be older than the read.
 */
final class ReadRounds<T> {
  private List<T> joining = new ArrayList<>();
  private List<T> asking = new ArrayList<>();

  void join(T read) {
    joining.add(read);
  }

  boolean isUnderWay() {
    return !asking.isEmpty();
  }

  /**
   * @return true if a question has to be sent now: somebody waits, and none is under way
   */
  boolean begin() {
    if (isUnderWay() || joining.isEmpty()) {
      return false;
    }
    List<T> none = asking;
    asking = joining;
    joining = none;
    return true;
  }

  /** For whom the question was that has been answered. */
  List<T> end() {
    List<T> answered = asking;
    asking = new ArrayList<>();
    return answered;
  }

  /** All who wait, in the order in which they came; nobody waits any more. */
  List<T> takeAll() {
    List<T> all = end();
    all.addAll(joining);
    joining.clear();
    return all;
  }

  void removeIf(Predicate<T> isDone) {
    asking.removeIf(isDone);
    joining.removeIf(isDone);
  }

  /** Whether anybody like this waits. */
  boolean hasAny(Predicate<T> like) {
    return asking.stream().anyMatch(like) || joining.stream().anyMatch(like);
  }

  /** The context of the first one that is traced of those who ask now; empty if none is. */
  String firstTrace(Function<T, String> context) {
    for (T read : asking) {
      String trace = context.apply(read);
      if (!trace.isEmpty()) {
        return trace;
      }
    }
    return "";
  }

  /** Whether this holds for all who ask now. */
  boolean allAsking(Predicate<T> condition) {
    return asking.stream().allMatch(condition);
  }
}
