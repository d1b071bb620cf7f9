package io.pekkoraft.host;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.BackgroundReads;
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
 * Has the state machine while there is anything to do for it: applies committed entries in order,
 * answers the requests that wait for them, writes and restores snapshots. On a dispatcher of its
 * own, for it may be slow and it waits for the disk. Told by {@link StateMachinePort} alone.
 */
final class StateMachineActor extends AbstractBehavior<StateMachineActor.Command> {

  /** With more to do, the time that it takes to wake another thread counts for little. */
  private static final int LITTLE = 64;

  /** What the node asks of it, in order. */
  sealed interface Command {

    /**
     * @return what the node is to be told; null if there is nothing to say
     */
    @Nullable NodeCommand perform(Applier applier);

    /** Whether a quick state machine has done it before another thread is awake. */
    default boolean isLittle() {
      return false;
    }
  }

  record Apply(List<LogEntry> entries, List<@Nullable ClientRequest> requests) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.apply(entries, requests);
    }

    @Override
    public boolean isLittle() {
      return entries.size() <= LITTLE;
    }
  }

  record Query(List<ReadRequest> reads) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.query(reads);
    }

    @Override
    public boolean isLittle() {
      return reads.size() <= LITTLE;
    }
  }

  /** Said by the actor to itself: there are reads left. */
  private record GoOn() implements Command {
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

  /** On a thread of its own always: nobody knows what the application does there. */
  record CarryOut() implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      List<ClientRequest> done = applier.carryOut();
      return done.isEmpty() ? null : new NodeCommand.Proposals(done);
    }
  }

  /**
   * @param toSend whether another member needs it
   */
  record TakeSnapshot(ActorRef<Supplier<NodeCommand>> writer, boolean toSend) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return toSend
          ? applier.takeSnapshotToSend(true, writer::tell)
          : applier.takeSnapshot(writer::tell);
    }
  }

  /** A snapshot for another member, which cannot read a list of files. */
  record TakeStream(ActorRef<Supplier<NodeCommand>> writer) implements Command {
    @Override
    public @Nullable NodeCommand perform(Applier applier) {
      return applier.takeSnapshotToSend(false, writer::tell);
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
      checks.run();
      return null;
    }
  }

  /** The state machine threw, on another thread, what the whole process cannot survive. */
  record Die(Error cause) implements Command {
    @Override
    public NodeCommand perform(Applier applier) {
      throw cause;
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(StateMachineActor.class);

  /** Reads go on for so long before commands that have come meanwhile have their turn. */
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** A read that takes longer is told, if none has taken half as long yet. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final ActorContext<Command> context;
  private final Applier applier;
  private final SnapshotPace pace;
  private final AtomicInteger unfinished;
  private final ActorRef<NodeCommand> node;
  private final LongSupplier monotonicNanos;

  /** Commits do not share the snapshot writer, where an export may take minutes. */
  private final BackgroundWorker committer;

  private final BackgroundReads slowReads;

  /** What is left of each query. */
  private final Deque<Deque<ReadRequest>> reads = new ArrayDeque<>();

  /** What reads have taken since anything else had its turn. */
  private long readNanos;

  private boolean isTurnOver;
  private long slowestNanos = SLOW_NANOS / 2;

  private StateMachineActor(
      ActorContext<Command> context,
      Applier applier,
      SnapshotPace pace,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos) {
    super(context);
    this.context = context;
    this.applier = applier;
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
                reader.run(
                    () -> {
                      task.run();
                      self.tell(new ReadEnded());
                    }));
  }

  static Applier applier(
      StateMachine stateMachine, SnapshotFiles files, SnapshotPace pace, GroupIdentity group) {
    return new Applier(
        new ApplicationMachine(stateMachine, stateMachine.newestVersion(), pace),
        new Files(files, pace),
        group);
  }

  /** On a witness. */
  static Applier witness(GroupIdentity group) {
    Witness nothing = new Witness();
    return new Applier(nothing, nothing, group);
  }

  /**
   * @param unfinished counted down when a command is done: then the applier is the sender's again
   */
  static Behavior<Command> create(
      Applier applier,
      SnapshotPace pace,
      AtomicInteger unfinished,
      ActorRef<NodeCommand> node,
      LongSupplier monotonicNanos) {
    return Behaviors.setup(
        context -> new StateMachineActor(context, applier, pace, unfinished, node, monotonicNanos));
  }

  /** Writes the states that were captured for that, while the state machine goes on. */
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
        .onMessage(GoOn.class, goOn -> onGoOn())
        .onMessage(Restore.class, this::onRestore)
        .onMessage(ReadEnded.class, this::onReadEnded)
        .onMessage(TakeSnapshot.class, this::isCommit, take -> onCommit())
        .onMessage(Command.class, this::onOther)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  /** The member waits for its writer too, which may have minutes to go. */
  private Behavior<Command> onStop() {
    pace.stop();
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

  private Behavior<Command> onGoOn() {
    isTurnOver = false;
    readNanos = 0;
    read(TURN_NANOS);
    return this;
  }

  /** No read is to see an older state than one before it. */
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
   * Reads may see more than they have to. So once they have had their time, what came meanwhile has
   * its turn before the others.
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
        context.getSelf().tell(new GoOn());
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
   * An error that the whole process cannot survive is for Pekko to end; any other, as an
   * assertion's, must not end this actor: it would leave a member that leads and never applies.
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
