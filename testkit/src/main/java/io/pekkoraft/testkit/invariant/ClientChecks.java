package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.safety.ClientSafety;
import io.pekkoraft.testkit.workload.HashedState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Compares the outcomes that clients received with the committed entries, for every request that
 * goes through the log (invariants I17 to I19 and I21).
 */
public final class ClientChecks {
  private final Invariants invariants;
  private final ClientSafety<Long> safety;
  private final Map<Long, Operation> operations = new HashMap<>();

  /** For each operation, the value of {@link #answeredIndex()} when the operation was proposed. */
  private final Map<Long, Long> answeredBefore = new HashMap<>();

  private long answeredIndex;
  private long unanswered;

  ClientChecks(Invariants invariants) {
    this.invariants = invariants;
    this.safety = new ClientSafety<>(this::violated);
  }

  private void violated(Long id, String invariant, String what) {
    Operation operation = operations.get(id);
    throw invariants.violation(
        invariant, (operation == null ? "operation " + id : operation) + ": " + what);
  }

  public void proposed(Operation operation) {
    safety.proposed(operation.id());
    operations.put(operation.id(), operation);
    answeredBefore.put(operation.id(), answeredIndex);
    unanswered++;
  }

  /** Called once for each entry, when it is first committed on any member. */
  public void committed(LogEntry entry) {
    boolean timed =
        entry.kind() == LogEntry.Kind.SESSION && SessionRequest.isTimed(entry.payload());
    if (entry.kind() != LogEntry.Kind.COMMAND && !timed) {
      return;
    }
    long id = ByteBuffer.wrap(entry.payload()).getLong(timed ? 1 : 0);
    Operation operation = operations.get(id);
    if (operation == null && id >= HashedState.FIRST_FOR_TIMERS) {
      return; // the test client for timers has sent this command, and checks it separately
    }
    safety.committed(id, entry.index());
    long known = answeredBefore.getOrDefault(id, 0L);
    if (entry.index() <= known) {
      throw invariants.violation(
          "I21 what is asked after an answer comes after it",
          operation + " " + entry + ", though " + known + " was already known to be committed");
    }
    Objects.requireNonNull(operation).committedAt(entry.index());
  }

  public void answered(Operation operation, Outcome outcome) {
    unanswered--;
    if (outcome instanceof Outcome.Committed committed) {
      safety.acknowledged(
          operation.id(),
          committed.index(),
          () -> invariants.states().isResult(committed.index(), committed.result()));
      answeredIndex = Math.max(answeredIndex, committed.index());
    } else if (operation.certainlyFailed() && !isSkipped(operation, outcome)) {
      safety.failed(operation.id());
    }
  }

  /**
   * Returns whether an operator had the command skipped. Such a command is committed, but its
   * client is told that it was rejected.
   */
  private boolean isSkipped(Operation operation, Outcome outcome) {
    return outcome instanceof Outcome.Rejected
        && operation.committedIndex() != 0
        && invariants.commits().isSkipped(operation.committedIndex());
  }

  /** Records that a read has returned the state at this index. */
  void shown(long index) {
    answeredIndex = Math.max(answeredIndex, index);
  }

  /** Returns the highest index that any client knows to be committed. */
  long answeredIndex() {
    return answeredIndex;
  }

  /** Returns the number of proposed operations. */
  public long proposed() {
    return operations.size();
  }

  /** Returns the number of pending operations. */
  public long unanswered() {
    return unanswered;
  }
}
