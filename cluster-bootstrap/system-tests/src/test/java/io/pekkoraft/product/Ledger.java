package io.pekkoraft.product;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The application's state machine. Its state, which is also its reply, is a hash of all commands so
 * far. It reports each transition to the {@link History}.
 */
class Ledger implements StateMachine {
  private static final int HOPELESS_EVERY = 29;
  private static final int HOPELESS_EFFECTS = 70;
  private static final int MAX_TIMERS = 100_000;

  State state = State.EMPTY;

  /** Whether this instance was restored from a snapshot. */
  boolean wasRestored;

  /** Whether the present state has given a reply that only an {@link EditedBuild} gives. */
  boolean hasGivenEditedReply;

  private final long editedThrough;
  private final Run run;
  private final Node node;
  private final History history;
  private final Era era;
  private final Duration timer;

  /**
   * The newest state machine version that the founders support. It is 3 in a third of the runs, and
   * 1 in the others.
   */
  private final int foundersVersion;

  private final int newestVersion;
  private int version = 1;

  /** The command that this object has applied last, and its log time. */
  private @Nullable LedgerCommand previous;

  private Duration previousTime = Duration.ZERO;

  Ledger(Run run, Node node) {
    this(run, node, run.history, node.era, Duration.ofSeconds(1));
  }

  Ledger(Run run, Node node, History history, Era era, Duration timer) {
    this.run = run;
    this.node = node;
    // That index is one of the main ledger. In another group, it could cover new commands.
    this.editedThrough = history.equals(run.history) ? node.editedThrough : 0;
    this.history = history;
    this.era = era;
    this.timer = timer;
    this.foundersVersion = run.mix.stream("version of the founders").nextInt(3) == 0 ? 3 : 1;
    this.newestVersion = foundersVersion - 1 + node.newestVersion;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("the method with a context is called instead");
  }

  @Override
  public byte[] apply(CommandContext context, byte[] bytes) {
    LedgerCommand command = LedgerCommand.of(bytes);
    checkLogTime(command, context.time());
    checkVersion(command);
    switch (command.kind()) {
      case PLAIN -> {}
      case TIMER -> context.startTimer(command.sentNanos() + "/" + command.id(), timer);
      case ENDLESS_TIMER ->
          context.startTimer(Long.MAX_VALUE + "/" + command.id(), ChronoUnit.FOREVER.getDuration());
      case EFFECT -> requestEffects(context, command.id(), bytes);
      case TOO_MANY_TIMERS -> overfillTimers(context);
      case POISON -> run.throwNow();
      case UNREADABLE -> {
        // A replay with a newer codec would apply the command, so it must not count as failed.
        history.apply(state, command.id(), version);
        try {
          return new OlderCodec().apply(context, bytes);
        } catch (IllegalStateException stops) {
          // POISON covers the stop itself. This result shows whether all members stop at one entry.
          return new byte[] {-1};
        }
      }
    }
    Arrays.fill(bytes, (byte) 0); // an effect must not share this array
    state = history.apply(state, command.id(), version);
    era.add(state, node);
    if (context.index() <= editedThrough) {
      hasGivenEditedReply = true;
      return new byte[Long.BYTES];
    }
    return hash();
  }

  /**
   * Checks that commands are applied with the founders' version from the start. No fault occurs
   * before the run's first {@link Operation}, so until then nothing keeps the leader from learning
   * which version each founder supports.
   */
  private void checkVersion(LedgerCommand command) {
    run.require(
        version >= foundersVersion
            || run.mix.operations.stream()
                .anyMatch(operation -> run.story.counts().containsKey(operation.name())),
        Invariant.NEWEST_FROM_THE_START,
        () -> node + " has applied " + command + " by version " + version);
  }

  /** Checks that log time never jumps ahead, which would make leases expire early. */
  private void checkLogTime(LedgerCommand command, Duration logTime) {
    if (previous != null) {
      Duration passed = Duration.ofNanos(run.now() - previous.sentNanos());
      Duration advanced = logTime.minus(previousTime);
      run.require(
          advanced.toNanos() * 9 / 10 <= passed.toNanos(),
          Invariant.NOT_EARLY,
          () -> "log time at " + node + " has advanced by " + advanced + " within " + passed);
    }
    previous = command;
    previousTime = logTime;
  }

  private byte[] hash() {
    return ByteBuffer.allocate(Long.BYTES).putLong(state.hash).array();
  }

  /**
   * Reports the current state to the {@link Era} after it was loaded, for example from a snapshot.
   */
  final void reportState(String source) {
    era.add(state, node + ", from " + source + ",");
  }

  @Override
  public byte[] query(byte[] query) {
    run.maybeThrow();
    return hash();
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  /** The name of a timer begins with the time at which its command was sent. */
  @Override
  public void timer(CommandContext context, String name) {
    long passed = run.now() - Long.parseLong(name.substring(0, name.indexOf('/')));
    run.story.reached(Situation.TIMER_FIRED);
    run.require(
        passed >= timer.toNanos() * 9 / 10,
        Invariant.NOT_EARLY,
        () -> "a timer of " + timer + " fired at " + node + " after " + Duration.ofNanos(passed));
  }

  /** Lets the exception of the full table escape, so that the member has to roll back. */
  private void overfillTimers(CommandContext context) {
    try {
      IntStream.rangeClosed(0, MAX_TIMERS).forEach(one -> context.startTimer("t" + one, timer));
    } catch (IllegalStateException full) {
      run.story.reached(Situation.TIMER_TABLE_FULL);
      throw full;
    }
    IntStream.rangeClosed(0, MAX_TIMERS).forEach(one -> context.cancelTimer("t" + one));
  }

  /** Now and then puts more hopeless effects before the real one than can run at once. */
  private static void requestEffects(CommandContext context, long id, byte[] real) {
    for (int left = id % HOPELESS_EVERY == 0 ? HOPELESS_EFFECTS : 0; left > 0; left--) {
      context.effect(new byte[0]);
    }
    context.effect(real);
  }

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    if (effect.content().length == 0) {
      return effect.number() == 0
          ? new CompletableFuture<>()
          : CompletableFuture.failedFuture(new EffectWorkload.Hopeless());
    }
    run.maybeThrow();
    run.effects.receive(effect);
    return CompletableFuture.completedFuture(effect);
  }

  @Override
  public int newestVersion() {
    return newestVersion;
  }

  @Override
  public void useVersion(int version) {
    this.version = version;
    if (version > foundersVersion) {
      run.story.reached(Situation.NEW_VERSION_IN_FORCE);
    }
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    out.write(hash());
  }

  @Override
  public void restore(InputStream in) throws IOException {
    state = history.state(new DataInputStream(in).readLong());
    wasRestored = true;
    hasGivenEditedReply = false;
    reportState("a snapshot");
    if (state != State.EMPTY) {
      run.story.reached(Situation.SNAPSHOT_RESTORED);
    }
  }
}
