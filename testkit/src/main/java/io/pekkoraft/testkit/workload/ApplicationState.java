package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.replicated.ReplicatedInternals;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adapts an application's state machine to the simulator. It strips the operation number, which the
 * simulator puts in front of each command. States are compared by their snapshot bytes, or by a
 * view that the test supplies.
 */
public final class ApplicationState implements SimulatedState {
  private final StateMachine machine;
  private final @Nullable Function<? super StateMachine, ?> view;
  private final int comparedEvery;
  private @Nullable LogEntry newest;
  private long restoredIndex;
  private Function<byte[], String> words = BytesText::of;

  /**
   * @param view returns the value to compare instead of the snapshot bytes; may be null
   * @param comparedEvery the number of entries between two comparisons
   */
  public ApplicationState(
      StateMachine machine, @Nullable Function<? super StateMachine, ?> view, int comparedEvery) {
    this.machine = machine;
    this.view = view;
    this.comparedEvery = comparedEvery;
  }

  /** Returns an adapter with the same options for another state machine. */
  public ApplicationState with(StateMachine other) {
    return new ApplicationState(other, view, comparedEvery);
  }

  public StateMachine machine() {
    return machine;
  }

  /** Returns the application's command in an entry, without the operation number. */
  public static byte[] commandOf(LogEntry entry) {
    return Arrays.copyOfRange(entry.payload(), Long.BYTES, entry.payload().length);
  }

  public boolean isReplicated() {
    return codec() != null;
  }

  @Override
  public @Nullable Codec<Object> codec() {
    return ReplicatedInternals.codecOf(machine);
  }

  /** Returns whether the state machine has neither applied a command nor restored a snapshot. */
  public boolean isUntouched() {
    return newest == null && restoredIndex == 0;
  }

  @Override
  public boolean hasView() {
    return view != null;
  }

  public void describeCommandsBy(Function<byte[], String> inWords) {
    words = inWords;
  }

  public String describe(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.COMMAND
        ? "command " + words.apply(commandOf(entry))
        : "an entry of the protocol's own";
  }

  @Override
  public int version() {
    return machine.newestVersion();
  }

  @Override
  public long stateHash() {
    return machine.hashOfState();
  }

  @Override
  public void useVersion(int version) {
    StateMachineFailure.watch(
        "useVersion",
        () -> "of " + version + " after " + place(),
        () -> {
          machine.useVersion(version);
          return version;
        });
  }

  /**
   * @throws StateMachineFailure if the state machine throws or returns null
   */
  @Override
  public byte[] apply(CommandContext context, LogEntry entry) {
    newest = entry;
    byte[] command = commandOf(entry);
    byte[] result =
        StateMachineFailure.watch(
            "apply", () -> "at " + place(), () -> machine.apply(context, command));
    return result.clone();
  }

  @Override
  public void timer(CommandContext context, String name) {
    watch("timer", "'" + name + "'", () -> machine.timer(context, name));
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    watch("sessionEnded", "session " + session, () -> machine.sessionEnded(context, session));
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect, BiConsumer<Long, Runnable> later) {
    return machine.carryOut(
        new Effect(effect.index(), effect.number(), effect.content().clone(), effect.origin()));
  }

  private void watch(String method, String what, Runnable call) {
    StateMachineFailure.watch(
        method,
        () -> "for " + what + " after " + place(),
        () -> {
          call.run();
          return what;
        });
  }

  @Override
  public byte[] query(byte[] query) {
    return machine.query(query.clone()).clone();
  }

  @Override
  public void writeSnapshot(OutputStream out) {
    StateMachineFailure.watch(
        "writeSnapshot",
        () -> "after " + place(),
        () -> {
          machine.writeSnapshot(out);
          return out;
        });
  }

  @Override
  public @Nullable CapturedState capture() {
    @Nullable CapturedState[] captured = new CapturedState[1];
    watch("capture", "a snapshot", () -> captured[0] = machine.capture());
    return captured[0];
  }

  @Override
  public void restore(long index, InputStream in) {
    newest = null;
    restoredIndex = index;
    StateMachineFailure.watch(
        "restore",
        () -> "given " + place(),
        () -> {
          machine.restore(in);
          return in;
        });
  }

  /** Describes the last applied entry or restored snapshot, for error messages. */
  private String place() {
    LogEntry entry = newest;
    return entry == null
        ? "the snapshot of " + restoredIndex
        : "index " + entry.index() + ", " + describe(entry);
  }

  @Override
  public boolean isComparedAt(long index) {
    return index % comparedEvery == 0;
  }

  @Override
  public long hash() {
    if (view != null) {
      return view.apply(machine).hashCode();
    }
    byte[] bytes = bytes();
    return ChainHash.xxh64(bytes, 0, bytes.length, 0);
  }

  @Override
  public String describe() {
    return view == null ? BytesText.of(bytes()) : String.valueOf(view.apply(machine));
  }

  private byte[] bytes() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writeSnapshot(out);
    return out.toByteArray();
  }
}
