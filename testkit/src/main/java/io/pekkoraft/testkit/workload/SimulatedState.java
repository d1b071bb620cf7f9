package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.log.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of one process of a member, and how it is compared with that of the others.
 */
public interface SimulatedState {

  /**
   * @return the answer to the command
   */
  byte[] apply(CommandContext context, LogEntry entry);

  /** The newest that it knows. */
  default int version() {
    return 1;
  }

  default void useVersion(int version) {}

  /** What the state machine says about its state; 0 for nothing. */
  default long stateHash() {
    return 0;
  }

  default void timer(CommandContext context, String name) {}

  default void sessionEnded(CommandContext context, long session) {}

  /**
   * @param later runs something after so many nanoseconds, unless the process ends before
   */
  default CompletionStage<?> carryOut(Effect effect, BiConsumer<Long, Runnable> later) {
    return CompletableFuture.completedStage(null);
  }

  /**
   * @return the answer to a read
   */
  byte[] query(byte[] query);

  void writeSnapshot(OutputStream out) throws IOException;

  /** As {@link io.pekkoraft.api.StateMachine#capture}. */
  default @Nullable CapturedState capture() {
    return null;
  }

  /** Replaces the whole state by that of a snapshot, which was written at this index. */
  void restore(long index, InputStream in) throws IOException;

  /** False where it would cost too much to look at the state after every entry. */
  default boolean isComparedAt(long index) {
    return true;
  }

  /** Equal on all members that have applied the same. */
  long hash();

  /** The state as a person can read it, for the report of a difference. */
  String describe();
}
