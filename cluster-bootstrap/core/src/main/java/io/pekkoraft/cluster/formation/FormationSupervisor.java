package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Restart;
import io.pekkoraft.cluster.formation.Formation.Settings;
import io.pekkoraft.cluster.formation.StartFacts.Fact;
import io.pekkoraft.host.Host;
import io.pekkoraft.host.Pacer;
import io.pekkoraft.persistence.wal.WalStores;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Stands at the path where other nodes look for the {@link FormationActor}, and forwards their
 * messages. When the node rejoins as a new member, it replaces the actor by one with another
 * persistence id. It reports an actor that ends by itself, as one does after a failed write. The
 * first actor may have to wait for its turn at the {@link Pacer} of starts.
 */
final class FormationSupervisor extends AbstractBehavior<Command> {
  private final FormationListener listener;
  private final MemberSleep sleep;
  private final WalStores logs;
  private @Nullable ActorRef<Command> present;
  private @Nullable Settings next;
  private final Pacer.Turn turn;

  /** The settings of the first actor, while that waits for its turn. */
  private @Nullable Settings queued;

  private FormationSupervisor(
      ActorContext<Command> context,
      Settings settings,
      FormationListener listener,
      MemberSleep sleep) {
    super(context);
    this.listener = listener;
    this.sleep = sleep;
    this.logs = WalStores.get(context.getSystem().classicSystem());
    ActorRef<Command> self = context.getSelf();
    turn =
        Host.of(context.getSystem())
            .pacers()
            .starts()
            .newTurn(() -> self.tell(Formation.Internal.DECIDE));
    // A member that has joined may have to warn a sole founder that has lost its disk. Only its
    // journal says whether the group has one.
    boolean mayHaveJoined = settings.facts().has(Fact.JOINS) && settings.facts().has(Fact.HAS_RUN);
    if (settings.takesTurns() && mayHaveJoined) {
      start(settings, group -> group.hasSoleFounder() || turn.take());
    } else if (!settings.takesTurns() || turn.take()) {
      start(settings);
    } else {
      queued = settings;
    }
  }

  static Behavior<Command> create(
      Settings settings, FormationListener listener, MemberSleep sleep) {
    return Behaviors.setup(context -> new FormationSupervisor(context, settings, listener, sleep));
  }

  private void start(Settings settings) {
    start(settings, group -> true);
  }

  private void start(Settings settings, Predicate<Proposal> mayRun) {
    queued = null;
    ActorRef<Command> started =
        getContext().spawnAnonymous(FormationActor.create(settings, listener, sleep, mayRun));
    getContext().watch(started);
    present = started;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Restart.class, this::onRestart)
        .onMessage(Command.class, this::onOther)
        .onSignal(Terminated.class, ended -> onEnded())
        .onSignal(PostStop.class, stopped -> onStop())
        .build();
  }

  private Behavior<Command> onRestart(Restart command) {
    ActorRef<Command> old = present;
    if (old == null) {
      start(command.settings());
    } else {
      next = command.settings();
      getContext().stop(old);
    }
    return this;
  }

  private Behavior<Command> onEnded() {
    Settings settings = next;
    present = null;
    next = null;
    if (settings != null) {
      start(settings);
    } else {
      listener.ended();
    }
    return this;
  }

  private Behavior<Command> onStop() {
    turn.cancel();
    return this;
  }

  private Behavior<Command> onOther(Command command) {
    // Other nodes repeat their messages. What this process says must not be lost, so it ends the
    // wait.
    if (queued != null && !(command instanceof FormationMessage)) {
      start(queued);
    }
    ActorRef<Command> to = present;
    // The actor would stash the repeated messages for as long as its recovery waits.
    boolean isDropped = command instanceof FormationMessage && logs.waitsForRoom();
    if (to != null && next == null && !isDropped) {
      to.tell(command);
    }
    return this;
  }
}
