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
 * The parent of the {@link FormationActor}. Other nodes send their formation messages to this
 * actor, which forwards them to its child. When the node rejoins as a new member, this actor starts
 * a new child with another persistence id. It tells the listener if a child stops unexpectedly, for
 * example after a failed write. A {@link Pacer} may delay the first child, so that the groups of a
 * process do not all start at once.
 */
final class FormationSupervisor extends AbstractBehavior<Command> {
  private final FormationListener listener;
  private final MemberSleep sleep;
  private final WalStores logs;
  private @Nullable ActorRef<Command> present;
  private @Nullable Settings next;
  private final Pacer.Turn turn;

  /** The settings of the first child, while the pacer delays its start. */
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
    // If a node founded the group alone and then loses its disk, it forms a second group, unless a
    // member that joined later contacts it in time. Such a member must therefore not wait for the
    // pacer. Only the stored events show whether the group had a sole founder, so the child starts
    // at once to read them.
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
    // Other nodes resend their messages, but local commands must not be lost. So a local command
    // starts the child without waiting for the pacer.
    if (queued != null && !(command instanceof FormationMessage)) {
      start(queued);
    }
    ActorRef<Command> to = present;
    // While the child's recovery waits for disk space, resent messages would pile up in its stash.
    boolean isDropped = command instanceof FormationMessage && logs.waitsForRoom();
    if (to != null && next == null && !isDropped) {
      to.tell(command);
    }
    return this;
  }
}
