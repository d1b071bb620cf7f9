package io.pekkoraft.client;

import io.pekkoraft.machine.SessionTable;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Numbers the commands of a session, and decides which of them may be sent. The group stores the
 * answers to the session's commands from the oldest unanswered command onwards, and has limited
 * room for them. It would refuse a command whose number is too far ahead of that oldest one, and
 * each refusal costs a log entry. Such commands therefore wait here. Not thread-safe.
 */
final class SessionWindow {

  /** A narrowed window grows by one after this many answers. */
  private static final int ANSWERS_TO_GROW = 4;

  private final Set<Long> unanswered = new HashSet<>();
  private final NavigableMap<Long, CompletableFuture<Void>> held = new TreeMap<>();
  private long nextNumber = 1;
  private long firstUnanswered = 1;
  private long width = SessionTable.MAX_ANSWERS;
  private long answers;

  boolean isEmpty() {
    return unanswered.isEmpty();
  }

  int size() {
    return unanswered.size();
  }

  /** Whether the group can keep the answer to one more command. */
  boolean hasRoom() {
    return nextNumber - firstUnanswered() < SessionTable.MAX_ANSWERS;
  }

  /** Adds a command and returns its number. */
  long add() {
    unanswered.add(nextNumber);
    return nextNumber++;
  }

  long firstUnanswered() {
    return firstUnanswered;
  }

  boolean maySend(long number) {
    return number - firstUnanswered() < width;
  }

  /**
   * Returns the future on which a command waits until it may be sent. {@link #answered} returns
   * that future when the wait is over.
   */
  CompletableFuture<Void> turn(long number) {
    return held.computeIfAbsent(number, first -> new CompletableFuture<>());
  }

  /**
   * Handles a command that the group refused for lack of room. The window shrinks to end before
   * that command.
   */
  void refused(long number) {
    width = Math.max(1, Math.min(width, number - firstUnanswered()));
  }

  /**
   * Records that a command has ended and will not be retried.
   *
   * @return the futures of the waiting commands that may now be sent; the caller completes them
   */
  List<CompletableFuture<Void>> answered(long number) {
    unanswered.remove(number);
    while (firstUnanswered < nextNumber && !unanswered.contains(firstUnanswered)) {
      firstUnanswered++;
    }
    held.remove(number);
    if (++answers % ANSWERS_TO_GROW == 0 && width < SessionTable.MAX_ANSWERS) {
      width++;
    }
    if (held.isEmpty()) {
      return List.of();
    }
    var due = held.headMap(firstUnanswered() + width);
    List<CompletableFuture<Void>> turns = List.copyOf(due.values());
    due.clear();
    return turns;
  }
}
