package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.message.Bundles;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientMessage.Look;
import io.pekkoraft.message.ClientMessage.Outcomes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.message.ClientMessage.Request;
import io.pekkoraft.message.ClientMessage.Requests;
import io.pekkoraft.message.ClientMessage.View;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
 * Takes a client's requests from its {@link RequestQueue} to members in other processes: commands,
 * and reads that need its word, to the leader; other reads to all in turn. Requests that wait for a
 * leader stay here; members are sent only as many as they have offered to take.
 *
 * <p>Members are looked at again and again: who does not answer is given up, with all that it was
 * asked, and they say who leads and who the members are. An actor.
 */
final class RemoteClientActor {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteClientActor.class);

  /** So many looks may be unanswered until a member is given up: they take an election timeout. */
  private static final int PATIENCE = 5;

  /** With so many it is asked nothing new. */
  private static final int DOUBT = 3;

  /** Members are looked at each so many times less often when nobody waits for anything. */
  private static final int IDLE = 20;

  /** Requests that wait for a member longer than others are named to it, no more than these. */
  private static final int MOST_NAMED = 1_000;

  private static final int MAX_BYTES = 256 << 10;
  private static final long MAX_SENT_BYTES = 4L << 20;
  private static final int LEAST_ROOM = 16;

  /** No message carries more. Members may take less. */
  private static final int MAX_COMMAND_BYTES = Transport.MAX_BYTES - (4 << 10);

  private enum Signal {
    DRAW,
    LOOK,
    GO_ON,
    CLOSE
  }

  /** Told by the courier's actor. */
  interface Listener {

    /**
     * @param reason why nothing can be sent to a leader; empty if all is well
     */
    void troubled(String reason);

    /** Nothing is sent any more. */
    void ended();
  }

  private record ConnectionClosed(String process) {}

  private record Found(Set<String> processes) {}

  /** A process that has, or may have, a member. */
  private static final class Contact {
    final String process;
    final Transport.Recipient desk;

    /** In the order in which they were sent. */
    final Map<Long, Sent> sent = new LinkedHashMap<>();

    boolean isHeard;
    boolean knowsLeader;

    /** Of its member; 0 if it has none, or one of a version that does not say. */
    long epoch;

    int unanswered;
    String trouble = "does not answer";

    Contact(String process, Transport.Recipient desk) {
      this.process = process;
      this.desk = desk;
    }

    boolean isThere() {
      return isHeard && unanswered < DOUBT;
    }
  }

  private static final class Sent {
    final ClientRequest request;
    final int bytes;
    final long look;
    int unknown;
    byte @Nullable [] answer;
    int missing;

    Sent(ClientRequest request, int bytes, long look) {
      this.request = request;
      this.bytes = bytes;
      this.look = look;
    }
  }

  private final ActorRef<Object> self;
  private final TimerScheduler<Object> timers;
  private final TimeAndChance time;
  private final Clients clients;
  private final String group;
  private final RequestQueue gate;
  private final Supplier<? extends CompletionStage<Set<String>>> candidates;
  private final Listener listener;
  private final long number;
  private final int mostRoom;
  private final Runnable unwatch;

  private final Map<String, Contact> contacts = new TreeMap<>();
  private final Deque<ClientRequest> forLeader = new ArrayDeque<>();
  private final Deque<ClientRequest> forAny = new ArrayDeque<>();
  private volatile List<String> inUse = List.of();
  private Set<String> found = Set.of();
  private List<String> members = List.of();
  private long membersTerm;
  private long membersIndex;
  private long term;
  private String leader = "";
  private long leaderSeen;
  private long looks;
  private long lastRequest;
  private long turn;

  /** How many requests, and bytes, wait for members, and how many may. */
  private int sentCount;

  private long sentBytes;
  private int room;
  private int answeredSince;
  private long pausedUntilNanos;
  private boolean isPaused;
  private boolean closing;
  private int idleLooks;

  private RemoteClientActor(
      ActorRef<Object> self,
      ActorSystem<?> system,
      TimerScheduler<Object> timers,
      String group,
      RequestQueue gate,
      int mostRoom,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
      Listener listener) {
    this.self = self;
    this.timers = timers;
    this.time = TimeAndChance.of(system);
    this.clients = Clients.of(system);
    this.group = group;
    this.gate = gate;
    this.candidates = candidates;
    this.listener = listener;
    this.mostRoom = mostRoom;
    this.room = mostRoom;
    this.number = clients.add(self);
    this.unwatch =
        Transport.of(system)
            .watch(() -> inUse, process -> self.tell(new ConnectionClosed(process)));
    Duration patience = system.settings().config().getDuration("pekko-raft.election-timeout");
    timers.startTimerWithFixedDelay(Signal.LOOK, patience.dividedBy(PATIENCE));
  }

  /**
   * Starts one.
   *
   * @param name of its actor
   * @param mostRoom how many requests may wait for members
   * @param candidates Artery addresses of processes that may have members; asked while no leader is
   *     found
   * @return ends it once nobody waits for an answer any more
   */
  static Runnable start(
      ActorSystem<?> system,
      String name,
      String group,
      RequestQueue gate,
      int mostRoom,
      Supplier<? extends CompletionStage<Set<String>>> candidates,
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
                                    gate,
                                    mostRoom,
                                    candidates,
                                    listener)
                                .behavior())),
            name,
            DispatcherSelector.fromConfig(MemberActors.DISPATCHER));
    gate.open(() -> started.tell(Signal.DRAW));
    return () -> started.tell(Signal.CLOSE);
  }

  private Behavior<Object> behavior() {
    ask();
    return Behaviors.receive(Object.class)
        .onMessage(ClientEnvelope.class, this::onEnvelope)
        .onMessageEquals(Signal.DRAW, this::onDraw)
        .onMessageEquals(Signal.LOOK, this::onLook)
        .onMessageEquals(Signal.GO_ON, this::onGoOn)
        .onMessage(Found.class, this::onFound)
        .onMessage(ConnectionClosed.class, this::onConnectionClosed)
        .onMessageEquals(
            Signal.CLOSE,
            () -> {
              closing = true;
              return Behaviors.same();
            })
        .onSignal(
            PostStop.class,
            stopped -> {
              end();
              return Behaviors.same();
            })
        .build();
  }

  private void end() {
    unwatch.run();
    clients.remove(number);
    gate.close(new Outcome.NoLeader("this client has ended"));
    listener.ended();
  }

  // --- who the members are

  private void ask() {
    var unused =
        candidates
            .get()
            .whenComplete(
                (processes, failure) -> {
                  if (failure == null) {
                    self.tell(new Found(processes));
                  } else {
                    LOG.debug("{}: no members are found: {}", group, failure.toString());
                  }
                });
  }

  private Behavior<Object> onFound(Found processes) {
    found = processes.processes();
    found.stream()
        .sorted() // the same in each run of a simulation
        .forEach(process -> contact(process, true));
    return Behaviors.same();
  }

  /** Whoever is new is looked at at once. */
  private @Nullable Contact contact(String process, boolean looksAgain) {
    Contact present = contacts.get(process);
    if (present == null) {
      try {
        present = new Contact(process, clients.at(process));
      } catch (IllegalArgumentException noAddress) {
        LOG.debug("{}: {}", group, noAddress.toString());
        return null;
      }
      contacts.put(process, present);
      look(present);
    } else if (looksAgain && !present.isThere()) {
      look(present);
    }
    return present;
  }

  private Behavior<Object> onView(Contact contact, View view) {
    contact.knowsLeader = !view.leader().isEmpty();
    contact.trouble = view.reason().isEmpty() ? "knows no leader" : view.reason();
    contact.epoch = view.epoch();
    followEpochOf(contact);
    if (isOfEpoch(contact)) {
      learn(contact, view);
    } else {
      contact.trouble = "has a member of another epoch, and " + contact.trouble;
      if (contact.process.equals(leader)) {
        leader = "";
      }
      // It may be removed or cut off, while one of its group knows the new epoch's leader.
      view.members().forEach(process -> contact(process, false));
    }
    for (long unknown : view.unknown()) {
      Sent sent = contact.sent.get(unknown);
      if (sent != null && ++sent.unknown >= DOUBT) {
        forget(contact, unknown, sent);
        giveUp(sent, contact.process + " has lost the request, or its answer");
      }
    }
    send();
    return Behaviors.same();
  }

  /**
   * Changes to the epoch of this contact if that has a leader and the present one has none. So a
   * member that is left over from an earlier epoch ends nobody's session.
   */
  private void followEpochOf(Contact contact) {
    if (gate.epoch() == 0) {
      gate.enterEpoch(contact.epoch);
    } else if (!isOfEpoch(contact)
        && contact.knowsLeader
        && contacts.values().stream().noneMatch(other -> serves(other) && other.knowsLeader)) {
      LOG.warn(
          "{}: the group was recovered, restored or formed again, and is in epoch {} now; the"
              + " sessions of this client are over",
          group,
          Long.toHexString(contact.epoch));
      gate.enterEpoch(contact.epoch);
      term = 0; // terms and indexes of two epochs cannot be compared
      leader = "";
      membersTerm = 0;
      membersIndex = 0;
    }
  }

  private boolean isOfEpoch(Contact contact) {
    return contact.epoch == 0 || contact.epoch == gate.epoch();
  }

  /** Whether it may be sent requests. */
  private boolean serves(Contact contact) {
    return contact.isThere() && isOfEpoch(contact);
  }

  /** Notes who leads, and who the members are. */
  private void learn(Contact contact, View view) {
    if (view.term() > term) {
      term = view.term();
      leader = "";
    }
    if (view.term() == term && contact.knowsLeader) {
      Contact named = contact(view.leader(), false);
      if (named != null && named.isThere()) {
        leader = named.process;
        leaderSeen = looks;
      }
    }
    boolean isNewer =
        view.term() > membersTerm
            || (view.term() == membersTerm && view.commitIndex() >= membersIndex);
    if (view.term() == 0) { // a removed member knows where to ask, not who is a member today
      view.members().forEach(process -> contact(process, false));
    } else if (isNewer && !view.members().isEmpty()) {
      membersTerm = view.term();
      membersIndex = view.commitIndex();
      if (!members.equals(view.members())) {
        members = view.members();
        view.members().forEach(process -> contact(process, false));
        forgetOthers();
      }
    }
  }

  private void forgetOthers() {
    contacts
        .values()
        .removeIf(
            contact ->
                contact.sent.isEmpty()
                    && !members.contains(contact.process)
                    && !found.contains(contact.process)
                    && !leader.equals(contact.process));
  }

  // --- who is there

  private void look(Contact contact) {
    List<Long> waiting = new ArrayList<>();
    for (Map.Entry<Long, Sent> sent : contact.sent.entrySet()) {
      if (looks - sent.getValue().look < PATIENCE || waiting.size() == MOST_NAMED) {
        break;
      }
      waiting.add(sent.getKey());
    }
    say(contact, new Look(group, waiting));
  }

  private void say(Contact contact, ClientMessage message) {
    contact.desk.tell(new ClientEnvelope(clients.own(), number, true, message));
  }

  private void lookAtAll() {
    List.copyOf(contacts.values()).forEach(this::look);
  }

  private Behavior<Object> onLook() {
    looks++;
    forLeader.removeIf(ClientRequest::isDone);
    forAny.removeIf(ClientRequest::isDone);
    boolean isIdle = sentCount == 0 && forLeader.isEmpty() && forAny.isEmpty();
    boolean isLost = way() == null;
    for (Contact contact : List.copyOf(contacts.values())) {
      if (looks % IDLE == 0 || !contact.sent.isEmpty() || (isLost && !isIdle)) {
        if (++contact.unanswered == PATIENCE) {
          lose(contact, "does not answer");
        }
        look(contact);
      }
    }
    if (isLost && looks % (isIdle ? IDLE : 2 * PATIENCE) == 0) {
      ask();
    }
    listener.troubled(isLost ? describe() : "");
    inUse =
        contacts.values().stream()
            .filter(contact -> !contact.sent.isEmpty() || contact.process.equals(leader))
            .map(contact -> contact.process)
            .toList();
    idleLooks = isIdle && gate.isEmpty() ? idleLooks + 1 : 0;
    if (closing && idleLooks > IDLE) {
      return Behaviors.stopped();
    }
    send();
    return Behaviors.same();
  }

  private String describe() {
    return "no leader of the group '%s' is found: %s"
        .formatted(
            group,
            contacts.isEmpty()
                ? "nobody can be asked"
                : contacts.values().stream()
                    .limit(5)
                    .map(contact -> contact.process + ": " + contact.trouble)
                    .collect(Collectors.joining("; ")));
  }

  /** It may have died, or the connection alone. */
  private Behavior<Object> onConnectionClosed(ConnectionClosed closed) {
    Contact contact = contacts.get(closed.process());
    if (contact != null) {
      contact.unanswered = Math.max(contact.unanswered, DOUBT);
      lookAtAll();
    }
    return Behaviors.same();
  }

  private Behavior<Object> onEnvelope(ClientEnvelope envelope) {
    Contact contact = contacts.get(envelope.process());
    if (contact == null) {
      return Behaviors.same();
    }
    contact.unanswered = 0;
    ClientMessage message = envelope.message();
    if (message == null) {
      lose(
          contact,
          "has another version of pekko-raft: it speaks version %d to clients, and this process version %d"
              .formatted(envelope.version(), ClientEnvelope.VERSION));
      return Behaviors.same();
    }
    contact.isHeard = true;
    if (message instanceof Outcomes outcomes) {
      outcomes.all().forEach(answered -> onAnswered(contact, answered));
      send();
    } else if (message instanceof Part part) {
      onPart(contact, part);
    } else if (message instanceof View view) {
      return onView(contact, view);
    }
    return Behaviors.same();
  }

  private void lose(Contact contact, String why) {
    contact.isHeard = false;
    contact.knowsLeader = false;
    contact.trouble = why;
    if (contact.process.equals(leader)) {
      leader = "";
    }
    Collection<Sent> lost = List.copyOf(contact.sent.values());
    contact.sent.clear();
    lost.forEach(
        sent -> {
          release(sent);
          giveUp(sent, contact.process + " " + why);
        });
  }

  private static void giveUp(Sent sent, String why) {
    sent.request.complete(
        sent.request.consistency() == null
            ? new Outcome.Indeterminate(why)
            : new Outcome.NoLeader(why));
  }

  // --- requests

  private Behavior<Object> onDraw() {
    for (ClientRequest request : gate.draw()) {
      ReadConsistency consistency = request.consistency();
      boolean isForLeader =
          consistency == null
              || consistency instanceof ReadConsistency.Linearizable
              || consistency instanceof ReadConsistency.Lease;
      (isForLeader ? forLeader : forAny).add(request);
    }
    send();
    return Behaviors.same();
  }

  private Behavior<Object> onGoOn() {
    isPaused = false;
    send();
    return Behaviors.same();
  }

  /** Who is given what the leader is asked: another member if it alone reaches the leader. */
  private @Nullable Contact way() {
    Contact direct = contacts.get(leader);
    if (direct != null && serves(direct)) {
      leaderSeen = looks;
      return direct;
    }
    if (looks - leaderSeen > 2 * PATIENCE) {
      for (Contact contact : contacts.values()) {
        if (serves(contact) && contact.knowsLeader) {
          return contact;
        }
      }
    }
    return null;
  }

  /** The members take turns. */
  private @Nullable Contact next() {
    List<Contact> there =
        contacts.values().stream()
            .filter(contact -> serves(contact) && members.contains(contact.process))
            .toList();
    return there.isEmpty() ? null : there.get((int) (turn++ % there.size()));
  }

  private boolean hasRoom() {
    return !isPaused && sentCount < room && sentBytes < MAX_SENT_BYTES;
  }

  private void send() {
    Map<Contact, List<Request>> leaving = new LinkedHashMap<>();
    Contact way = forLeader.isEmpty() ? null : way();
    while (way != null && hasRoom() && !forLeader.isEmpty()) {
      take(forLeader.remove(), way, leaving);
    }
    while (hasRoom() && !forAny.isEmpty()) {
      Contact next = next();
      if (next == null) {
        break;
      }
      take(forAny.remove(), next, leaving);
    }
    leaving.forEach(
        (contact, all) ->
            Bundles.send(
                all,
                Request::carriedBytes,
                MAX_BYTES,
                some -> say(contact, new Requests(group, some, gate.epoch()))));
  }

  private void take(ClientRequest request, Contact to, Map<Contact, List<Request>> leaving) {
    long left = request.leftNanos();
    if (left <= 0 || request.isDone()) {
      return;
    }
    if (!request.admitsEpoch(gate.epoch())) {
      request.complete(EpochBinding.refusal(gate.epoch()));
      return;
    }
    Bytes command = new Bytes(request.command());
    if (command.length() > MAX_COMMAND_BYTES) {
      request.complete(new Outcome.TooLarge(MAX_COMMAND_BYTES));
      return;
    }
    if (request.consistency() == null && !request.mayTakeEffect()) {
      return;
    }
    Request asked =
        new Request(
            ++lastRequest,
            request.kind(),
            command,
            request.consistency(),
            left,
            request.trace().context());
    Sent sent = new Sent(request, asked.carriedBytes(), looks);
    to.sent.put(asked.id(), sent);
    sentCount++;
    sentBytes += sent.bytes;
    leaving.computeIfAbsent(to, first -> new ArrayList<>()).add(asked);
  }

  private void forget(Contact contact, long id, Sent sent) {
    contact.sent.remove(id);
    release(sent);
  }

  private void release(Sent sent) {
    sentCount--;
    sentBytes -= sent.bytes;
  }

  private void onAnswered(Contact contact, Answered answered) {
    Sent sent = contact.sent.get(answered.requestId());
    if (sent == null) {
      return;
    }
    Outcome outcome = answered.outcome();
    if (outcome instanceof Outcome.Overloaded full) {
      slowDown(full.retryAfter());
    } else if (outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.MemberFailed) {
      slowDown(gate.retryAfter()); // it will be asked again, and perhaps for long
    } else if (room < mostRoom && ++answeredSince % 4 == 0) {
      room++;
    }
    if ((outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.NotLeader)
        && contact.process.equals(leader)) {
      leader = "";
      lookAtAll();
    }
    forget(contact, answered.requestId(), sent);
    sent.request.complete(outcome);
  }

  private void onPart(Contact contact, Part part) {
    Sent sent = contact.sent.get(part.requestId());
    if (sent == null) {
      return;
    }
    byte[] answer = sent.answer;
    if (answer == null || answer.length != part.length()) {
      answer = new byte[part.length()];
      sent.answer = answer;
      sent.missing = part.length();
    }
    byte[] bytes = part.bytes().array();
    System.arraycopy(bytes, 0, answer, part.from(), bytes.length);
    sent.missing -= bytes.length;
    if (sent.missing <= 0) {
      forget(contact, part.requestId(), sent);
      sent.request.complete(new Outcome.Committed(part.index(), answer));
    }
  }

  /** A member refuses for now: all wait for a while, and then fewer wait for members. */
  private void slowDown(Duration pause) {
    long now = time.monotonicNanos();
    if (!isPaused) {
      isPaused = true;
      room = Math.max(LEAST_ROOM, sentCount / 2);
      pausedUntilNanos = now;
    }
    if (now + pause.toNanos() > pausedUntilNanos) {
      pausedUntilNanos = now + pause.toNanos();
      timers.startSingleTimer(Signal.GO_ON, pause);
    }
  }
}
