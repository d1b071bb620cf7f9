package io.pekkoraft.client;

import static io.pekkoraft.client.PollTimer.IDLE_ROUNDS;
import static io.pekkoraft.client.RemoteMember.POLLS_UNTIL_LOST;
import static io.pekkoraft.client.RemoteMember.POLLS_UNTIL_SUSPECTED;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientMessage.Outcomes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.View;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
 * The actor of a {@link RemoteClient}. It polls the members and marks unresponsive ones as lost. It
 * passes the answers to polls to the {@link RemoteGroup}, and lets the {@link RequestSender} handle
 * requests and their outcomes. Each client has its own actor, so that a busy group does not delay
 * others.
 *
 * <p>A client that has not been used for a while <i>rests</i>: the {@link PollTimer}, whose ticks
 * are called <i>rounds</i>, then notifies it only when a poll is due. The next request or health
 * check wakes the client. If {@code pekko-raft.sleep.clients} is on, a resting client polls rarely,
 * so the members' last answers may be old when it wakes. In that case it polls the members again
 * before it sends anything, since the group may have another leader or be in another epoch.
 */
final class RemoteClientActor {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteClientActor.class);

  /** The maximum age, in rounds, of the answers that a client still trusts when it wakes. */
  private static final int TRUSTED_ROUNDS = IDLE_ROUNDS * 3 / 2;

  private enum Signal {
    DRAW,
    RESUME,
    CLOSE
  }

  /** Receives the actor's notifications and questions. The actor calls these methods. */
  interface Listener {

    /**
     * @param whyNoLeader why no leader is reachable, or null if one is
     */
    void polled(@Nullable String whyNoLeader);

    /** Called when the actor has stopped. */
    void ended();
  }

  /** The {@link RemoteClient}'s interface to its actor. Thread-safe. */
  record Handle(ActorRef<Object> actor) {

    CompletionStage<RaftHealth> health() {
      CompletableFuture<RaftHealth> answer = new CompletableFuture<>();
      actor.tell(new GetHealth(answer));
      return answer;
    }

    /** Stops the actor once all requests are answered. */
    void close() {
      actor.tell(Signal.CLOSE);
    }
  }

  private record GetHealth(CompletableFuture<RaftHealth> answer) {}

  private record Discovered(Set<String> processes) {}

  private record LookupFailed(Throwable cause) {}

  private final ActorRef<Object> self;
  private final Clients clients;
  private final Transport transport;
  private final RequestQueue queue;
  private final Supplier<? extends CompletionStage<Set<String>>> candidates;
  private final Listener listener;
  private final long number;
  private final TimeAndChance time;
  private final long roundNanos;
  private final boolean sleeps;
  private final PollTimer.Client polls;
  private final RemoteGroup group;
  private final SendWindow window;
  private final RequestSender sender;
  private final List<GetHealth> healthQuestions = new ArrayList<>();
  private boolean isResting;

  /**
   * The time up to which {@link #countRoundsOfRest} has counted rounds while the client is resting.
   */
  private long countedNanos;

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
      KnownEpochs epochs,
      Listener listener) {
    this.self = self;
    this.clients = Clients.of(system);
    this.transport = Transport.of(system);
    this.queue = queue;
    this.candidates = candidates;
    this.listener = listener;
    this.number = clients.add(self);
    this.time = TimeAndChance.of(system);
    this.group =
        new RemoteGroup(
            groupName, system.address().toString(), weakReads, epochs, queue, this::endpoint);
    this.window =
        new SendWindow(
            maxSent, time::monotonicNanos, pause -> timers.startSingleTimer(Signal.RESUME, pause));
    this.sender = new RequestSender(queue, group, window);
    PollTimer pollTimer = clients.pollTimer();
    this.roundNanos = pollTimer.interval().toNanos();
    this.sleeps = RemoteClient.sleepsIn(system);
    this.polls = pollTimer.add(self::tell);
  }

  /**
   * Starts the actor.
   *
   * @param maxSent the maximum number of requests in flight
   * @param candidates supplies the Artery addresses of processes that may have members. It is
   *     called repeatedly while no leader is known
   */
  static Handle start(
      ActorSystem<?> system,
      String actorName,
      String group,
      RequestQueue queue,
      int maxSent,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      WeakReads weakReads,
      KnownEpochs epochs,
      Listener listener) {
    Runnable closeQueue = Termination.atLatest(system, () -> queue.close(Refusals.CLIENT_ENDED));
    ActorRef<Object> started =
        system.systemActorOf(
            Behaviors.<Object>setup(context ->
                Behaviors.withTimers(timers ->
                    new RemoteClientActor(
                            context.getSelf(),
                            system,
                            timers,
                            group,
                            queue,
                            maxSent,
                            candidates,
                            weakReads,
                            epochs,
                            listener)
                        .behavior(closeQueue))),
            actorName,
            DispatcherSelector.fromConfig(MemberActors.DISPATCHER));
    queue.open(() -> started.tell(Signal.DRAW));
    return new Handle(started);
  }

  private Behavior<Object> behavior(Runnable closeQueue) {
    discover();
    return Behaviors.receive(Object.class)
        .onMessage(ClientEnvelope.class, this::onEnvelope)
        .onMessageEquals(Signal.DRAW, this::onDraw)
        .onMessageEquals(PollTimer.Visit.ROUND, this::onRound)
        .onMessageEquals(PollTimer.Visit.REFRESH, this::onRefresh)
        .onMessageEquals(Signal.RESUME, this::onResume)
        .onMessage(Discovered.class, this::onDiscovered)
        .onMessage(LookupFailed.class, this::onLookupFailed)
        .onMessage(PollTimer.ConnectionClosed.class, this::onConnectionClosed)
        .onMessage(GetHealth.class, this::onGetHealth)
        .onMessageEquals(Signal.CLOSE, this::onClose)
        .onSignal(PostStop.class, stopped -> onStopped(closeQueue))
        .build();
  }

  private Consumer<ClientMessage> endpoint(String process) {
    Transport.Recipient recipient = clients.at(process);
    return message -> recipient.tell(new ClientEnvelope(clients.own(), number, true, message));
  }

  // --- requests and answers

  private Behavior<Object> onDraw() {
    wake();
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
      group.onView(from, view, time.monotonicNanos());
      if (group.abandons(view) && !from.sent.isEmpty()) {
        group.doesNotLead(from);
        sender.giveUpAll(from, "takes no part in the group any more");
      }
      sender.onUnknown(from, view.unknown());
      sender.send();
      polls.watch(group.inUse());
      answerHealthQuestions();
    }
    return Behaviors.same();
  }

  // --- finding and watching the members

  private void discover() {
    var unused =
        candidates
            .get()
            .whenComplete((processes, failure) -> {
              if (failure == null) {
                self.tell(new Discovered(processes));
              } else {
                self.tell(new LookupFailed(failure));
              }
            });
  }

  private Behavior<Object> onDiscovered(Discovered discovered) {
    group.discovered(discovered.processes());
    return Behaviors.same();
  }

  private Behavior<Object> onLookupFailed(LookupFailed failed) {
    String why = Completions.cause(failed.cause()).toString();
    LOG.debug("{}: no members are found: {}", group.name(), why);
    group.lookupFailed(why);
    return Behaviors.same();
  }

  private Behavior<Object> onRound() {
    long round = group.nextRound(polls.takeLeftOutRounds());
    sender.forgetDone();
    boolean isIdle = sender.isIdle();
    boolean hasNoLeader = group.routeToLeader() == null;
    boolean awaitsRetry = closing && queue.hasPausedRequests();
    idleRounds = isIdle && queue.isEmpty() && !awaitsRetry ? idleRounds + 1 : 0;
    boolean isLastRound = idleRounds > IDLE_ROUNDS;
    boolean pollsAll = round % IDLE_ROUNDS == 0 || isLastRound || (hasNoLeader && !isIdle);
    for (RemoteMember contact : group.contacts()) {
      if (pollsAll || !contact.sent.isEmpty() || contact.isAwaited()) {
        poll(contact);
        polls.countPoll();
      }
    }
    if (hasNoLeader && round % (isIdle ? IDLE_ROUNDS : 2 * POLLS_UNTIL_LOST) == 0) {
      discover();
    }
    listener.polled(hasNoLeader ? group.whyNoLeader() : null);
    polls.watch(group.inUse());
    answerHealthQuestions();
    if (isLastRound) {
      if (closing) {
        return Behaviors.stopped();
      }
      isResting = true;
      countedNanos = time.monotonicNanos();
      polls.rest();
    }
    sender.send();
    return Behaviors.same();
  }

  /** Polls the members while the client is resting, so that its member list stays current. */
  private Behavior<Object> onRefresh() {
    countRoundsOfRest();
    group.contacts().forEach(this::poll);
    if (group.routeToLeader() == null) {
      discover();
    }
    return Behaviors.same();
  }

  private void poll(RemoteMember contact) {
    if (++contact.missedPolls == POLLS_UNTIL_LOST) {
      lose(contact, "does not answer");
    }
    String mismatch = contact.hasAnswered ? "" : transport.describeMismatch(contact.process);
    if (!mismatch.isEmpty()) {
      group.lost(contact, mismatch);
    }
    group.poll(contact);
  }

  /**
   * Counts the rounds that passed while the client was resting. They matter because requests go to
   * a follower after enough rounds without a reachable leader.
   */
  private void countRoundsOfRest() {
    if (isResting) {
      long rounds = (time.monotonicNanos() - countedNanos) / roundNanos;
      countedNanos += rounds * roundNanos;
      group.skipRounds(rounds);
    }
  }

  private void wake() {
    idleRounds = 0;
    if (isResting) {
      countRoundsOfRest();
      isResting = false;
      polls.wake();
      boolean hasNoLeader = group.routeToLeader() == null;
      listener.polled(hasNoLeader ? group.whyNoLeader() : null);
      if (sleeps) {
        group.distrustAnswersBefore(time.monotonicNanos() - TRUSTED_ROUNDS * roundNanos);
      }
      if (hasNoLeader) {
        group.pollAll();
        discover();
      }
    }
  }

  /**
   * Sends no new requests to the process until it answers again. It may have died, or only the
   * connection may have failed.
   */
  private Behavior<Object> onConnectionClosed(PollTimer.ConnectionClosed closed) {
    countRoundsOfRest();
    RemoteMember contact = group.contact(closed.process());
    if (contact != null) {
      contact.missedPolls = Math.max(contact.missedPolls, POLLS_UNTIL_SUSPECTED);
      if (!isResting) { // the PollTimer staggers the polls of resting clients
        group.pollAll();
      }
    }
    return Behaviors.same();
  }

  private void lose(RemoteMember contact, String why) {
    group.lost(contact, why);
    sender.giveUpAll(contact, why);
  }

  // --- health

  private Behavior<Object> onGetHealth(GetHealth question) {
    wake();
    healthQuestions.add(question);
    answerHealthQuestions();
    return Behaviors.same();
  }

  /**
   * Answers pending health checks. If the client has just woken up, the checks wait for fresh
   * answers from the members.
   */
  private void answerHealthQuestions() {
    if (healthQuestions.isEmpty()) {
      return;
    }
    RemoteMember route = group.routeToLeader();
    boolean isReady = route != null && route.knowsLeader;
    if (isReady || !group.awaitsAnswers()) {
      RaftHealth health =
          isReady ? RaftHealth.GOOD : new RaftHealth(true, false, group.whyNoLeader());
      healthQuestions.forEach(question -> question.answer().complete(health));
      healthQuestions.clear();
    }
  }

  // --- stopping

  private Behavior<Object> onClose() {
    closing = true;
    wake();
    return Behaviors.same();
  }

  private Behavior<Object> onStopped(Runnable closeQueue) {
    polls.remove();
    clients.remove(number);
    closeQueue.run();
    listener.ended();
    return Behaviors.same();
  }
}
