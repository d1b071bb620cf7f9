package io.pekkoraft.cluster.formation;

import io.pekkoraft.cluster.formation.Formation.BeginAnew;
import io.pekkoraft.cluster.formation.Formation.Command;
import io.pekkoraft.cluster.formation.Formation.Settings;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;

/**
 * Stands where the other nodes look for {@link FormationActor}, and passes on what they say. When
 * the node begins anew, the actor of the old member makes room for another one, which has a journal
 * of its own.
 */
final class FormationSupervisor extends AbstractBehavior<Command> {
  private final FormationListener listener;
  private @Nullable ActorRef<Command> present;
  private @Nullable Settings next;

  private FormationSupervisor(
      ActorContext<Command> context, Settings settings, FormationListener listener) {
    super(context);
    this.listener = listener;
    start(settings);
  }

  static Behavior<Command> create(Settings settings, FormationListener listener) {
    return Behaviors.setup(context -> new FormationSupervisor(context, settings, listener));
  }

  private void start(Settings settings) {
    ActorRef<Command> started =
        getContext().spawnAnonymous(FormationActor.create(settings, listener));
    getContext().watch(started);
    present = started;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(BeginAnew.class, this::onBeginAnew)
        .onMessage(Command.class, this::onOther)
        .onSignal(Terminated.class, ended -> onEnded())
        .build();
  }

  private Behavior<Command> onBeginAnew(BeginAnew command) {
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
    }
    return this;
  }

  private Behavior<Command> onOther(Command command) {
    ActorRef<Command> to = present;
    if (to != null && next == null) {
      to.tell(command);
    }
    return this;
  }
}
