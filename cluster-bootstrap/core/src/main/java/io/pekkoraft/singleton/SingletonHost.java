package io.pekkoraft.singleton;

import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.coordination.actor.PinnableOffer;
import io.pekkoraft.mailbox.PauseBudget;
import io.pekkoraft.session.Session;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Cluster$;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;

/**
 * Hosts a singleton that this process has offered to host. Each time the singleton is assigned to
 * this process with a new fencing token, the host starts a {@link Tenure}, which is the parent
 * actor of the instance with that token. The host never lets two instances run at the same time.
 *
 * <p>An instance that has lost its lease is stopped without a stop message, because a write that it
 * made in response could overwrite the work of a successor.
 */
final class SingletonHost<M> extends AbstractBehavior<SingletonHost.Command> {

  /** An event from the session or from a tenure. */
  interface Command {}

  /** The coordinated shutdown has reached its last phases. */
  record ShutdownEnds() implements Command {}

  private record Assigned(long token) implements Command {}

  private record HandOver(long token) implements Command {}

  private record Lost(long token) implements Command {}

  /** The lease may have expired or been renewed. */
  record LeaseChanged(long token) implements Command {}

  /** A resource has refused the token; see {@link TokenWatch}. */
  record Refused(long token) implements Command {}

  /** The instance is blocked in its stop, and the singleton is to move without waiting for it. */
  record Abandoned(long token) implements Command {}

  /** A test asks for a handover to another process. */
  record Move() implements Command {}

  private record GiveUp(long token) implements Command {}

  private record OfferAgain() implements Command {}

  private static final long NONE = 0;

  /** The least time for which a token is kept, because the next one may be refused too. */
  private static final Duration KEEP_REFUSED = Duration.ofSeconds(10);

  /** The time that other processes get to take the singleton after a {@link Move}. */
  private static final Duration STAND_ASIDE = Duration.ofSeconds(1);

  private final RaftSingletonActor<M> singleton;
  private final String sessionName;
  private final Session session;
  private final Tenure.Local local;
  private final TimerScheduler<Command> timers;
  private final BooleanSupplier isCutOff;
  private final Callbacks callbacks;
  private @Nullable InstancePause pause;
  private @Nullable ActorRef<Object> tenure;

  /**
   * The mailbox of the current instance. It is set on the tenure's thread, before any sender can
   * reach the mailbox.
   */
  private volatile @Nullable InstanceQueue queue;

  private long token = NONE;
  private boolean running;
  private boolean handingOver;
  private boolean isLost;
  private long startedNanos;

  /** True while the offer is withdrawn, because an abandoned instance has not stopped. */
  private boolean isWithdrawn;

  /** True while the offer is withdrawn for a {@link Move}. */
  private boolean standsAside;

  /** A token that was assigned while the instance of an older, lost token is still stopping. */
  private long nextToken = NONE;

  private SingletonHost(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      RaftSingletonActor<M> singleton,
      Session session,
      BooleanSupplier isCutOff,
      Tenure.Local local,
      boolean isPinned) {
    super(context);
    this.timers = timers;
    this.singleton = singleton;
    this.sessionName = Coordination.SINGLETON_PREFIX + singleton.name();
    this.session = session;
    this.isCutOff = isCutOff;
    this.local = local;
    callbacks = new Callbacks(context.getSelf(), isPinned);
  }

  /**
   * @param isCutOff tests whether this process reaches no majority of the group's members
   */
  static <M> Behavior<Command> create(
      RaftSingletonActor<M> singleton,
      Session session,
      BooleanSupplier isCutOff,
      ActorRef<Object> proxy,
      SingletonCounters counters,
      boolean isPinned) {
    return Behaviors.setup(context -> {
      PauseBudget budget = PauseBudget.of(context.getSystem());
      Tenure.Local local = new Tenure.Local(context.getSelf(), proxy, budget, counters);
      return Behaviors.withTimers(timers ->
          new SingletonHost<>(context, timers, singleton, session, isCutOff, local, isPinned));
    });
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Assigned.class, assigned -> onAssigned(assigned.token()))
        .onMessage(HandOver.class, handOver -> onHandOver(handOver.token()))
        .onMessage(Lost.class, lost -> onLost(lost.token()))
        .onMessage(LeaseChanged.class, changed -> checkLease(changed.token()))
        .onMessage(Tenure.InstanceStopped.class, this::onInstanceStopped)
        .onMessage(Refused.class, refused -> onRefused(refused.token()))
        .onMessage(GiveUp.class, giveUp -> onGiveUp(giveUp.token()))
        .onMessage(Abandoned.class, abandoned -> onAbandoned(abandoned.token()))
        .onMessage(Move.class, move -> onMove())
        .onMessage(OfferAgain.class, again -> onOfferAgain())
        .onMessage(ShutdownEnds.class, ends -> tellTenure(Tenure.Command.STOP_OVERDUE))
        .onSignal(PostStop.class, stopped -> onEnd())
        .build();
  }

  /**
   * Releases the tokens when the actor system ends. This is safe because child actors stop before
   * their parent, so no instance is still running.
   */
  private Behavior<Command> onEnd() {
    session.released(sessionName, token);
    session.released(sessionName, nextToken);
    return this;
  }

  private Behavior<Command> onAssigned(long assigned) {
    if (isClusterPreparingForShutdown()) {
      session.withdraw(sessionName);
      session.released(sessionName, assigned);
    } else if (running) {
      nextToken = assigned;
    } else {
      start(assigned);
    }
    return this;
  }

  /** As in Pekko, no instance starts after {@code prepareForFullClusterShutdown}. */
  private boolean isClusterPreparingForShutdown() {
    ActorSystem<?> system = getContext().getSystem();
    if (!system.classicSystem().hasExtension(Cluster$.MODULE$)) {
      return false;
    }
    MemberStatus status = Cluster.get(system).selfMember().status();
    return status.equals(MemberStatus.shuttingDown()) || status.equals(MemberStatus.shutDown());
  }

  private void start(long assigned) {
    token = assigned;
    queue = null;
    running = true;
    handingOver = false;
    isLost = false;
    startedNanos = now();
    local.budget().reset();
    failures().remove(singleton.name());
    // Put the token into the singleton's status before the instance starts. The instance, or an
    // actor that it contacts, may read the status at once.
    local.counters().hosts(OptionalLong.of(assigned));
    ActorRefResolver resolver = ActorRefResolver.get(getContext().getSystem());
    ActorRef<Object> started =
        getContext()
            .spawn(
                Tenure.create(
                    singleton,
                    assigned,
                    () -> session.holds(sessionName, assigned),
                    local,
                    (ready, itsQueue) -> {
                      queue = itsQueue;
                      session.acting(sessionName, assigned, resolver.toSerializationFormat(ready));
                    }),
                Long.toString(assigned));
    tenure = started;
    // If the tenure fails, its instance stops too. The watch then sends InstanceStopped to this
    // host.
    getContext().watchWith(started, new Tenure.InstanceStopped(assigned, /* byException= */ true));
  }

  private Behavior<Command> onHandOver(long asked) {
    if (asked == nextToken) {
      nextToken = NONE;
      session.released(sessionName, asked);
    } else if (asked == token && tenure != null) {
      if (!running) {
        session.released(sessionName, asked);
      }
      handingOver = true;
      failures().remove(singleton.name());
      local.counters().beginsHandOver();
      local.proxy().tell(new SingletonProxy.HandOver(Adapter.toClassic(tenure)));
      // Clear the instance's location, so that other proxies buffer their messages. If they kept
      // sending them here, this process might end before it could forward them to a successor.
      session.acting(sessionName, asked, "");
    }
    return this;
  }

  private Behavior<Command> onLost(long lost) {
    if (lost == nextToken) {
      nextToken = NONE;
    } else if (lost == token) {
      handingOver = false;
      isLost = true;
      failures().remove(singleton.name());
      abort("is lost");
    }
    return this;
  }

  private void abort(String why) {
    tellTenure(new Tenure.Abort(why));
    // Abort the instance directly too. The tenure may be blocked on the instance's full mailbox,
    // and an instance that has lost its lease never empties that mailbox.
    InstanceQueue current = queue;
    if (current != null) {
      current.abort();
    }
  }

  /** Pauses, resumes or gives up the instance. A timer repeats the check during a pause. */
  private Behavior<Command> checkLease(long of) {
    InstanceQueue current = queue;
    if (of != token || !running || (current != null && current.isAborted())) {
      return this;
    }
    if (session.holds(sessionName, token)) {
      if (pause != null) {
        pause.end();
        pause = null;
      }
      return this;
    }
    if (pause == null && current != null) {
      pause =
          new InstancePause(
              getContext().getSystem(), singleton.name(), token, current, local, isCutOff);
    }
    if (pause != null) {
      pause.check().ifPresent(this::giveUp);
    }
    if (!timers.isTimerActive(new LeaseChanged(token))) {
      timers.startSingleTimer(new LeaseChanged(token), Tenure.POLL_INTERVAL);
    }
    return this;
  }

  /** Stops the instance without its stop message, and then releases the token. */
  private void giveUp(String why) {
    String reason = session.reason();
    abort(why + ", and will be assigned again" + (reason.isEmpty() ? "" : " (" + reason + ")"));
    onHandOver(token);
  }

  private Behavior<Command> onRefused(long refused) {
    if (refused == token && !timers.isTimerActive(new GiveUp(token))) {
      long leftNanos = startedNanos + KEEP_REFUSED.toNanos() - now();
      timers.startSingleTimer(new GiveUp(token), Duration.ofNanos(Math.max(0, leftNanos)));
    }
    return this;
  }

  private Behavior<Command> onGiveUp(long refused) {
    if (refused == token && !handingOver && !isLost) {
      local.counters().gaveUp();
      giveUp("needs a new token, because a database has refused this one or it keeps failing");
    }
    return this;
  }

  /** No instance could start here beside the blocked one, so the offer is withdrawn meanwhile. */
  private Behavior<Command> onAbandoned(long blocked) {
    if (blocked == token && running) {
      isWithdrawn = true;
      session.withdraw(sessionName);
      session.released(sessionName, blocked);
    }
    return this;
  }

  /** Withdraws the offer, as a shutdown does. The session then asks for the handover. */
  private Behavior<Command> onMove() {
    if (running && !handingOver && !isLost) {
      standsAside = true;
      session.withdraw(sessionName);
    }
    return this;
  }

  private Behavior<Command> onOfferAgain() {
    standsAside = false;
    offerUnlessWithdrawn();
    return this;
  }

  private void offerUnlessWithdrawn() {
    if (!isWithdrawn && !standsAside) {
      session.offer(sessionName, callbacks);
    }
  }

  private Behavior<Command> tellTenure(Object command) {
    if (tenure != null) {
      tenure.tell(command);
    }
    return this;
  }

  private long now() {
    return TimeAndChance.of(getContext().getSystem()).monotonicNanos();
  }

  private Behavior<Command> onInstanceStopped(Tenure.InstanceStopped stopped) {
    long ended = stopped.token();
    if (ended == token && running) {
      running = false;
      pause = null;
      local.counters().hosts(OptionalLong.empty());
      if (isWithdrawn) {
        isWithdrawn = false;
        offerUnlessWithdrawn();
      }
      if (standsAside) {
        timers.startSingleTimer(new OfferAgain(), STAND_ASIDE);
      }
      if (handingOver) {
        session.released(sessionName, ended);
      } else if (stopped.byException() && !isLost) {
        failures().add(singleton.name());
      } else if (!isLost) {
        local.counters().stoppedItself();
      }
      if (nextToken != NONE) {
        long next = nextToken;
        nextToken = NONE;
        start(next);
      }
    }
    return this;
  }

  private FailedSingletons failures() {
    return FailedSingletons.of(getContext().getSystem());
  }

  /** Turns the session's callbacks into messages to the host. */
  record Callbacks(ActorRef<Command> host, boolean isPinned) implements PinnableOffer {
    @Override
    public void assigned(long token) {
      host.tell(new Assigned(token));
    }

    @Override
    public void handOver(long token) {
      host.tell(new HandOver(token));
    }

    @Override
    public void lost(long token) {
      host.tell(new Lost(token));
    }

    @Override
    public void lapsed(long token) {
      host.tell(new LeaseChanged(token));
    }

    @Override
    public void resumed(long token) {
      host.tell(new LeaseChanged(token));
    }
  }
}
