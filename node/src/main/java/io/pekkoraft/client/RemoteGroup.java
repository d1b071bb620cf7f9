package io.pekkoraft.client;

import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.ClientMessage.Look;
import io.pekkoraft.message.ClientMessage.View;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A remote client's view of its group: the members, the leader and the epoch. It learns them from
 * the members' answers to its polls, and chooses where a request goes. Time is counted in
 * <i>rounds</i>, which are the ticks of the {@link PollTimer}. Used by one actor.
 */
final class RemoteGroup {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteGroup.class);
  private static final String NO_ADDRESS = "no member's address is known";

  private final String name;
  private final String ownProcess;
  private final WeakReads weakReads;
  private final KnownEpochs epochs;
  private final RequestQueue queue;
  private final Function<String, Consumer<ClientMessage>> endpoints;

  /** The known processes, by Artery address. */
  private final Map<String, RemoteMember> contacts = new TreeMap<>();

  private Set<String> discovered = Set.of();
  private String whyNoContacts = NO_ADDRESS;
  private List<String> members = List.of();
  private long membersTerm;
  private long membersIndex;
  private long term;

  /** The address of the leader; empty if none is known. */
  private String leader = "";

  private long leaderSeenInRound;
  private long round;
  private long turn;

  /**
   * @param ownProcess the Artery address of the client's process
   * @param queue the request queue, through which the epoch is published to other threads
   * @param endpoints returns a sender for the process at a given address; throws {@link
   *     IllegalArgumentException} if the address is invalid
   */
  RemoteGroup(
      String name,
      String ownProcess,
      WeakReads weakReads,
      KnownEpochs epochs,
      RequestQueue queue,
      Function<String, Consumer<ClientMessage>> endpoints) {
    this.name = name;
    this.ownProcess = ownProcess;
    this.weakReads = weakReads;
    this.epochs = epochs;
    this.queue = queue;
    this.endpoints = endpoints;
  }

  String name() {
    return name;
  }

  /** Returns a copy of the list of known processes. */
  List<RemoteMember> contacts() {
    return List.copyOf(contacts.values());
  }

  @Nullable RemoteMember contact(String process) {
    return contacts.get(process);
  }

  // --- polling

  long round() {
    return round;
  }

  /**
   * @param leftOut the number of rounds that were skipped because of throttling; they count towards
   *     the time without a leader
   */
  long nextRound(int leftOut) {
    leaderSeenInRound -= leftOut;
    return ++round;
  }

  /** Adds the polling rounds that passed while the client was idle. */
  void skipRounds(long rounds) {
    round += rounds;
    RemoteMember direct = contacts.get(leader);
    if (direct != null && serves(direct)) {
      leaderSeenInRound = round;
    }
  }

  void poll(RemoteMember contact) {
    contact.tell(new Look(name, contact.overdue(round)));
  }

  void pollAll() {
    contacts().forEach(this::poll);
  }

  /**
   * Polls the processes that have not answered since the given time, and sends them no requests
   * until they answer.
   */
  void distrustAnswersBefore(long nanos) {
    for (RemoteMember contact : contacts()) {
      if (!contact.isReachable() || contact.answeredNanos - nanos < 0) {
        contact.isOutdated = true;
        poll(contact);
      }
    }
  }

  boolean awaitsAnswers() {
    return contacts.values().stream().anyMatch(RemoteMember::isAwaited);
  }

  /** Adds the processes that discovery has found, and polls those that are new or unreachable. */
  void discovered(Set<String> processes) {
    whyNoContacts = NO_ADDRESS;
    discovered = processes;
    processes.stream()
        .sorted() // so that the order is the same in each run of a simulation
        .forEach(process -> {
          RemoteMember known = contacts.get(process);
          if (known == null) {
            add(process);
          } else if (!known.isReachable()) {
            poll(known);
          }
        });
  }

  /** Adds and polls a process, unless it is known. Returns null if the address is invalid. */
  private @Nullable RemoteMember add(String process) {
    RemoteMember contact = contacts.get(process);
    if (contact == null) {
      try {
        contact = new RemoteMember(process, endpoints.apply(process));
      } catch (IllegalArgumentException noAddress) {
        LOG.debug("{}: {}", name, noAddress.toString());
        return null;
      }
      contacts.put(process, contact);
      poll(contact);
    }
    return contact;
  }

  // --- answers from members

  /** Handles the answer to a poll. */
  void onView(RemoteMember contact, View view, long nowNanos) {
    contact.answeredNanos = nowNanos;
    contact.knowsLeader = !view.leader().isEmpty();
    if (contact.isOutdated && !contact.knowsLeader) {
      forgetIfLeader(contact);
    }
    contact.isOutdated = false;
    contact.trouble = view.reason().isEmpty() ? "knows no leader" : view.reason();
    contact.reportsTrouble = !view.reason().isEmpty();
    contact.epoch = view.epoch();
    epochs.heard(
        contact.epoch,
        contact.knowsLeader,
        contacts.values().stream().anyMatch(this::hasLeaderOfEpoch));
    enterPresentEpoch();
    if (isOfEpoch(contact)) {
      learnLeader(contact, view);
      learnMembers(view);
    } else {
      contact.trouble = epochs.whyNotUsed(contact.epoch);
      forgetIfLeader(contact);
      // The member that answered is in another epoch, perhaps because it was removed or cut off.
      // The members that it lists may still know the leader of the present epoch.
      view.members().forEach(this::add);
    }
  }

  /**
   * Switches to the present epoch of {@link KnownEpochs}. That object may be shared with a {@link
   * GroupRoute}, which can change the epoch too.
   */
  void enterPresentEpoch() {
    long before = queue.epoch();
    long present = epochs.present();
    if (before == 0) {
      queue.enterEpoch(present);
    } else if (before != present) {
      LOG.warn(
          "{}: the group was recovered, restored or formed again, and is in epoch {} now; the"
              + " sessions of this client are over",
          name,
          Long.toHexString(present));
      queue.enterTerm(0);
      queue.enterEpoch(present);
      term = 0; // terms and indexes of two epochs cannot be compared
      leader = "";
      membersTerm = 0;
      membersIndex = 0;
    }
  }

  boolean hasLeft(long epoch) {
    return epoch != 0 && epoch != epochs.present();
  }

  /**
   * Returns whether the process knows a leader in the current epoch. An answer from before the
   * client went idle counts too. If it did not, the first process to answer after an idle period
   * would decide the epoch.
   */
  private boolean hasLeaderOfEpoch(RemoteMember contact) {
    return contact.isReachable() && isOfEpoch(contact) && contact.knowsLeader;
  }

  private boolean isOfEpoch(RemoteMember contact) {
    return contact.epoch == 0 || contact.epoch == queue.epoch();
  }

  private void learnLeader(RemoteMember contact, View view) {
    if (view.term() > term) {
      term = view.term();
      queue.enterTerm(term);
      leader = "";
    }
    if (view.term() == term && contact.knowsLeader) {
      RemoteMember named = add(view.leader());
      if (named != null && named.isReachable()) {
        leader = named.process;
        leaderSeenInRound = round;
      }
    }
  }

  private void learnMembers(View view) {
    boolean isNewer =
        view.term() > membersTerm
            || (view.term() == membersTerm && view.commitIndex() >= membersIndex);
    if (view.term() == 0) { // a removed member's list is stale, so use it only to find contacts
      view.members().forEach(this::add);
    } else if (isNewer && !view.members().isEmpty()) {
      membersTerm = view.term();
      membersIndex = view.commitIndex();
      if (!members.equals(view.members())) {
        members = view.members();
        view.members().forEach(this::add);
        contacts.values().removeIf(this::isObsolete);
      }
    }
  }

  private boolean isObsolete(RemoteMember contact) {
    return contact.sent.isEmpty()
        && !members.contains(contact.process)
        && !discovered.contains(contact.process)
        && !leader.equals(contact.process);
  }

  /** Marks a process as unusable until it answers again. */
  void lost(RemoteMember contact, String why) {
    contact.hasAnswered = false;
    contact.knowsLeader = false;
    contact.trouble = why;
    forgetIfLeader(contact);
  }

  /**
   * Returns whether the view comes from a removed member whose pending requests should be resent
   * elsewhere at once. A removed member reports a commit index but no term. Such a member would
   * leave the requests unanswered for an election timeout. Only the journal's clients resend at
   * once, because all their requests are idempotent. Those clients are the ones that use {@link
   * WeakReads#AT_LEADER}.
   */
  boolean abandons(View view) {
    return weakReads == WeakReads.AT_LEADER && view.term() == 0 && view.commitIndex() > 0;
  }

  /** Handles a process that has refused a request for lack of a leader. */
  void doesNotLead(RemoteMember contact) {
    if (contact.process.equals(leader)) {
      leader = "";
      pollAll();
    }
  }

  private void forgetIfLeader(RemoteMember contact) {
    if (contact.process.equals(leader)) {
      leader = "";
    }
  }

  // --- where requests go

  /** Returns whether requests may be sent to the process. */
  private boolean serves(RemoteMember contact) {
    return contact.isReachable() && !contact.isOutdated && isOfEpoch(contact);
  }

  /**
   * Returns the leader. If the leader has been unreachable for about two election timeouts, returns
   * a member that can forward to it, and prefers a healthy one. Returns null if there is neither.
   */
  @Nullable RemoteMember routeToLeader() {
    RemoteMember direct = contacts.get(leader);
    if (direct != null && serves(direct)) {
      leaderSeenInRound = round;
      return direct;
    }
    if (round - leaderSeenInRound > 2 * RemoteMember.POLLS_UNTIL_LOST) {
      return contacts.values().stream()
          .filter(this::canForward)
          .min(Comparator.comparing(contact -> contact.reportsTrouble))
          .orElse(null);
    }
    return null;
  }

  /**
   * Returns whether the process can forward requests to the leader. A witness cannot, and is not
   * listed in {@link #members}. A member in the client's own process is of no use either, because
   * it shares the client's connection to the unreachable leader.
   */
  private boolean canForward(RemoteMember contact) {
    return serves(contact)
        && contact.knowsLeader
        && members.contains(contact.process)
        && !contact.process.equals(ownProcess);
  }

  /**
   * Returns the member for the next weak read, which is a read that does not need the leader.
   * Returns null if no member is reachable.
   */
  @Nullable RemoteMember nextMember() {
    if (weakReads == WeakReads.AT_LEADER) {
      RemoteMember preferred = routeToLeader();
      if (preferred != null || awaitsAnswers()) {
        return preferred;
      }
    }
    List<RemoteMember> reachable =
        contacts.values().stream()
            .filter(contact -> serves(contact) && members.contains(contact.process))
            .toList();
    return reachable.isEmpty() ? null : reachable.get((int) (turn++ % reachable.size()));
  }

  /** Returns the addresses of the members, the leader, and the processes with pending requests. */
  List<String> inUse() {
    return contacts.values().stream()
        .filter(contact ->
            members.contains(contact.process)
                || contact.process.equals(leader)
                || !contact.sent.isEmpty())
        .map(contact -> contact.process)
        .toList();
  }

  void lookupFailed(String why) {
    whyNoContacts = NO_ADDRESS + ", because the lookup has failed: " + why;
  }

  String whyNoLeader() {
    return "no leader of the group '%s' is found: %s"
        .formatted(
            name,
            contacts.isEmpty()
                ? whyNoContacts
                : contacts.values().stream()
                    .limit(5)
                    .map(contact -> contact.process + ": " + contact.trouble)
                    .collect(Collectors.joining("; ")));
  }
}
