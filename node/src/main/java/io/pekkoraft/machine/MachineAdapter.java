package io.pekkoraft.machine;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The interface through which the {@link Applier} calls the state machine. An implementation passes
 * the calls on to the application's code, and notifies the member's observers.
 */
public interface MachineAdapter {

  /** Returns the newest version that the state machine supports. The value never changes. */
  int version();

  /** See {@link UsesAgenda#agendaVersion}. */
  default int agendaVersion() {
    return UsesAgenda.NEVER;
  }

  /** Returns a hash of the state, or 0 if the state machine provides none. */
  default long stateHash() {
    return 0;
  }

  /**
   * Returns the helper for results whose bytes differ between members, or null if equal results
   * have equal bytes on all members.
   */
  default @Nullable VaryingResults varyingResults() {
    return null;
  }

  /** Returns whether the state machine is a {@link io.pekkoraft.api.TypedStateMachine}. */
  default boolean isTyped() {
    return false;
  }

  /** Returns the hash of the result of the entry that was just applied. */
  default long digestOf(byte[] result) {
    return ChainHash.xxh64(result, 0, result.length, 0);
  }

  /** Returns the digests of the state machine's values, or null if its bytes are compared. */
  default @Nullable ComparedByValue comparedByValue() {
    VaryingResults varying = varyingResults();
    return varying == null ? null : varying.digests();
  }

  /** Switches the state machine to the given version. */
  void useVersion(int version);

  /**
   * @return the answer to the command, not null
   */
  byte[] apply(CommandContext context, LogEntry command);

  /** Called when a timer fires. */
  void timer(CommandContext context, String name);

  void sessionEnded(CommandContext context, long session);

  /** Starts an effect that the state machine has requested. */
  CompletionStage<?> carryOut(Effect effect);

  /** Called when an attempt to carry out an effect has failed. */
  default void effectFailed(Effect effect, Throwable cause, boolean isFirst) {}

  /**
   * @return the answer to a read, not null
   */
  byte[] query(byte[] query);

  void writeSnapshot(OutputStream out) throws IOException;

  /** Returns the state machine's own store, or null if the state is only in memory. */
  default @Nullable DurableState store() {
    return null;
  }

  /** Called for an entry that is not applied because the store already includes it. */
  default void held(LogEntry entry) {}

  /** Captures the state for writing in the background. Returns null if that is not supported. */
  default @Nullable CapturedState capture() throws IOException {
    return null;
  }

  /**
   * @param index the last entry that the snapshot includes
   */
  void restore(long index, InputStream in) throws IOException;

  /** Restores a snapshot that is a list of files. */
  default void restoreFiles(List<StateFile> files) throws IOException {
    if (!(store() instanceof FileBackedState store)) {
      throw new IOException(
          "the snapshot is a list of files: start this member with a state machine that implements"
              + " FileBackedState");
    }
    store.restoreFiles(files);
  }

  /** See {@link SessionUsage}. */
  default void sessionsUse(long bytes, long keyLimitBytes, Predicate<String> knowsKey) {}

  /** Called after an entry was applied, and before its request is answered. */
  default void applied(LogEntry entry, byte[] result) {}
}
