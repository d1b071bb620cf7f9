package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.BackgroundReads;
import io.pekkoraft.machine.EffectWatch;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.machine.SnapshotFileAccess;
import io.pekkoraft.machine.Witness;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.ReadRequest;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.persistence.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine: applies committed entries in order, answers their requests, and writes
 * and restores snapshots. It has its own dispatcher, because the state machine may be slow or block
 * on the disk. {@link StateMachinePort} sends tasks to this actor. The port may also run small
 * tasks directly, but only while this actor has none pending.
 */
final class StateMachineActor extends AbstractBehavior<StateMachineActor.Command> {

  /**
   * The largest batch that counts as a small task. For larger batches, the cost of waking another
   * thread is negligible.
   */
  private static final int SMALL_BATCH = 64;

  /** A task for the state machine. */
  sealed interface Command {

    /**
     * @return the message for the member's actor, or null if there is none
     */
    @Nullable NodeCommand perform(Applier applier);

    /**
     * Returns whether a fast state machine would finish this task in less time than it takes to
     * wake another thread.
     */
    default boolean isSmall() {
      return false;
    }
  }

  record Apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.apply(entries, requests);
    }

    @Override
    public boolean isSmall() {
      return entries.size() <= SMALL_BATCH;
    }
  }

  record Query(List<ReadRequest> reads) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.query(reads);
    }

    @Override
    public boolean isSmall() {
      return reads.size() <= SMALL_BATCH;
    }
  }

  /** Sent by the actor to itself to continue with pending reads. */
  private record ResumeReads() implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return null;
    }
  }

  /** A read in the background has ended. */
  private record ReadEnded() implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.checkStore();
    }
  }

  /**
   * Runs the pending effects. This task never runs on the member's thread, because the
   * application's code may block.
   */
  record CarryOut() implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      List<ClientRequest> done = applier.carryOut();
      return done.isEmpty() ? null : new NodeCommand.Proposals(done);
    }
  }

  /**
   * @param toSend whether the snapshot is for another member
   */
  record TakeSnapshot(ActorRef<Supplier<NodeCommand>> writer, boolean toSend) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return toSend ? applier.takeSnapshotToSend(writer::tell) : applier.takeSnapshot(writer::tell);
    }
  }

  record Restore(SnapshotDescriptor snapshot) implements Command {
    @Override
    public NodeCommand perform(Applier applier) {
      return applier.restore(snapshot);
    }
  }

  record Check(CheckSchedule checks) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      applier.noteState(); // first, because the serializer may change the state
      checks.run();
      return null;
    }
  }

  /** Rethrows a fatal error that the state machine threw on the member's thread. */
  record Die(Error cause) implements Command {
    @Override
    public NodeCommand perform(Applier applier) {
      throw cause;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(StateMachineActor.class);

  /** The time slice for reads, after which queued commands run. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The threshold for logging a slow read. After the first warning, a read is logged only if it
   * takes over twice as long as the last logged read.
   */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ActorContext<Command> context;
  private final Applier applier;
  private final Runnable writeResults;
  private final SnapshotPace pace;
  private final AtomicInteger unfinished;
  private final ActorRef<NodeCommand> node;
  private final LongSupplier monotonicNanos;

  /**
   * Completes commits in the background, for a state machine that has its own store. The snapshot
   * writer is not used for that, because it may be busy with a snapshot for minutes.
   */
  private final BackgroundWorker committer;

  private final BackgroundReads slowReads;

  /** The unanswered reads of each {@link Query}. */
  private final Deque<Deque<ReadRequest>> reads = new ArrayDeque<>();

  /** The time spent on reads in the current time slice. */
  private long readNanos;

  private boolean isTurnOver;
  private long slowestNanos = SLOW_NANOS / 2;

  private StateMachineActor(
      ActorContext<Command> context,
      Applier applier,
      SnapshotPace pace,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos,
      Runnable writeResults) {
    super(context);
    this.context = context;
    this.applier = applier;
    this.writeResults = writeResults;
    this.pace = pace;
    this.unfinished = unfinished;
    this.node = node;
    this.monotonicNanos = monotonicNanos;
    this.committer = new BackgroundWorker(context, "committer");
    BackgroundWorker reader = new BackgroundWorker(context, "reader");
    ActorRef<Command> self = context.getSelf();
    this.slowReads =
        new BackgroundReads(
            applier,
            task ->
                reader.run(() -> {
                  task.run();
                  self.tell(new ReadEnded());
                }));
  }

  static Applier applier(
      RaftNodeSettings settings,
      SnapshotFiles files,
      SnapshotPace pace,
      EffectWatch effects,
      ResultHistory history) {
    StateMachine machine = settings.stateMachine();
    return new Applier(
        new ApplicationMachine(
            machine, machine.newestVersion(), pace, settings.group(), settings.gate()),
        new Files(files, pace),
        settings.group(),
        effects,
        history);
  }

  /** Creates the applier of a witness, which has no state. */
  static Applier witness(GroupIdentity group) {
    Witness nothing = new Witness();
    return new Applier(nothing, nothing, group);
  }

  /**
   * @param unfinished the number of pending tasks, which this actor decrements after each task.
   *     While it is zero, the {@link StateMachinePort} may use the applier directly
   */
  static Behavior<Command> create(
      Applier applier,
      SnapshotPace pace,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos,
      Runnable writeResults) {
    return Behaviors.setup(context ->
        new StateMachineActor(
            context, applier, pace, unfinished, node, monotonicNanos, writeResults));
  }

  /** Returns the behaviour that writes captured states in the background. */
  static Behavior<Supplier<NodeCommand>> snapshotWriter(
      ActorRef<NodeCommand> node, SnapshotPace pace) {
    return Behaviors.receive(
        (context, writing) -> {
          NodeCommand report = writing.get();
          node.tell(report);
          endIfFatal(report);
          return Behaviors.same();
        },
        (context, signal) -> {
          if (signal instanceof PostStop) {
            pace.writerEnded();
          }
          return Behaviors.same();
        });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Query.class, this::onQuery)
        .onMessage(ResumeReads.class, resume -> onResumeReads())
        .onMessage(Restore.class, this::onRestore)
        .onMessage(ReadEnded.class, this::onReadEnded)
        .onMessage(TakeSnapshot.class, this::isCommit, take -> onCommit())
        .onMessage(Command.class, this::onOther)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  /**
   * Aborts any snapshot being written, which could otherwise delay the member's stop by minutes.
   * Records the last results and the state, because the next start may be that of another build.
   */
  private Behavior<Command> onStop() {
    pace.stop();
    applier.noteState();
    writeResults.run();
    return this;
  }

  private Behavior<Command> onQuery(Query query) {
    reads.add(new ArrayDeque<>(query.reads()));
    if (!isTurnOver) {
      read(TURN_NANOS);
    }
    return this;
  }

  private Behavior<Command> onReadEnded(ReadEnded ended) {
    tell(ended.perform(applier));
    slowReads.proceed();
    return this;
  }

  private Behavior<Command> onResumeReads() {
    isTurnOver = false;
    readNanos = 0;
    read(TURN_NANOS);
    return this;
  }

  /**
   * Answers the pending reads before restoring a snapshot. Otherwise a pending read could see a
   * state that is older than the one that an earlier read has seen.
   */
  private Behavior<Command> onRestore(Restore restore) {
    read(Long.MAX_VALUE);
    slowReads.finish();
    return onOther(restore);
  }

  private boolean isCommit(TakeSnapshot take) {
    return !take.toSend() && applier.storedIndex() != Applier.NO_STORE;
  }

  private Behavior<Command> onCommit() {
    return done(applier.takeSnapshot(rest -> committer.run(() -> tell(rest.get()))));
  }

  private Behavior<Command> onOther(Command command) {
    return done(command.perform(applier));
  }

  private Behavior<Command> done(@Nullable NodeCommand report) {
    readNanos = 0;
    tell(report);
    tell(applier.checkStore());
    unfinished.decrementAndGet();
    return this;
  }

  /**
   * Answers reads for one time slice, and then yields to queued commands. This is safe because a
   * read may see a newer state than it requires.
   */
  private void read(long turnNanos) {
    while (!reads.isEmpty()) {
      ReadRequest next = reads.element().poll();
      if (next == null) {
        reads.remove();
        unfinished.decrementAndGet();
        continue;
      }
      long began = monotonicNanos.getAsLong();
      if (!slowReads.take(next)) {
        tell(applier.query(List.of(next)));
      }
      tell(applier.checkStore());
      long nanos = monotonicNanos.getAsLong() - began;
      took(nanos);
      readNanos += nanos;
      if (readNanos >= turnNanos) {
        isTurnOver = true;
        context.getSelf().tell(new ResumeReads());
        return;
      }
    }
  }

  private void took(long nanos) {
    if (nanos > 2 * slowestNanos) {
      slowestNanos = nanos;
      LOG.warn(
          "the state machine took {} ms to answer a read; commands wait meanwhile",
          TimeUnit.NANOSECONDS.toMillis(nanos));
    }
  }

  /**
   * Sends a task's report to the member. If the report describes a fatal error, the error is
   * rethrown for Pekko to handle. Other errors, such as a failed assertion, must not stop this
   * actor, or the member could lead without applying entries.
   */
  private void tell(@Nullable NodeCommand report) {
    if (report != null) {
      node.tell(report);
    }
    endIfFatal(report);
  }

  private static void endIfFatal(@Nullable NodeCommand report) {
    if (report instanceof NodeCommand.StateMachineFailed failed
        && UserCode.isFatal(failed.cause())) {
      throw (Error) failed.cause();
    }
  }

  private record Files(SnapshotFiles files, SnapshotPace pace) implements SnapshotFileAccess {

    @Override
    public SnapshotFile write(long index, SnapshotFileAccess.Content state) throws IOException {
      try (SnapshotWriter writer = files.create(index)) {
        state.writeTo(writer.stream());
        return writer.commit();
      }
    }

    @Override
    public InputStream open(SnapshotFile file) throws IOException {
      return files.openToRestore(file);
    }

    @Override
    public SnapshotFile writeList(long index, byte[] protocolState, List<StateFile> state)
        throws IOException {
      return files.createList(index, protocolState, state, pace.meter());
    }
  }
}
