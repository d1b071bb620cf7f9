package io.pekkoraft.machine;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.FileBackedState;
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
 * The state machine as the {@link Applier} calls it. An implementation passes the calls on to the
 * application's code, and tells the observers.
 */
public interface MachineAdapter {

  /** The newest that it knows; always the same. */
  int version();

  /** Of the state; 0 if there is none. */
  default long stateHash() {
    return 0;
  }

  /** Null if equal results have equal bytes on all members. */
  default @Nullable VaryingResults varyingResults() {
    return null;
  }

  /** This one is in force from here on. */
  void useVersion(int version);

  /**
   * @return the answer to the command, not null
   */
  byte[] apply(CommandContext context, LogEntry command);

  /** A timer's time has come. */
  void timer(CommandContext context, String name);

  void sessionEnded(CommandContext context, long session);

  /** Begins to do what the state machine wants done. */
  CompletionStage<?> carryOut(Effect effect);

  /**
   * @return the answer to a read, not null
   */
  byte[] query(byte[] query);

  void writeSnapshot(OutputStream out) throws IOException;

  /**
   * @return null if the state is in memory alone
   */
  default @Nullable DurableState store() {
    return null;
  }

  /** An entry went by whose effect the store holds since an earlier run. */
  default void held(LogEntry entry) {}

  /**
   * @return null if the state can only be written while nothing is applied
   */
  default @Nullable CapturedState capture() throws IOException {
    return null;
  }

  /**
   * @param index up to where the state goes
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

  /** An entry has had its effect, if it has one; nobody was answered yet. */
  default void applied(LogEntry entry, byte[] result) {}
}
