package io.pekkoraft.testkit.invariant;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.safety.ClientSafety;
import io.pekkoraft.testkit.workload.CommandNumbers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a session's command takes effect once, and that retries get the same result
 * (invariant I20).
 */
public final class SessionChecks {
  private final Invariants invariants;
  private final ClientSafety<Long> safety;

  /**
   * For each log index, a hash of the session table, taken on the first member that applied the
   * entry at that index.
   */
  private final Map<Long, Long> tables = new HashMap<>();

  SessionChecks(Invariants invariants) {
    this.invariants = invariants;
    this.safety =
        new ClientSafety<>((operation, invariant, what) -> {
          throw invariants.violation(invariant, "operation " + operation + " " + what);
        });
  }

  /**
   * Called when a member has applied a {@code SESSION} entry.
   *
   * @param command the command that the state machine received, or null if the state machine was
   *     not called
   */
  public void applied(
      SimulatedMember node, LogEntry entry, @Nullable LogEntry command, ProtocolState own) {
    long operation = command == null ? CommandNumbers.NONE : CommandNumbers.idOf(command.payload());
    if (operation != CommandNumbers.NONE) {
      safety.tookEffect(operation, entry.index());
    }
    checkTable(node, entry, own);
    long stamp = SessionEntry.ofPayload(entry.payload()).logTimeNanos();
    invariants.check(
        stamp == own.logTimeNanos() || stamp == SessionEntry.UNKNOWN,
        "I20 log time never goes back",
        node,
        () -> stamp + " in " + entry + " after " + own.logTimeNanos());
  }

  private void checkTable(SimulatedMember node, LogEntry entry, ProtocolState own) {
    // When an operator has a command skipped, the members learn of it at different times, so their
    // stored replies can differ. Sessions are therefore compared only until the first skip.
    // The same holds once two builds have written one reply differently.
    if (invariants.commits().skips().isEmpty() && !invariants.states().haveResultsVaried()) {
      long hash = hash(own);
      Long first = tables.putIfAbsent(entry.index(), hash);
      invariants.check(
          first == null || first == hash,
          "I20 all members hold the same sessions",
          node,
          () -> "after " + entry);
    }
  }

  private static long hash(ProtocolState own) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      own.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ChainHash.xxh64(out.toByteArray(), 0, out.size(), 0);
  }

  /**
   * Checks the final outcome that a client has received.
   *
   * @param operation the command's number
   * @param doubtful whether an earlier attempt to send the command may have taken effect
   */
  public void answered(long operation, Outcome outcome, boolean doubtful) {
    Long effect = safety.effectOf(operation);
    boolean right =
        outcome instanceof Outcome.Committed committed
            ? effect != null
                && effect == committed.index()
                && invariants.states().isResult(committed.index(), committed.result())
            : effect == null || doubtful;
    if (!right) {
      throw invariants.violation(
          "I20 a session is told what became of its command",
          "operation " + operation + ", which took effect at " + effect + ", was told " + outcome);
    }
  }
}
