package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.workload.HashedState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Compares what clients were told with what was committed: I17 to I19, and I21 for every request
 * that goes through the log.
 */
public final class ClientChecks {
  private final Invariants invariants;
  private final Map<Long, Operation> operations = new HashMap<>();

  /** For each operation, the highest index that any client had been told of when it began. */
  private final Map<Long, Long> answeredBefore = new HashMap<>();

  private long answeredIndex;
  private long unanswered;

  ClientChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  public void proposed(Operation operation) {
    operations.put(operation.id(), operation);
    answeredBefore.put(operation.id(), answeredIndex);
    unanswered++;
  }

  /** An entry is committed for the first time. */
  public void committed(LogEntry entry) {
    boolean timed =
        entry.kind() == LogEntry.Kind.SESSION && SessionRequest.isTimed(entry.payload());
    if (entry.kind() != LogEntry.Kind.COMMAND && !timed) {
      return;
    }
    long id = ByteBuffer.wrap(entry.payload()).getLong(timed ? 1 : 0);
    Operation operation = operations.get(id);
    if (operation == null && id >= HashedState.FIRST_FOR_TIMERS) {
      return; // of clients that see to it themselves
    }
    if (operation == null) {
      throw invariants.violation(
          "I19 every command was proposed", "operation " + id + " in " + entry);
    }
    if (operation.committedIndex() != 0) {
      throw invariants.violation(
          "I19 a command proposed once is committed once", operation + " " + entry);
    }
    if (operation.certainlyFailed()) {
      throw invariants.violation(
          "I19 what certainly failed has no effect", operation + " " + entry);
    }
    long known = answeredBefore.getOrDefault(id, 0L);
    if (entry.index() <= known) {
      throw invariants.violation(
          "I21 what is asked after an answer comes after it",
          operation + " " + entry + ", though " + known + " was known");
    }
    operation.committedAt(entry.index());
  }

  public void answered(Operation operation, Outcome outcome) {
    unanswered--;
    if (outcome instanceof Outcome.Committed committed) {
      if (operation.committedIndex() != committed.index()) {
        throw invariants.violation("I17 what is acknowledged is committed", operation.toString());
      }
      if (!invariants.states().isResult(committed.index(), committed.result())) {
        throw invariants.violation("I17 the answer is the result", operation.toString());
      }
      answeredIndex = Math.max(answeredIndex, committed.index());
    } else if (operation.certainlyFailed()
        && operation.committedIndex() != 0
        && !(outcome instanceof Outcome.Rejected
            && invariants.commits().isSkipped(operation.committedIndex()))) {
      throw invariants.violation("I19 what certainly failed has no effect", operation.toString());
    }
  }

  /** A read has shown the state of this entry. */
  void shown(long index) {
    answeredIndex = Math.max(answeredIndex, index);
  }

  /** The last entry that a client knows to be committed. */
  long answeredIndex() {
    return answeredIndex;
  }

  /** How many there were. */
  public long proposed() {
    return operations.size();
  }

  /** Operations whose client waits. */
  public long unanswered() {
    return unanswered;
  }
}
