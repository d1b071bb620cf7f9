package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.TypedStateMachine;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.machine.MachineAdapter;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.SnapshotFileAccess;
import io.pekkoraft.machine.TableFullException;
import io.pekkoraft.machine.UnreadableCommands;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.machine.Witness;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.workload.ApplicationState;
import io.pekkoraft.testkit.workload.CommandNumbers;
import io.pekkoraft.testkit.workload.SimulatedState;
import io.pekkoraft.testkit.workload.StateMachineFailure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one {@link SimulatedProcess}. It runs the production {@link Applier}, one
 * task after the other, concurrently with the member.
 */
final class SimulatedStateMachine {
  /** The time to write a snapshot in the background, as a multiple of the disk latency. */
  private static final int CAPTURED_DISK_TIMES = 20;

  private final Simulator simulation;
  private final SimulatedMember node;
  private final SimulatedProcess process;
  private final Checks invariants;
  private final SimulatedState state;
  private final Checks.OfStateMachine checks;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private long freeNanos;
  private long factor = 1;
  private long slowestNanos = Long.MAX_VALUE;
  private boolean hangs;

  /** Whether the first queued task has started. */
  private boolean busy;

  private final Files files = new Files();
  private final EffectWatch effects;
  private final Applier applier;

  SimulatedStateMachine(Simulator simulation, SimulatedMember node, SimulatedProcess process) {
    this.simulation = simulation;
    this.node = node;
    this.process = process;
    this.invariants = simulation.invariants();
    this.state = simulation.workload().newState(node.id());
    this.checks = invariants.stateMachineOf(node, state);
    this.effects = new EffectWatch(simulation::nowNanos);
    this.applier =
        node.member().witness()
            ? witness()
            : new Applier(new Machine(), files, simulation.group(), effects, openResults());
  }

  /** Every fourth start loses the file, unless the test is about an application's own code. */
  private ResultHistory openResults() {
    boolean isLost = !simulation.workload().runsApplication() && process.bootId() % 4 == 0;
    return node.disk().openResults(isLost);
  }

  private Applier witness() {
    Witness nothing =
        new Witness() {
          @Override
          public void applied(LogEntry entry, byte[] result) {
            checks.witnessed(entry, result);
          }
        };
    return new Applier(nothing, nothing, simulation.group());
  }

  int version() {
    return applier.version();
  }

  int agendaVersion() {
    return applier.agendaVersion();
  }

  long storedIndex() {
    return applier.storedIndex();
  }

  UnreadableCommands unreadableCommands() {
    return applier.unreadableCommands();
  }

  KeyRoom keyRoom() {
    return applier.keyRoom();
  }

  boolean hasWaiters() {
    return applier.hasWaiters();
  }

  ResultHistory results() {
    return applier.results();
  }

  long storedBytes() {
    return applier.storedBytes();
  }

  EffectWatch effects() {
    return effects;
  }

  boolean hasEffects() {
    return applier.own().effectIndex() > 0;
  }

  SimulatedState state() {
    return state;
  }

  /** Makes each task {@code factor} times slower, up to {@code longestNanos} per task. */
  void slow(long factor, long longestNanos) {
    this.factor = factor;
    slowestNanos = longestNanos;
  }

  /** Blocks or unblocks the state machine. */
  void hang(boolean hang) {
    hangs = hang;
    startTask();
  }

  private void enqueue(Runnable work) {
    Runnable task = () -> guarded(work);
    if (factor == 1 && tasks.isEmpty() && !hangs) {
      freeNanos = Math.max(freeNanos, simulation.nowNanos()) + simulation.options().applyLatency();
      simulation.scheduleAt(freeNanos, node, process.bootId(), task);
      return;
    }
    tasks.addLast(task); // its duration is chosen when it starts
    startTask();
  }

  /**
   * Runs a task and handles exceptions from the application's state machine. Such an exception can
   * occur in any task, because the invariant checks call the state machine to compare states.
   */
  private void guarded(Runnable work) {
    try {
      work.run();
    } catch (StateMachineFailure e) {
      failed(applier.appliedIndex(), e);
    }
  }

  private void startTask() {
    if (busy || hangs || tasks.isEmpty()) {
      return;
    }
    busy = true;
    process.later(
        Math.max(0, freeNanos - simulation.nowNanos())
            + Math.min(simulation.options().applyLatency() * factor, slowestNanos),
        (Runnable) this::runTask);
  }

  private void runTask() {
    if (!hangs) { // otherwise the task restarts when the state machine is unblocked
      freeNanos = simulation.nowNanos();
      tasks.getFirst().run();
      tasks.removeFirst();
    }
    busy = false;
    startTask();
  }

  void apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) {
    invariants.handed(node, entries);
    enqueue(() -> tell(applier.apply(entries, requests)));
  }

  /**
   * Passes the applier's report to the member. If the report contains an exception from the
   * application's state machine, this method calls {@link #failed} instead.
   */
  private void tell(@Nullable NodeCommand report) {
    if (report instanceof NodeCommand.StateMachineFailed failed
        && failed.cause() instanceof StateMachineFailure failure) {
      failed(failed.index(), failure);
    } else if (report instanceof NodeCommand.SnapshotNotTaken notTaken
        && notTaken.cause().getCause() instanceof StateMachineFailure failure) {
      failed(applier.appliedIndex(), failure);
    } else if (report != null) {
      if (report instanceof NodeCommand.StateMachineFailed failed
          && failed.cause() instanceof TableFullException) {
        invariants.foundTableFull(node);
      }
      node.deliver(report);
    }
  }

  /** Stops the member. If the test does not expect the failure, this method also ends the run. */
  private void failed(long index, StateMachineFailure failure) {
    node.deliver(new NodeCommand.StateMachineFailed(index, failure.origin()));
    if (!invariants.mayFail(node)) {
      throw invariants.violation(node, failure);
    }
  }

  void query(List<ReadRequest> reads) {
    enqueue(() -> tell(applier.query(reads)));
  }

  void carryOutEffects() {
    enqueue(() -> {
      List<ClientRequest> done = applier.carryOut();
      if (!done.isEmpty()) {
        node.deliver(new NodeCommand.Proposals(done));
      }
    });
  }

  /**
   * @param toSend whether the snapshot is for another member
   */
  void takeSnapshot(boolean toSend) {
    enqueue(() -> {
      NodeCommand report =
          toSend
              ? applier.takeSnapshotToSend(this::writeInBackground)
              : applier.takeSnapshot(this::writeInBackground);
      if (report != null) {
        written(report);
      }
    });
  }

  private void writeInBackground(Supplier<NodeCommand> writing) {
    process
        .storage()
        .onDisk(
            simulation.options().diskLatency() * CAPTURED_DISK_TIMES,
            () -> {
              simulation.counters().add(Counters.Kind.SNAPSHOT_BESIDE);
              guarded(() -> written(writing.get()));
            });
  }

  private void written(NodeCommand report) {
    if (report instanceof NodeCommand.SnapshotTaken taken) {
      byte[] bytes = files.written;
      process
          .storage()
          .onDisk(simulation.options().diskLatency(), () -> snapshotDurable(taken, bytes));
    } else {
      process.later(0, (Runnable) () -> tell(report));
    }
  }

  private void snapshotDurable(NodeCommand.SnapshotTaken taken, byte[] bytes) {
    if (!taken.file().isEmpty()) {
      node.disk().putFile(taken.file(), bytes);
    }
    simulation.counters().add(Counters.Kind.SNAPSHOT_TAKEN);
    process.later(0, taken);
  }

  void restore(SnapshotDescriptor snapshot) {
    invariants.handed(node, snapshot);
    enqueue(() -> {
      NodeCommand report = applier.restore(snapshot);
      if (report instanceof NodeCommand.Applied) {
        checks.restored(snapshot, applier.stateIndex());
      }
      tell(report);
    });
  }

  /** Snapshot files on the member's disk. A written file becomes durable after the disk latency. */
  private final class Files implements SnapshotFileAccess {
    private byte[] written = {};

    @Override
    public SnapshotFile write(long index, SnapshotFileAccess.Content content) throws IOException {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      content.writeTo(out);
      DiskTrouble trouble = node.disk().trouble();
      if (trouble.full || trouble.refusesSnapshots) {
        invariants.expectAlarm(node);
        simulation.counters().add(Counters.Kind.SNAPSHOT_NOT_TAKEN);
        throw new IOException("simulated");
      }
      written = out.toByteArray();
      return new SnapshotFile(
          node.disk().nameFile(index), written.length, SimulatedDisk.contentHash(written));
    }

    @Override
    public InputStream open(SnapshotFile file) {
      byte[] bytes = node.disk().file(file.name());
      checks.opensSnapshot(file.name(), bytes != null);
      return new ByteArrayInputStream(Objects.requireNonNull(bytes));
    }
  }

  /**
   * Lets the {@link Applier} call the member's {@link SimulatedState}, and tells the invariant
   * checks about those calls.
   */
  private final class Machine implements MachineAdapter {

    private @Nullable LogEntry called;

    @Override
    public int version() {
      return state.version();
    }

    @Override
    public int agendaVersion() {
      return state instanceof ApplicationState application
              && application.machine() instanceof UsesAgenda user
          ? user.agendaVersion()
          : UsesAgenda.NEVER;
    }

    /** The checks follow the timers of the byte API, which a replicated state does not use. */
    private CommandContext watched(CommandContext context, long operation) {
      return varyingResults() == null ? checks.watched(context, operation) : context;
    }

    @Override
    public long stateHash() {
      return state.stateHash();
    }

    @Override
    public @Nullable VaryingResults varyingResults() {
      return state instanceof ApplicationState application
              && application.machine() instanceof VaryingResults varying
          ? varying
          : null;
    }

    @Override
    public boolean isTyped() {
      return state instanceof ApplicationState application
          && application.machine() instanceof TypedStateMachine;
    }

    @Override
    public void useVersion(int version) {
      state.useVersion(version);
    }

    @Override
    public byte[] apply(CommandContext context, LogEntry command) {
      called = command;
      byte[] result =
          state.apply(watched(context, CommandNumbers.idOf(command.payload())), command);
      if (simulation.poison().harms(node, command)) { // throws after the state has changed
        simulation.counters().add(Counters.Kind.POISONED);
        throw new IllegalStateException("simulated: no code for " + command);
      }
      return result;
    }

    @Override
    public void timer(CommandContext context, String name) {
      if (agendaVersion() == UsesAgenda.NEVER) {
        checks.timerDue(name);
      }
      state.timer(watched(context, 0), name);
    }

    @Override
    public void sessionEnded(CommandContext context, long session) {
      state.sessionEnded(checks.watched(context, 0), session);
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      checks.effectBegun(effect);
      simulation.counters().add(Counters.Kind.EFFECT_BEGUN);
      return state.carryOut(effect, process::later).thenRun(() -> checks.effectWorked(effect));
    }

    @Override
    public byte[] query(byte[] query) {
      return state.query(query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      state.writeSnapshot(out);
    }

    @Override
    public @Nullable DurableState store() {
      if (state instanceof ApplicationState application) {
        return application.machine() instanceof DurableState own ? own : null;
      }
      return simulation.workload().isOnDisk() ? new Store(() -> called = null) : null;
    }

    @Override
    public void held(LogEntry entry) {
      simulation.counters().add(Counters.Kind.STATE_HELD);
      checks.held(entry, applier.stateIndex());
    }

    @Override
    public @Nullable CapturedState capture() throws IOException {
      if (!simulation.workload().captures()) {
        return state.capture();
      }
      ByteArrayOutputStream now = new ByteArrayOutputStream();
      state.writeSnapshot(now);
      return now::writeTo;
    }

    @Override
    public void restore(long index, InputStream in) throws IOException {
      called = null;
      checks.restoring();
      state.restore(index, in);
    }

    @Override
    public void applied(LogEntry entry, byte[] result) {
      LogEntry command = called;
      called = null;
      checks.applied(entry, result.clone(), command, applier.own());
    }
  }

  /**
   * Commits the state to the member's {@link SimulatedDatabase}. A rollback reloads the newest
   * commit from that database.
   */
  private final class Store implements DurableState {
    private final byte[] first = written();
    private final Runnable wentBack;

    Store(Runnable wentBack) {
      this.wentBack = wentBack;
    }

    private byte[] written() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try {
        state.writeSnapshot(out);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return out.toByteArray();
    }

    @Override
    public void commit(byte[] place) throws IOException {
      if (node.disk().trouble().full) {
        invariants.expectAlarm(node);
        throw new IOException("simulated");
      }
      node.database().commit(written(), place);
    }

    @Override
    public byte @Nullable [] rollback() throws IOException {
      wentBack.run();
      SimulatedDatabase.Committed newest = node.database().newest();
      state.restore(0, new ByteArrayInputStream(newest == null ? first : newest.state()));
      return newest == null ? null : newest.place();
    }
  }
}
