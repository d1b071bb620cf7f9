package io.pekkoraft.client;

import static io.pekkoraft.client.RemoteMember.POLLS_UNTIL_LOST;
import static io.pekkoraft.client.RemoteMember.POLLS_UNTIL_SUSPECTED;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientMessage.Outcomes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.View;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor of a {@link RemoteClient}. It polls the members, gives up those that do not answer, and
 * passes each message on: news of the group to the {@link RemoteGroup}, requests and their answers
 * to the {@link RequestSender}.
 */
final class RemoteClientActor {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteClientActor.class);

  /** While no request waits, the members are polled only once in so many rounds. */
  private static final int IDLE_ROUNDS = 20;

  private enum Signal {
    DRAW,
    POLL,
    RESUME,
    CLOSE
  }

  /** Called by the actor. */
  interface Listener {

    /**
     * @param whyNoLeader why nothing can be sent to a leader; null if it can
     */
    void polled(@Nullable String whyNoLeader);

    /** Nothing is sent any more. */
    void ended();
  }

  private record ConnectionClosed(String process) {}

  private record Discovered(Set<String> processes) {}

  private final ActorRef<Object> self;
  private final Clients clients;
  private final RequestQueue queue;
  private final Supplier<? extends CompletionStage<Set<String>>> candidates;
  private final Listener listener;
  private final long number;
  private final Runnable unwatch;
  private final RemoteGroup group;
  private final SendWindow window;
  private final RequestSender sender;
  private volatile List<String> inUse = List.of();
  private boolean closing;
  private int idleRounds;

  private RemoteClientActor(
      ActorRef<Object> self,
      ActorSystem<?> system,
      TimerScheduler<Object> timers,
      String groupName,
      RequestQueue queue,
      int maxSent,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      WeakReads weakReads,
      Listener listener) {
    this.self = self;
    this.clients = Clients.of(system);
    this.queue = queue;
    this.candidates = candidates;
    this.listener = listener;
    this.number = clients.add(self);
    this.group =
        new RemoteGroup(groupName, system.address().toString(), weakReads, queue, this::endpoint);
    this.window =
        new SendWindow(
            maxSent,
            TimeAndChance.of(system)::monotonicNanos,
            pause -> timers.startSingleTimer(Signal.RESUME, pause));
    this.sender = new RequestSender(queue, group, window);
    this.unwatch =
        Transport.of(system)
            .watch(() -> inUse, process -> self.tell(new ConnectionClosed(process)));
    Duration timeout = system.settings().config().getDuration("pekko-raft.election-timeout");
    timers.startTimerWithFixedDelay(Signal.POLL, timeout.dividedBy(POLLS_UNTIL_LOST));
  }

  /**
   * Starts the actor.
   *
   * @param maxSent how many requests may be on their way to members
   * @param candidates Artery addresses of processes that may have members; asked while no leader is
   *     found
   * @return stops the actor once all requests are answered
   */
  static Runnable start(
      ActorSystem<?> system,
      String actorName,
      String group,
      RequestQueue queue,
      int maxSent,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      WeakReads weakReads,
      Listener listener) {
    ActorRef<Object> started =
        system.systemActorOf(
            Behaviors.<Object>setup(
                context ->
                    Behaviors.withTimers(
                        timers ->
                            new RemoteClientActor(
                                    context.getSelf(),
                                    system,
                                    timers,
                                    group,
                                    queue,
                                    maxSent,
                                    candidates,
                                    weakReads,
                                    listener)
                                .behavior())),
            actorName,
            DispatcherSelector.fromConfig(MemberActors.DISPATCHER));
    queue.open(() -> started.tell(Signal.DRAW));
    return () -> started.tell(Signal.CLOSE);
  }

  private Behavior<Object> behavior() {
    discover();
    return Behaviors.receive(Object.class)
        .onMessage(ClientEnvelope.class, this::onEnvelope)
        .onMessageEquals(Signal.DRAW, this::onDraw)
        .onMessageEquals(Signal.POLL, this::onPoll)
        .onMessageEquals(Signal.RESUME, this::onResume)
        .onMessage(Discovered.class, this::onDiscovered)
        .onMessage(ConnectionClosed.class, this::onConnectionClosed)
        .onMessageEquals(Signal.CLOSE, this::onClose)
        .onSignal(PostStop.class, stopped -> onStopped())
        .build();
  }

  private Consumer<ClientMessage> endpoint(String process) {
    Transport.Recipient recipient = clients.at(process);
    return message -> recipient.tell(new ClientEnvelope(clients.own(), number, true, message));
  }

  // --- requests and answers

  private Behavior<Object> onDraw() {
    sender.draw();
    sender.send();
    return Behaviors.same();
  }

  private Behavior<Object> onResume() {
    window.resume();
    sender.send();
    return Behaviors.same();
  }

  private Behavior<Object> onEnvelope(ClientEnvelope envelope) {
    RemoteMember from = group.contact(envelope.process());
    if (from == null) {
      return Behaviors.same();
    }
    from.missedPolls = 0;
    ClientMessage message = envelope.message();
    if (message == null) {
      lose(
          from,
          "has another version of pekko-raft: it speaks version %d to clients, and this process version %d"
              .formatted(envelope.version(), ClientEnvelope.VERSION));
      return Behaviors.same();
    }
    from.hasAnswered = true;
    if (message instanceof Outcomes outcomes) {
      outcomes.all().forEach(answered -> sender.onAnswered(from, answered));
      sender.send();
    } else if (message instanceof Part part) {
      sender.onPart(from, part);
    } else if (message instanceof View view) {
      group.onView(from, view);
      if (group.abandons(view) && !from.sent.isEmpty()) {
        group.doesNotLead(from);
        sender.giveUpAll(from, "takes no part in the group any more");
      }
      sender.onUnknown(from, view.unknown());
      sender.send();
    }
    return Behaviors.same();
  }

  // --- finding and watching the members

  private void discover() {
    var unused =
        candidates
            .get()
            .whenComplete(
                (processes, failure) -> {
                  if (failure == null) {
                    self.tell(new Discovered(processes));
                  } else {
                    LOG.debug("{}: no members are found: {}", group.name(), failure.toString());
                  }
                });
  }

  private Behavior<Object> onDiscovered(Discovered discovered) {
    group.discovered(discovered.processes());
    return Behaviors.same();
  }

  private Behavior<Object> onPoll() {
    long round = group.nextRound();
    sender.forgetDone();
    boolean isIdle = sender.isIdle();
    boolean hasNoLeader = group.routeToLeader() == null;
    for (RemoteMember contact : group.contacts()) {
      if (round % IDLE_ROUNDS == 0 || !contact.sent.isEmpty() || (hasNoLeader && !isIdle)) {
        if (++contact.missedPolls == POLLS_UNTIL_LOST) {
          lose(contact, "does not answer");
        }
        group.poll(contact);
      }
    }
    if (hasNoLeader && round % (isIdle ? IDLE_ROUNDS : 2 * POLLS_UNTIL_LOST) == 0) {
      discover();
    }
    listener.polled(hasNoLeader ? group.whyNoLeader() : null);
    inUse = group.inUse();
    idleRounds = isIdle && queue.isEmpty() ? idleRounds + 1 : 0;
    if (closing && idleRounds > IDLE_ROUNDS) {
      return Behaviors.stopped();
    }
    sender.send();
    return Behaviors.same();
  }

  /** The process may have died, or only the connection. */
  private Behavior<Object> onConnectionClosed(ConnectionClosed closed) {
    RemoteMember contact = group.contact(closed.process());
    if (contact != null) {
      contact.missedPolls = Math.max(contact.missedPolls, POLLS_UNTIL_SUSPECTED);
      group.pollAll();
    }
    return Behaviors.same();
  }

  private void lose(RemoteMember contact, String why) {
    group.lost(contact, why);
    sender.giveUpAll(contact, why);
  }

  // --- stopping

  private Behavior<Object> onClose() {
    closing = true;
    return Behaviors.same();
  }

  private Behavior<Object> onStopped() {
    unwatch.run();
    clients.remove(number);
    queue.close(new Outcome.NoLeader("this client has ended"));
    listener.ended();
    return Behaviors.same();
  }
}
