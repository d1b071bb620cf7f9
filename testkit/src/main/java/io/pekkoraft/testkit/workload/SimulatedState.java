package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.Codec;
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
 * The state machine of one simulated process, with methods to compare its state with other members'
 * states.
 */
public interface SimulatedState {

  /** Applies a command, and returns its result. */
  byte[] apply(CommandContext context, LogEntry entry);

  /** Returns the newest version of the state machine that this code supports. */
  default int version() {
    return 1;
  }

  default void useVersion(int version) {}

  /** Returns the hash that the state machine itself reports, or 0 if it reports none. */
  default long stateHash() {
    return 0;
  }

  default void timer(CommandContext context, String name) {}

  default void sessionEnded(CommandContext context, long session) {}

  /**
   * @param later runs a task after a delay in nanoseconds, unless the process ends first
   */
  default CompletionStage<?> carryOut(Effect effect, BiConsumer<Long, Runnable> later) {
    return CompletableFuture.completedStage(null);
  }

  byte[] query(byte[] query);

  void writeSnapshot(OutputStream out) throws IOException;

  /** See {@link io.pekkoraft.api.StateMachine#capture}. */
  default @Nullable CapturedState capture() {
    return null;
  }

  /** Replaces the whole state with the snapshot that was taken at this index. */
  void restore(long index, InputStream in) throws IOException;

  /**
   * Returns whether to compare the state at this index. A large state may be compared less often,
   * to save time.
   */
  default boolean isComparedAt(long index) {
    return true;
  }

  /** Returns the serializers of a replicated state, or null if this is another kind of state. */
  default @Nullable Codec<Object> codec() {
    return null;
  }

  /** Returns whether the test supplies the value by which states are compared. */
  default boolean hasView() {
    return false;
  }

  /** Returns a hash that is equal on all members that have applied the same entries. */
  long hash();

  /** Returns a readable form of the state, for failure reports. */
  String describe();
}
