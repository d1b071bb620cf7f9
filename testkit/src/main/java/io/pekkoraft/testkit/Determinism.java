package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.machine.SessionSnapshot;
import io.pekkoraft.testkit.workload.BytesText;
import io.pekkoraft.testkit.workload.OtherProcess;
import io.pekkoraft.testkit.workload.StandaloneLog;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;

/**
 * Checks, without a cluster, that a {@link StateMachine} is deterministic: the same commands must
 * always give the same results and the same state.
 *
 * <pre>{@code
 * Random random = new Random(1);
 * List<byte[]> commands = new ArrayList<>();
 * for (int i = 0; i < 500; i++) {
 *   commands.add(new byte[] {(byte) random.nextInt(10)});
 * }
 * Determinism.check(Counter::new, commands);
 * }</pre>
 *
 * <p>The check runs the commands in several ways, and each way reveals a different mistake:
 *
 * <ul>
 *   <li>Two instances take turns to apply each command. This reveals static state, random numbers,
 *       identity hash codes, and iteration orders that depend on them.
 *   <li>A third instance runs later, which reveals the use of a clock. Unlike the first two, it
 *       writes a snapshot only at the end. This reveals a {@code writeSnapshot} that changes the
 *       state.
 *   <li>A new instance, and one that has already applied commands, are restored from snapshots and
 *       continue from there. This reveals state that a snapshot omits, and state that {@code
 *       restore} does not clear.
 *   <li>Each snapshot is written twice, and both copies must be equal.
 * </ul>
 *
 * <p>The time in the {@link CommandContext} advances by one second between two commands, and the
 * state machine's timers fire when they are due.
 *
 * <p>Results and snapshot bytes are compared after every command. Use {@link #checkInOtherProcess}
 * to find differences that appear only in another JVM, such as the iteration order of {@code
 * Set.of} or of a hash map with enum keys. Neither method detects a dependency on the date.
 */
@StableApi
public final class Determinism {
  private static final int RESTORES = 8;
  private static final long CLOCKS_MOVE_NANOS = 3_000_000;

  private final Supplier<? extends StateMachine> newStateMachine;
  private final List<byte[]> commands;
  private final List<byte[]> results = new ArrayList<>();
  private final List<byte[]> states = new ArrayList<>();

  /**
   * The protocol state of each instance, which the library keeps outside the state machine. It
   * holds the instance's timers, which are replicated too.
   */
  private final IdentityHashMap<StateMachine, ProtocolState> protocolState =
      new IdentityHashMap<>();

  /** The serialized protocol state of the first instance after each command. */
  private final List<byte[]> protocolSnapshots = new ArrayList<>();

  private Determinism(Supplier<? extends StateMachine> newStateMachine, List<byte[]> commands) {
    this.newStateMachine = newStateMachine;
    this.commands = commands;
  }

  /**
   * Checks a state machine with the given commands. The check needs time and memory in proportion
   * to the number of commands multiplied by the size of the state.
   *
   * @param newStateMachine must return a new, empty state machine on each call
   * @param commands commands that exercise the whole state machine; use hundreds, not a few
   * @throws DeterminismViolation at the first difference, with the command and both values. It is
   *     also thrown if the state machine throws, and then has that exception as its cause
   * @throws IllegalArgumentException if there are no commands
   */
  public static void check(
      Supplier<? extends StateMachine> newStateMachine, List<byte[]> commands) {
    Determinism run = new Determinism(newStateMachine, requireNonEmpty(commands));
    run.inTurns();
    run.later();
    run.restored();
    run.captured();
  }

  /**
   * Runs the commands in this JVM and in another one, and compares the results and states. The
   * other JVM has a different default locale, time zone and encoding, different hash codes of enums
   * and classes, and a different order of {@code Set.of} and {@code Map.of}. The check takes about
   * a second.
   *
   * @param type the state machine's class. It needs a constructor without parameters, which may
   *     have any visibility
   * @throws DeterminismViolation at the first difference between the two JVMs
   */
  public static void checkInOtherProcess(
      Class<? extends StateMachine> type, List<byte[]> commands) {
    Determinism run =
        new Determinism(() -> OtherProcess.newInstance(type), requireNonEmpty(commands));
    List<byte[]> here = run.resultsAndStates();
    List<byte[]> there = OtherProcess.run(type, commands);
    for (int i = 0; i < commands.size(); i++) {
      run.assertSame(i, "the result in another process", here.get(2 * i), there.get(2 * i));
      run.assertSame(i, "the state in another process", here.get(2 * i + 1), there.get(2 * i + 1));
    }
  }

  private static List<byte[]> requireNonEmpty(List<byte[]> commands) {
    if (commands.isEmpty()) {
      throw new IllegalArgumentException(
          "without commands nothing is checked: give some hundreds of commands that exercise the"
              + " whole state machine, for example from a random generator with a fixed seed");
    }
    return commands;
  }

  /** Runs a new instance. Returns two elements per command: its result, and the state after it. */
  private List<byte[]> resultsAndStates() {
    StateMachine machine = newStateMachine.get();
    List<byte[]> all = new ArrayList<>();
    for (int i = 0; i < commands.size(); i++) {
      all.add(apply(machine, i).clone());
      all.add(state(machine, i));
    }
    return all;
  }

  /** Runs the commands in the second JVM of {@link #checkInOtherProcess}. */
  @InternalApi
  public static List<byte[]> resultsAndStates(
      Class<? extends StateMachine> type, List<byte[]> commands) {
    return new Determinism(() -> OtherProcess.newInstance(type), commands).resultsAndStates();
  }

  // --- checks

  /**
   * Applies each command to two instances, one after the other. The first instance provides the
   * expected results and states for all checks.
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void inTurns() {
    StateMachine one = newStateMachine.get();
    StateMachine other = newStateMachine.get();
    if (one == other) {
      throw new IllegalArgumentException("the supplier must give a new state machine each time");
    }
    for (int i = 0; i < commands.size(); i++) {
      byte[] kept = apply(one, i);
      byte[] state = state(one, i);
      assertSame(i, "a snapshot written twice", state, state(one, i));
      results.add(kept);
      protocolSnapshots.add(written(protocolState(one)));
      states.add(state);
      byte[] second = apply(other, i);
      assertSame(
          i, "the result of a second instance, which takes turns with the first,", kept, second);
      assertSame(
          i,
          "the state of a second instance, which takes turns with the first,",
          state,
          state(other, i));
    }
  }

  /** Runs an instance at a later time, and takes no snapshot before the end. */
  private void later() {
    long start = System.nanoTime();
    while (System.nanoTime() - start < CLOCKS_MOVE_NANOS) {
      Thread.onSpinWait();
    }
    StateMachine machine = newStateMachine.get();
    for (int i = 0; i < commands.size(); i++) {
      byte[] result = apply(machine, i);
      assertSame(i, "the result of an instance that ran later", results.get(i), result);
    }
    int last = commands.size() - 1;
    assertSame(
        last,
        "the state of an instance that wrote no snapshot before",
        states.get(last),
        state(machine, last));
  }

  /** Restores instances from intermediate snapshots, and applies the remaining commands. */
  private void restored() {
    int step = Math.max(1, commands.size() / RESTORES);
    for (int at = 0; at < commands.size(); at += step) {
      restoreAndContinue(newStateMachine.get(), "a new instance", at);
      StateMachine used = newStateMachine.get();
      for (int i = commands.size() - 1; i >= Math.max(0, commands.size() - 20); i--) {
        apply(used, i, "without those before it, at ");
      }
      restoreAndContinue(used, "an instance that was in use", at);
    }
  }

  private void restoreAndContinue(StateMachine machine, String which, int at) {
    String what = which + ", restored from the snapshot after command " + (at + 1);
    ByteArrayInputStream in = new ByteArrayInputStream(states.get(at));
    protocolState.put(machine, read(protocolSnapshots.get(at)));
    watch(
        at,
        "restore",
        "in " + which + ", given the snapshot after ",
        () -> {
          machine.restore(in);
          return in;
        });
    if (in.available() > 0) {
      throw violation(at, what + ": restore left " + in.available() + " B of the snapshot unread");
    }
    assertSame(at, "the state of " + what, states.get(at), state(machine, at));
    for (int i = at + 1; i < commands.size(); i++) {
      assertSame(i, "the result of " + what, results.get(i), apply(machine, i));
      assertSame(i, "the state of " + what, states.get(i), state(machine, i));
    }
  }

  /**
   * Calls {@link StateMachine#capture} periodically, and writes each captured state only after more
   * commands have been applied. Those commands must not change the captured state.
   */
  private void captured() {
    StateMachine machine = newStateMachine.get();
    int step = Math.max(1, commands.size() / RESTORES);
    CapturedState captured = null;
    int at = 0;
    for (int i = 0; i < commands.size(); i++) {
      apply(machine, i);
      boolean isLast = i == commands.size() - 1;
      if (captured != null && (i == at + step || isLast)) {
        assertSame(
            at, "the captured state, when written later,", states.get(at), written(captured, at));
        captured = null;
      }
      if (captured == null && !isLast) {
        at = i;
        captured =
            watch(i, "capture", "after ", () -> Optional.ofNullable(machine.capture()))
                .orElse(null);
      }
    }
  }

  private byte[] written(CapturedState captured, int at) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    watch(
        at,
        "writeTo",
        "for the state that was captured after ",
        () -> {
          try (captured) {
            captured.writeTo(out);
          }
          return out;
        });
    return out.toByteArray();
  }

  // --- one step

  private byte[] apply(StateMachine machine, int i) {
    return apply(machine, i, "at ");
  }

  private byte[] apply(StateMachine machine, int i, String where) {
    byte[] command = commands.get(i).clone();
    return watch(
            i,
            "apply",
            where,
            () -> StandaloneLog.apply(protocolState(machine), machine, i, command))
        .clone();
  }

  private ProtocolState protocolState(StateMachine machine) {
    return protocolState.computeIfAbsent(machine, first -> new ProtocolState());
  }

  private static byte[] written(ProtocolState state) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      state.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  private static ProtocolState read(byte[] written) {
    try {
      return SessionSnapshot.read(new ByteArrayInputStream(written)).own();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] state(StateMachine machine, int i) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    watch(
        i,
        "writeSnapshot",
        "after ",
        () -> {
          machine.writeSnapshot(out);
          return out;
        });
    return out.toByteArray();
  }

  private <T> T watch(int i, String method, String where, StateMachineFailure.Call<T> call) {
    try {
      return StateMachineFailure.watch(method, () -> where + command(i), call);
    } catch (StateMachineFailure e) {
      throw new DeterminismViolation(i + 1L, String.valueOf(e.getMessage()), e.getCause());
    }
  }

  private void assertSame(int i, String what, byte[] expected, byte[] actual) {
    if (!Arrays.equals(expected, actual)) {
      throw violation(
          i, what + " differs" + BytesText.difference("first: ", expected, "now:   ", actual));
    }
  }

  private DeterminismViolation violation(int i, String what) {
    return new DeterminismViolation(
        i + 1L, "not deterministic at " + command(i) + "\n  " + what, null);
  }

  private String command(int i) {
    return "command %d of %d, %s".formatted(i + 1, commands.size(), BytesText.of(commands.get(i)));
  }
}
