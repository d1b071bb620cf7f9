package io.pekkoraft.coordination.actor;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.Transport.Recipient;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of a {@link LocalSession}, at the same path in every process. It pings the leading
 * coordinator at every interval, or all coordinators while it does not know the leader, and
 * receives their {@link CoordinatorReply}s. It also asks them who the members are, so that it finds
 * a leader that joined after this process was configured.
 */
final class SessionActor extends AbstractBehavior<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(SessionActor.class);

  /** A coordinator that has not answered for so many intervals does not lead any more. */
  private static final int PATIENCE = 3;

  /** In election timeouts: an election is over, and a process under load has had its turn. */
  private static final int SILENCE = 10;

  /** What is said in bursts is told in one ping. */
  private static final Duration SOON = Duration.ofMillis(2);

  /** What it is told in this process. */
  enum Command {
    TICK,
    /** There is something to say. */
    NUDGE,
    SPEAK
  }

  private final LocalSession session;
  private final CoordinationSettings settings;
  private final MemberLookup members;
  private final TimerScheduler<Object> timers;
  private final TimeAndChance clock;

  /** The coordinator that was found last, whether or not it still answers. */
  private String leader = "";

  /** True if none has answered for long: the log has the changes of this. */
  private boolean isSilent = true;

  private @Nullable Recipient coordinator;
  private long answeredNanos;
  private long spokenNanos;
  private long lookedNanos;

  private SessionActor(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      LocalSession session,
      CoordinationSettings settings,
      MemberLookup members) {
    super(context);
    this.session = session;
    this.settings = settings;
    this.members = members;
    this.timers = timers;
    this.clock = TimeAndChance.of(context.getSystem());
    this.lookedNanos = clock.monotonicNanos();
    members.open(context.getSelf());
    timers.startTimerWithFixedDelay(
        Command.TICK, Command.TICK, Duration.ZERO, settings.pingInterval());
  }

  static Behavior<Object> create(
      LocalSession session, CoordinationSettings settings, MemberLookup members) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new SessionActor(context, timers, session, settings, members)));
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(CoordinatorReply.class, this::onReply)
        .onMessage(Command.class, this::onCommand)
        .onMessage(ClientEnvelope.class, this::onMembers)
        .onSignal(
            PostStop.class,
            stopped -> {
              members.close();
              tell(session.end());
              return this;
            })
        .build();
  }

  private Behavior<Object> onCommand(Command command) {
    switch (command) {
      case TICK -> {
        tell(session.tick());
        long quietNanos = clock.monotonicNanos() - answeredNanos;
        if (coordinator != null && quietNanos > PATIENCE * settings.pingInterval().toNanos()) {
          coordinator = null;
        }
        if (!isSilent && quietNanos > SILENCE * settings.electionTimeout().toNanos()) {
          isSilent = true;
          LOG.info("no coordinator answers; the last one was at {}", leader);
        }
        speak();
        lookUpMembers();
      }
      case NUDGE -> {
        tell(session.tick());
        // At once if it was quiet: the remoting of a system that ends takes nothing a moment later.
        if (clock.monotonicNanos() - spokenNanos >= SOON.toNanos()) {
          speak();
        } else if (!timers.isTimerActive(Command.SPEAK)) {
          timers.startSingleTimer(Command.SPEAK, Command.SPEAK, SOON);
        }
      }
      case SPEAK -> speak();
    }
    return this;
  }

  private Behavior<Object> onReply(CoordinatorReply reply) {
    tell(session.onPong(reply.pong()));
    if (!session.follows(reply.pong())) {
      return this;
    }
    answeredNanos = clock.monotonicNanos();
    boolean isOther = !reply.from().equals(leader);
    if (coordinator == null || isOther) {
      coordinator = resolve(reply.from());
      leader = reply.from();
    }
    if (isSilent || isOther) {
      isSilent = false;
      LOG.info("the coordinator in term {} is at {}", reply.pong().term(), leader);
    }
    if (session.hasNews()) {
      onCommand(Command.NUDGE);
    }
    return this;
  }

  private void speak() {
    spokenNanos = clock.monotonicNanos();
    Recipient known = coordinator;
    Ping ping = session.ping(known == null);
    if (known != null) {
      known.tell(ping);
      return;
    }
    for (String address : members.addresses()) {
      Recipient other = resolve(address);
      if (other != null) {
        other.tell(ping);
      }
    }
  }

  /** Asks the coordinator once per election timeout, and everybody while there is none. */
  private void lookUpMembers() {
    long now = clock.monotonicNanos();
    if (coordinator == null) {
      members.addresses().stream()
          .filter(address -> resolve(address) != null)
          .forEach(members::ask);
    } else if (now - lookedNanos >= settings.electionTimeout().toNanos()) {
      lookedNanos = now;
      members.ask(leader);
    }
  }

  private Behavior<Object> onMembers(ClientEnvelope answer) {
    members.onAnswer(answer, coordinator == null ? "" : leader);
    return this;
  }

  private @Nullable Recipient resolve(String address) {
    try {
      return Transport.of(getContext().getSystem()).recipient(address, settings.coordinatorName());
    } catch (IllegalArgumentException noAddress) {
      LOG.debug("'{}' is no address: {}", address, noAddress.toString());
      return null;
    }
  }

  private static void tell(List<Runnable> users) {
    for (Runnable user : users) {
      UserCode.run(user, e -> LOG.error("a callback of the coordination session threw", e));
    }
  }
}
