package io.pekkoraft.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.PeerMessage;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;

/**
 * The model for {@link EpochSearchTest}: one client, and four epochs of a group with one member
 * each. The client is built from the real classes, but runs without an actor. Each confirmed
 * command is checked against the client's invariants.
 */
final class EpochWorld {
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final byte[] NOTHING = {};

  /**
   * Identifies the epoch that has answered a command: the log index in the answer is that epoch's
   * position in this list.
   */
  private static final List<Epoch> EPOCHS = List.of(Epoch.values());

  /**
   * SECOND replaces FIRST, and THIRD replaces SECOND. These three are one <em>formation</em>, and
   * UNRELATED was formed separately. THIRD's number overflows into the sign bit.
   */
  enum Epoch {
    FIRST(0x7000_0000_0000_0001L),
    SECOND(0x7fff_0000_0000_0001L),
    THIRD(0x8000_0005_0000_0001L),
    UNRELATED(0x7fff_ffff_0000_0002L);

    final long number;

    Epoch(long number) {
      this.number = number;
    }

    boolean isRelatedTo(Epoch other) {
      return (this == UNRELATED) == (other == UNRELATED);
    }

    boolean replaces(Epoch other) {
      return isRelatedTo(other) && compareTo(other) > 0;
    }
  }

  /** The epoch that confirmed each command, in the order of the confirmations. */
  final List<Epoch> confirmed = new ArrayList<>();

  /** The violated invariant, or empty if there is none. */
  String violation = "";

  private final ManualScheduler scheduler = new ManualScheduler();
  private final @Nullable GroupRoute journal;
  private final Set<Epoch> known = EnumSet.noneOf(Epoch.class);
  private @Nullable Connection connection;
  private @Nullable Epoch member;
  private @Nullable Epoch table;
  private @Nullable Epoch formation;
  private @Nullable CompletableFuture<Outcome> atMember;

  private CompletableFuture<Outcome> command =
      CompletableFuture.completedFuture(new Outcome.TimedOut(TIMEOUT));
  private boolean hasFailedSinceCheck;
  private boolean memberIsHealthy;

  EpochWorld(boolean isJournal) {
    journal =
        isJournal ? new GroupRoute("group", false, NOTHING, Connection::new, scheduler) : null;
    if (!isJournal) {
      connection = new Connection(KnownEpochs.ofAnyFormation());
    }
  }

  // --- steps; a step that is not currently possible does nothing

  void useMember(@Nullable Epoch epoch) {
    member = epoch;
    atMember = null;
    Stream.ofNullable(epoch).forEach(known::add);
    Objects.requireNonNull(journal).use(epoch == null ? null : memberOf(epoch));
  }

  void readTable(Epoch epoch) {
    if (table == null) {
      table = epoch;
      formation = epoch;
      known.add(epoch);
      Objects.requireNonNull(journal).expect(epoch.number);
    }
  }

  void propose() {
    if (command.isDone()) {
      EpochRoute route = Objects.requireNonNull(journal == null ? connection : journal);
      command = route.proposeIn(EpochBinding.NONE, NOTHING, TIMEOUT).toCompletableFuture();
      var unused = command.thenAccept(this::ended);
    }
  }

  void hearFrom(Epoch epoch, boolean leads) {
    if (connection != null) {
      known.add(epoch);
      connection.hear(epoch, leads);
    }
  }

  void othersAnswer() {
    if (connection != null) {
      connection.answer();
    }
  }

  void memberAnswers() {
    if (atMember != null && member != null) {
      CompletableFuture<Outcome> answer = atMember;
      atMember = null;
      answer.complete(new Outcome.Committed(EPOCHS.indexOf(member), NOTHING));
    }
  }

  void checkMember(boolean isHealthy) {
    if (scheduler.hasTimer()) {
      hasFailedSinceCheck = false;
      memberIsHealthy = isHealthy;
      scheduler.fireTimer();
    }
  }

  private void ended(Outcome outcome) {
    hasFailedSinceCheck |= !outcome.isAnswered();
    if (outcome instanceof Outcome.Committed committed) {
      Epoch by = EPOCHS.get((int) committed.index());
      if (known.stream().anyMatch(other -> other.replaces(by))) {
        violation = by + " has confirmed a command, although the client knows " + known;
      } else if (journal != null && formation != null && !by.isRelatedTo(formation)) {
        violation = "the journal has changed from " + formation + " to " + by;
      }
      formation = by;
      confirmed.add(by);
    }
  }

  /**
   * Returns a key that is equal for worlds with the same future behaviour. This world cannot be
   * used afterwards.
   *
   * @param hasChecks false if {@link #checkMember} is never called
   */
  List<?> finalState(boolean hasChecks) {
    List<Object> state = new ArrayList<>();
    state.add(List.of(known.toString(), command.isDone(), atMember == null));
    state.add(
        List.of(
            formation == null, formation == Epoch.UNRELATED, confirmed.contains(Epoch.UNRELATED)));
    state.add(member + " " + table + " " + connection);
    if (hasChecks) {
      state.add(List.of(hasFailedSinceCheck, scheduler.hasTimer() ? "due" : memberIsHealthy));
    }
    if (journal != null) {
      state.add(journal.epoch());
      atMember = null;
      CompletionStage<Outcome> further = journal.proposeIn(EpochBinding.NONE, NOTHING, TIMEOUT);
      state.add(atMember == null ? further.toCompletableFuture().isDone() : "at the member");
    }
    if (connection != null) { // shows whether the client would still change its formation
      KnownEpochs epochs = connection.epochs;
      epochs.heard(-1, true, false);
      state.add(epochs.present());
    }
    return state;
  }

  private RaftGroup memberOf(Epoch epoch) {
    return (RaftGroup)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RaftGroup.class},
            (self, method, arguments) ->
                switch (method.getName()) {
                  case "epoch" -> epoch.number;
                  case "leadership" -> null;
                  case "propose" -> {
                    atMember = new CompletableFuture<>();
                    yield atMember;
                  }
                  case "read" ->
                      CompletableFuture.completedFuture(
                          memberIsHealthy
                              ? new ReadOutcome.Answered(1, NOTHING)
                              : new ReadOutcome.Refused(new Outcome.TimedOut(TIMEOUT)));
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  /** A remote client, and the members at the other end. */
  private final class Connection implements GroupRoute.Remote {
    private final RequestQueue queue = new RequestQueue(8, () -> 0, TIMEOUT);
    private final Map<Epoch, Boolean> leads = new EnumMap<>(Epoch.class);
    private final KnownEpochs epochs;
    private final RemoteGroup group;
    private final RequestSender sender;

    Connection(KnownEpochs epochs) {
      this.epochs = epochs;
      group = new RemoteGroup("group", "", WeakReads.IN_TURN, epochs, queue, to -> message -> {});
      sender = new RequestSender(queue, group, new SendWindow(8, () -> 0, pause -> {}));
      group.discovered(EPOCHS.stream().map(Epoch::name).collect(Collectors.toSet()));
      connection = this;
    }

    void hear(Epoch epoch, boolean isLeader) {
      leads.put(epoch, isLeader);
      RemoteMember from = Objects.requireNonNull(group.contact(epoch.name()));
      from.hasAnswered = true;
      String leader = isLeader ? epoch.name() : "";
      List<String> members = List.of(epoch.name());
      group.onView(
          from, new ClientMessage.View(1, 1, leader, "", members, List.of(), epoch.number), 0);
      sender.send();
    }

    /** Makes each member confirm all its pending requests, regardless of their epoch. */
    void answer() {
      for (RemoteMember from : group.contacts()) {
        Outcome done = new Outcome.Committed(EPOCHS.indexOf(Epoch.valueOf(from.process)), NOTHING);
        List.copyOf(from.sent.keySet())
            .forEach(id -> sender.onAnswered(from, new PeerMessage.Answered(id, done)));
      }
    }

    private <R> CompletionStage<R> sent(CompletionStage<R> answer) {
      sender.draw();
      sender.send();
      return answer;
    }

    @Override
    public CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] bytes, Duration timeout) {
      queue.unanswered().stream() // The route has abandoned any earlier command.
          .filter(request -> request.consistency() == null)
          .forEach(request -> request.complete(new Outcome.TimedOut(timeout)));
      return sent(queue.submit(bytes, timeout, epoch::admits));
    }

    @Override
    public CompletionStage<ReadOutcome> readIn(
        EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
      return sent(queue.submitRead(query, consistency, timeout, epoch::admits));
    }

    @Override
    public long epoch() {
      return queue.epoch();
    }

    @Override
    public CompletionStage<Done> whenReady(Duration timeout) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {
      connection = null;
    }

    @Override
    public String toString() {
      StringBuilder text = new StringBuilder().append(leads).append(queue.epoch());
      for (RemoteMember contact : group.contacts()) {
        contact.sent.values().stream()
            .filter(sent -> !sent.request.isDone())
            .forEach(sent -> text.append(contact.process).append(sent.request.consistency()));
      }
      RemoteMember leader = group.routeToLeader();
      return text + " " + queue.unanswered().size() + (leader == null ? "" : leader.process);
    }
  }
}
