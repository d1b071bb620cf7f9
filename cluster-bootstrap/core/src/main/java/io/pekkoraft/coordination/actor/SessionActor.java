package io.pekkoraft.coordination.actor;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.client.MemberLookup;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import io.pekkoraft.transport.Transport.Recipient;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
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
 * The actor of a {@link LocalSession}, at the same path in every process. At every ping interval it
 * pings the leader's {@link CoordinatorActor}, which answers with a {@link CoordinatorReply}. While
 * it does not know the leader, it pings the coordinators of all members. It also asks for the
 * group's members, so that it can find a leader that joined after this process was configured.
 */
final class SessionActor extends AbstractBehavior<Object> {
  private static final Logger LOG = LoggerFactory.getLogger(SessionActor.class);

  /** After this many ping intervals without a reply, the session pings all coordinators again. */
  private static final int MAX_UNANSWERED_INTERVALS = 3;

  /**
   * If no coordinator has replied for this many election timeouts, the actor logs that. The wait is
   * long enough for an election under load.
   */
  private static final int SILENT_ELECTION_TIMEOUTS = 10;

  /** Changes of the session's state within this time are batched into one ping. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(2);

  /** The actor's local messages. */
  enum Command {
    TICK,
    /** The session has a change to send or a notification to deliver. */
    NUDGE,
    SEND_PING
  }

  private final LocalSession session;
  private final CoordinationSettings settings;
  private final MemberLookup members;
  private final Runnable endSession;
  private final TimerScheduler<Object> timers;
  private final TimeAndChance clock;

  /** The coordinator that was found last, whether or not it still answers. */
  private String leader = "";

  /** True if no coordinator has replied for a long time. Changes of this flag are logged. */
  private boolean isSilent = true;

  private @Nullable Recipient coordinator;
  private long answeredNanos;
  private long pingedNanos;
  private long lookedNanos;

  private SessionActor(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      LocalSession session,
      CoordinationSettings settings,
      MemberLookup members,
      Runnable endSession) {
    super(context);
    this.session = session;
    this.settings = settings;
    this.members = members;
    this.endSession = endSession;
    this.timers = timers;
    this.clock = TimeAndChance.of(context.getSystem());
    this.lookedNanos = clock.monotonicNanos();
    members.open(context.getSelf());
    timers.startTimerWithFixedDelay(
        Command.TICK, Command.TICK, Duration.ZERO, settings.pingInterval());
  }

  static Behavior<Object> create(
      ActorSystem<?> system,
      LocalSession session,
      CoordinationSettings settings,
      MemberLookup members) {
    Runnable end = Termination.atLatest(system, () -> tell(session.end()));
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new SessionActor(context, timers, session, settings, members, end)));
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
              endSession.run();
              return this;
            })
        .build();
  }

  private Behavior<Object> onCommand(Command command) {
    switch (command) {
      case TICK -> {
        tell(session.tick());
        long quietNanos = clock.monotonicNanos() - answeredNanos;
        if (coordinator != null
            && quietNanos > MAX_UNANSWERED_INTERVALS * settings.pingInterval().toNanos()) {
          coordinator = null;
        }
        if (!isSilent
            && quietNanos > SILENT_ELECTION_TIMEOUTS * settings.electionTimeout().toNanos()) {
          isSilent = true;
          LOG.info("no coordinator answers; the last one was at {}", leader);
        }
        sendPing();
        lookUpMembers();
      }
      case NUDGE -> {
        tell(session.tick());
        // Send the first change of a batch at once. If the actor system is terminating, its
        // remoting could stop before a delayed ping is sent.
        if (clock.monotonicNanos() - pingedNanos >= BATCH_DELAY.toNanos()) {
          sendPing();
        } else if (!timers.isTimerActive(Command.SEND_PING)) {
          timers.startSingleTimer(Command.SEND_PING, Command.SEND_PING, BATCH_DELAY);
        }
      }
      case SEND_PING -> sendPing();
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

  private void sendPing() {
    pingedNanos = clock.monotonicNanos();
    Recipient known = coordinator;
    Ping ping = session.ping(known == null);
    if (known != null) {
      known.tell(ping);
      return;
    }
    for (String address : members.addresses()) {
      Recipient other = resolve(address);
      // A coordinator whose replies are ignored would assign singletons here that never start.
      if (other != null && !members.isReplacedAt(address)) {
        other.tell(ping);
      }
    }
  }

  /**
   * Requests the member list from the leader once per election timeout, or from all members while
   * no leader is known.
   */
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
      LOG.debug("'{}' is not an address: {}", address, noAddress.toString());
      return null;
    }
  }

  private static void tell(List<Runnable> users) {
    for (Runnable user : users) {
      UserCode.run(user, e -> LOG.error("a callback of the coordination session threw", e));
    }
  }
}
