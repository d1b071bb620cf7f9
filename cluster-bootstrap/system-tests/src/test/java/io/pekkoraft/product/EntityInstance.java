package io.pekkoraft.product;

import io.pekkoraft.product.JournalHistory.Recovered;
import io.pekkoraft.product.JournalHistory.Written;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.DeleteEventsCompleted;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;

/**
 * One instance of an {@code EventSourcedBehavior}, from start to stop. It reports to the {@link
 * JournalHistory}, and its state is the number of its last event.
 */
final class EntityInstance {

  static final String TYPE = "Account";
  static final String TAG = "accounts";

  private static final int SNAPSHOT_EVERY = 3;

  /**
   * @param id its persistence id
   * @param deletes whether it deletes the events up to the older of the two snapshots that it keeps
   * @param isContested whether other processes run it too
   */
  record Kind(String id, boolean deletes, boolean isContested) {}

  private enum Order {
    WRITE,
    STOP
  }

  private final Run run;
  private final JournalHistory history;
  private final AppProcess process;
  private final Kind kind;
  private final LongConsumer onConfirmed;
  private final Duration timeout;

  // These three fields record the state of the JournalHistory when this instance started.
  private final int era;
  private final long began;
  private final Written before;
  private final FullJournal full;

  private final ActorRef<Order> parent;
  private @Nullable Recovered recovery;

  /** Completes when the present recovery or write has ended. */
  private CompletableFuture<Boolean> step = new CompletableFuture<>();

  private long stepBegan;
  private boolean isStopping;
  private boolean hasEnded;

  /**
   * Starts the entity.
   *
   * @param onConfirmed receives the start time of each confirmed write
   */
  EntityInstance(Run run, AppProcess process, Kind kind, LongConsumer onConfirmed) {
    this.run = run;
    this.history = run.journal;
    this.process = process;
    this.kind = kind;
    this.onConfirmed = onConfirmed;
    timeout = EntityWorkload.requestTimeout(run.mix);
    era = history.era();
    began = history.nextMoment();
    before = history.stored(kind.id);
    full = new FullJournal(run, process, kind.id);
    beginStep("a recovery", timeout.multipliedBy(3)); // A recovery makes three requests.
    parent =
        process.system.systemActorOf(
            Behaviors.setup(this::supervise), "entity" + began, Props.empty());
  }

  boolean hasFailed() {
    return hasEnded && !isStopping;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Persists one to three events atomically, unless the entity is busy. */
  void write() {
    if (step.isDone() && !isStopping && !hasEnded) {
      beginStep("a write", timeout);
      parent.tell(Order.WRITE);
    }
  }

  /** Stops the entity at once, even in the middle of a write. */
  void stop() {
    isStopping = true;
    parent.tell(Order.STOP);
  }

  private void beginStep(String what, Duration limit) {
    step = new CompletableFuture<>();
    stepBegan = run.now();
    // A write may have to wait for a snapshot that the previous write triggered.
    process.request(what + " of " + kind.id, limit.plus(timeout), step, ended -> {});
  }

  private Behavior<Order> supervise(ActorContext<Order> context) {
    ActorRef<Order> entity = context.spawn(new Account(), "entity");
    context.watch(entity);
    return Behaviors.receive(Order.class)
        .onMessageEquals(
            Order.WRITE,
            () -> {
              entity.tell(Order.WRITE);
              return Behaviors.same();
            })
        .onMessageEquals(
            Order.STOP,
            () -> {
              context.stop(entity);
              return Behaviors.same();
            })
        .onSignal(
            Terminated.class,
            signal -> {
              ended();
              return Behaviors.stopped();
            })
        .build();
  }

  private void recovered(long state) {
    recovery = new Recovered(process, history.event(state), began, history.nextMoment());
    if (era == history.era()) {
      history.recovered(kind.id, recovery, before);
    }
    step.complete(true);
  }

  private List<Long> newEvents(long state) {
    List<Long> numbers = new ArrayList<>();
    Written last = history.event(state);
    for (int left = run.random.nextInt(1, 4); left > 0; left--) {
      last = history.newEvent(Objects.requireNonNull(recovery), last);
      numbers.add(last.number);
    }
    return numbers;
  }

  private void confirmed(int eraOfWrite, long state) {
    if (eraOfWrite == history.era()) {
      history.confirmed(process, kind.id, history.event(state));
      onConfirmed.accept(stepBegan);
    }
    step.complete(true);
  }

  private void ended() {
    hasEnded = true;
    step.complete(true);
    if (isStopping || !process.isAlive()) {
      return;
    }
    // The clocks of the processes drift by a few percent.
    boolean hasTimedOut = run.now() - stepBegan > timeout.toNanos() * 8 / 10;
    run.story.reached(hasTimedOut ? Situation.ENTITY_TIMED_OUT : Situation.ENTITY_REFUSED);
    // A client learns of a replaced journal only through a request, so its first entities may fail.
    // With placement, a restarted member can likewise find the second group of a partition first.
    boolean hasSecondGroup =
        run.deployment.nodes.stream().anyMatch(node -> node.hasSecondPartitions);
    boolean mayBeOutdated =
        (history.era() > 0 && process.node.kind == Node.Kind.CLIENT)
            || (recovery == null && hasSecondGroup);
    run.require(
        hasTimedOut || kind.isContested || mayBeOutdated || (recovery != null && full.hasRefused()),
        Invariant.ENTITY_SURVIVES,
        () -> kind.id + " has failed at " + process.node + (recovery == null ? " to recover" : ""));
  }

  private final class Account extends EventSourcedBehavior<Order, Long, Long> {

    Account() {
      super(PersistenceId.ofUniqueId(kind.id));
    }

    @Override
    public Long emptyState() {
      return Written.NONE.number;
    }

    @Override
    public CommandHandler<Order, Long, Long> commandHandler() {
      return (state, write) -> {
        int eraOfWrite = history.era();
        return Effect().persist(newEvents(state)).thenRun((Long now) -> confirmed(eraOfWrite, now));
      };
    }

    @Override
    public EventHandler<Long, Long> eventHandler() {
      return (state, number) -> {
        Written event = history.event(number);
        run.require(
            event.previous == history.event(state),
            Invariant.NO_FORK,
            () ->
                "%s at %s replays %s after %s"
                    .formatted(kind.id, process.node, event, history.event(state)));
        return number;
      };
    }

    @Override
    public Set<String> tagsFor(Long event) {
      return Set.of(TAG);
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      var snapshots = RetentionCriteria.snapshotEvery(SNAPSHOT_EVERY, 1);
      return kind.deletes ? snapshots.withDeleteEventsOnSnapshot() : snapshots;
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(RecoveryCompleted.instance(), EntityInstance.this::recovered)
          .onSignal(
              SnapshotCompleted.class,
              (state, saved) -> {
                if (kind.deletes) {
                  history.allowDeletion(kind.id, saved.metadata().sequenceNr() - SNAPSHOT_EVERY);
                }
              })
          .onSignal(
              DeleteEventsCompleted.class,
              (state, deletion) -> {
                if (era == history.era()) {
                  history.deleted(kind.id, deletion.toSequenceNr());
                }
              })
          .build();
    }
  }
}
