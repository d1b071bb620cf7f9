package io.pekkoraft.product;

import io.pekkoraft.product.StateHistory.Revision;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;
import org.apache.pekko.persistence.typed.state.javadsl.SignalHandler;

/** One instance of a {@code DurableStateBehavior}, which reports to the {@link StateHistory}. */
final class StateInstance {

  static final String TYPE = "Profile";
  static final String TAG = "profiles";

  private enum Order {
    REPORT_RECOVERY,
    CHANGE,
    STOP
  }

  private final Run run;
  private final StateHistory history;
  private final AppProcess process;
  private final String id;
  private final LongConsumer onConfirmed;

  // The era and the newest known revision at the time when this instance started.
  private final int era;
  private final Revision before;

  private final ActorRef<Order> entity;

  /** Completes when the present recovery or change has ended. */
  private CompletableFuture<Boolean> step = new CompletableFuture<>();

  private boolean hasEnded;

  /**
   * Starts the entity.
   *
   * @param onConfirmed receives the start time of each confirmed update
   */
  StateInstance(Run run, AppProcess process, String id, LongConsumer onConfirmed) {
    this.run = run;
    this.history = run.states;
    this.process = process;
    this.id = id;
    this.onConfirmed = onConfirmed;
    era = run.journal.era();
    before = history.newest(id);
    history.noteStartOfRecovery(id);
    entity =
        process.system.systemActorOf(
            Behaviors.setup(Profile::new), "state" + run.journal.nextMoment(), Props.empty());
    beginStep("a recovery", Order.REPORT_RECOVERY);
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Updates or deletes the state, unless the entity is busy. */
  void change() {
    if (step.isDone() && !hasEnded) {
      beginStep("a change", Order.CHANGE);
    }
  }

  void stop() {
    entity.tell(Order.STOP);
  }

  private void beginStep(String what, Order order) {
    step = new CompletableFuture<>();
    // A request may have to wait for a preceding deletion.
    Duration limit = EntityWorkload.requestTimeout(run.mix).multipliedBy(2);
    process.request(what + " of " + id, limit, step, ended -> {});
    entity.tell(order);
  }

  private void recovered(Revision state) {
    history.noteEndOfRecovery(id);
    if (era == run.journal.era()) {
      run.require(
          state.revision() >= before.revision(),
          Invariant.REVISION_IS_KEPT,
          () -> process.node + " has recovered " + state + ", after " + before);
      history.saw(state);
    }
    step.complete(true);
  }

  private void confirmed(int eraOfUpdate, Revision state) {
    if (eraOfUpdate == run.journal.era()) {
      history.saw(state);
      onConfirmed.accept(history.beganNanos(state));
    }
    step.complete(true);
  }

  private final class Profile extends DurableStateBehavior<Order, Long> {
    private final ActorContext<Order> context;

    Profile(ActorContext<Order> context) {
      super(PersistenceId.ofUniqueId(id));
      this.context = context;
    }

    @Override
    public Long emptyState() {
      return StateHistory.EMPTY;
    }

    @Override
    public String tag() {
      return TAG;
    }

    @Override
    public CommandHandler<Order, Long> commandHandler() {
      return (value, order) -> {
        Revision state = new Revision(id, lastSequenceNumber(context), value);
        return switch (order) {
          case REPORT_RECOVERY -> Effect().none().thenRun(() -> recovered(state));
          case CHANGE ->
              value != StateHistory.EMPTY && run.chance(0.2) ? delete(state) : update(state);
          case STOP -> Effect().stop();
        };
      };
    }

    private Effect<Long> update(Revision base) {
      int eraOfUpdate = run.journal.era();
      Revision next = history.newUpdate(base, era);
      return Effect().persist(next.value()).thenRun(() -> confirmed(eraOfUpdate, next));
    }

    /**
     * Returns the effect that deletes the state, which only the Scala API offers. The entity does
     * not wait for the result of the deletion.
     */
    @SuppressWarnings("unchecked") // The effect implements both the Scala and the Java API.
    private Effect<Long> delete(Revision base) {
      history.noteDeletion(base);
      step.complete(true);
      return (Effect<Long>) org.apache.pekko.persistence.typed.state.scaladsl.Effect.<Long>delete();
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              PostStop.class,
              (value, signal) -> {
                hasEnded = true;
                step.complete(true);
              })
          .build();
    }
  }
}
