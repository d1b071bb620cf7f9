package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.log.LogEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * The state for tests of Raft itself. It is a {@link HashStateMachine}, so states are cheap to
 * compare. Optionally, the commands are also applied to a {@link CoordinationTable}, which is the
 * state machine that grants leases.
 */
public final class HashedState implements SimulatedState {
  private final HashStateMachine machine = new HashStateMachine();
  private final CoordinationTable table = new CoordinationTable();
  private final boolean commandsAreForTheTable;
  private final int version;
  private final int ballastBytes;
  private int inForce = 1;
  private int attempts;

  /**
   * Commands whose {@linkplain CommandNumbers operation number} is at least this value also start
   * or cancel a timer.
   */
  public static final long FIRST_FOR_TIMERS = 1L << 41;

  private static final int TIMERS = 5;
  private static final int LONGEST_MILLIS = 8_000;

  /**
   * @param version the newest supported version. Each version produces different hashes
   * @param ballastBytes the number of padding bytes in each snapshot
   */
  public HashedState(boolean commandsAreForTheTable, int version, int ballastBytes) {
    this.commandsAreForTheTable = commandsAreForTheTable;
    this.version = version;
    this.ballastBytes = ballastBytes;
  }

  public CoordinationTable table() {
    return table;
  }

  @Override
  public int version() {
    return version;
  }

  @Override
  public long stateHash() {
    return hash();
  }

  @Override
  public void useVersion(int now) {
    inForce = now;
  }

  @Override
  public byte[] apply(CommandContext context, LogEntry entry) {
    byte[] command = entry.payload();
    if (inForce > 1 || context.version() > 1) {
      machine.apply(context.version(), bytes(inForce));
    }
    byte[] result = machine.apply(entry.index(), command);
    long operation = CommandNumbers.idOf(command);
    if (operation >= FIRST_FOR_TIMERS) {
      String name = "timer " + operation % TIMERS;
      if (operation % 4 == 3) {
        context.cancelTimer(name);
      } else {
        context.startTimer(name, Duration.ofMillis(operation * 7_919 % LONGEST_MILLIS));
      }
      if (operation % 5 == 1) {
        context.effect(bytes(operation));
      }
    }
    if (commandsAreForTheTable) {
      table.apply(entry.index(), Arrays.copyOfRange(command, Long.BYTES, command.length));
    }
    return result;
  }

  /** Adds the timer's name to the hash. About one time in three, it also starts the timer again. */
  @Override
  public void timer(CommandContext context, String name) {
    machine.apply(context.index(), bytes(name.hashCode()));
    if (context.index() % 3 == 0) {
      context.startTimer(name, Duration.ofMillis(context.index() % 2 * 500));
    }
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    machine.apply(context.index(), bytes(session));
  }

  /** Completes after a delay, and fails about one attempt in three. */
  @Override
  public CompletionStage<?> carryOut(Effect effect, BiConsumer<Long, Runnable> later) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    long attempt = effect.index() + ++attempts;
    later.accept(
        attempt * 7_919 % 200 * 1_000_000,
        () -> {
          if (attempt % 3 == 0) {
            done.completeExceptionally(new IllegalStateException("simulated"));
          } else {
            done.complete(true);
          }
        });
    return done;
  }

  private static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  /** Answers every query with the hash of the state. */
  @Override
  public byte[] query(byte[] query) {
    return bytes(hash());
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    machine.writeSnapshot(out);
    out.write(ballast());
    table.writeSnapshot(out);
  }

  /**
   * Returns the padding for a snapshot. The bytes are pseudo-random and depend on the state, so
   * that the content hash reveals a transfer that mixes up snapshot parts.
   */
  private byte[] ballast() {
    byte[] bytes = new byte[ballastBytes];
    new SplittableRandom(hash()).nextBytes(bytes);
    return bytes;
  }

  @Override
  public void restore(long index, InputStream in) throws IOException {
    machine.restore(in);
    in.skipNBytes(ballastBytes);
    table.restore(in);
  }

  @Override
  public long hash() {
    return machine.stateHash();
  }

  @Override
  public String describe() {
    return Long.toHexString(hash());
  }
}
