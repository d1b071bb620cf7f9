package io.pekkoraft.coordination;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.Pong.Held;
import io.pekkoraft.coordination.Pong.Refusal;
import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.coordination.TableCommand.Remove;
import io.pekkoraft.coordination.TableProposal.Fate;
import io.pekkoraft.coordination.Wishes.Acquisition;
import io.pekkoraft.coordination.Wishes.Instance;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the coordination protocol. It answers each {@link Ping} of a session with a
 * {@link Pong}, and decides which session holds which name. A session is one run of a process, and
 * a name identifies a singleton or a lease. A decision alone grants nothing. A session holds a name
 * only if the {@link CoordinationTable} says so and a leader has recently confirmed the grant in a
 * pong.
 *
 * <p>As long as clocks stay within the drift bound, no two sessions use a name at the same time:
 *
 * <ul>
 *   <li>A <em>chained</em> lease ends no later than the leader's own lease. It therefore expires
 *       before another leader is elected, except in a leadership transfer.
 *   <li>A lease with a <em>time to live</em> starts when the session sends its ping. The leader
 *       answers only while its own lease is valid, so the ping was sent before any later leader was
 *       elected. A later leader can therefore assume that the lease has expired one time to live
 *       after its own election.
 *   <li>A grant is never revoked while its lease may be valid ({@link #mayTake}). While the
 *       revocation is pending, the session gets no pong that could renew the lease ({@link
 *       Decisions#isWithheld}).
 *   <li>A proposal is appended to the log in this term or not at all. So if it is committed, a
 *       later leader applies it before making decisions of its own.
 *   <li>A restored or recovered group first waits for the {@link EarlierLeases}.
 * </ul>
 *
 * <p>Not thread-safe. All times use the same clock as {@link Leadership}.
 */
@InternalApi
public final class Grants {
  /** A session without grants is forgotten after this many election timeouts without a ping. */
  private static final int FORGET_AFTER = 20;

  private static final int MAX_SESSIONS = 10_000;

  private final GrantsSettings settings;
  private final Supplier<TableView> table;
  private final long startedNanos;

  private @Nullable Leadership leadership;
  private long term;
  private long sinceNanos;
  private @Nullable Long answeredNanos;
  private @Nullable Long answeredBeforeNanos;
  private boolean othersMayOutlive;
  private long earlierLeasesNanos;
  private long attachUntilNanos;
  private long tickedNanos;
  private long firstCounter;
  private long counter;
  private final NavigableMap<SessionId, KnownSession> sessions = new TreeMap<>();
  private final Decisions decisions = new Decisions();
  private final Rebalancing moves;
  private EarlierLeases earlierEpoch;
  private int hostChoice;
  private boolean planned;
  private @Nullable TableView plannedView;

  /**
   * @param table supplies this member's applied state, and is called for each reply
   * @param startedNanos the current time
   */
  public Grants(GrantsSettings settings, Supplier<TableView> table, long startedNanos) {
    this.settings = settings;
    this.table = table;
    this.startedNanos = startedNanos;
    this.earlierEpoch = new EarlierLeases(0, startedNanos, 0, table.get());
    this.moves = new Rebalancing(settings.rebalanceAfterNanos());
  }

  /**
   * Lets a simulation choose among equally good hosts of a singleton. With the default of 0, the
   * session with the lowest id wins.
   */
  public void chooseHostsBy(int choice) {
    hostChoice = choice;
  }

  /** The reply to a ping, if any, and the commands to propose now. */
  public record Answer(@Nullable Pong pong, List<TableProposal> proposals) {}

  // --- the term

  /** Starts granting. Called when this member leads and has applied an entry of its own term. */
  public void leading(Leadership fresh, long epoch, long nowNanos) {
    leadership = fresh;
    firstCounter = Pong.firstCounter(epoch);
    attachUntilNanos = nowNanos + settings.attachNanos();
    tickedNanos = nowNanos;
    planned = false;
    if (fresh.term() == term) {
      return; // A transfer was aborted. The grants and proposals of this term remain valid.
    }
    term = fresh.term();
    answeredBeforeNanos = answeredNanos;
    counter = 0;
    sessions.clear();
    decisions.clear();
    moves.clear();
    // If the actor that owns this object has restarted, its previous instance may have granted
    // leases in this term. That instance's proposals must be applied before any ping is answered.
    boolean predecessor = startedNanos - fresh.electedNanos() > 0;
    sinceNanos = predecessor ? startedNanos : fresh.electedNanos();
    othersMayOutlive = predecessor || fresh.byTransfer();
    earlierLeasesNanos = Math.max(settings.electionTimeoutNanos(), fresh.earlierLeasesNanos());
    earlierEpoch = new EarlierLeases(term, sinceNanos, settings.graceNanos(), table.get());
    if (predecessor) {
      decisions.awaitAllBefore(term);
    }
  }

  /** Stops granting, because this member no longer leads or is transferring its leadership. */
  public void following() {
    leadership = null;
  }

  // --- pings

  /**
   * @param nowNanos the clock, read after the ping was received
   */
  public Answer onPing(Ping ping, long nowNanos) {
    Leadership present = leadership;
    boolean full = sessions.size() >= MAX_SESSIONS && !sessions.containsKey(ping.session());
    if (present == null || present.isOver() || decisions.isWithheld(ping.session()) || full) {
      return new Answer(null, List.of());
    }
    // Read once, so that the check below and the pong use the same quorum acknowledgement.
    long provenNanos = present.quorumSentNanos();
    long ageNanos = Math.max(0, nowNanos - provenNanos);
    KnownSession session =
        sessions.computeIfAbsent(ping.session(), id -> new KnownSession(ping, nowNanos));
    if (!session.isNew(ping)) {
      return new Answer(null, List.of());
    }
    planned &= !session.hear(ping, nowNanos);
    if (ageNanos >= present.leaseNanos() || decisions.awaitsAllBefore()) {
      return new Answer(null, List.of());
    }
    List<TableProposal> proposals = proposals(nowNanos);
    // If one of these proposals revokes a grant of this session, the session gets no pong.
    Pong pong =
        decisions.isWithheld(ping.session())
            ? null
            : pong(present, session, ping, ageNanos, nowNanos);
    return new Answer(pong, proposals);
  }

  private Pong pong(
      Leadership present, KnownSession session, Ping ping, long ageNanos, long nowNanos) {
    TableView view = table.get();
    // The counter is derived from the time since the election, so that it keeps growing if the
    // actor restarts within a term.
    counter = Math.max(counter + 1, firstCounter + (nowNanos - present.electedNanos()) / 1000);
    answeredNanos = nowNanos;
    List<Held> held = new ArrayList<>();
    for (TableEntry entry : view.heldBy(session.id)) {
      held.add(
          new Held(
              entry.name(),
              entry.token(),
              entry.owner(),
              settings.validNanos(entry.timeToLiveNanos()),
              moves.isAsked(entry)));
    }
    List<Refusal> refused = new ArrayList<>();
    for (Acquisition asked : session.wishes().acquiring()) {
      TableEntry entry = view.entry(asked.name());
      if (entry != null && isRefused(asked, session, entry, nowNanos)) {
        refused.add(new Refusal(entry.name(), entry.owner()));
      }
    }
    return new Pong(
        session.id,
        present.term(),
        counter,
        ping.sentNanos(),
        ageNanos,
        present.leaseNanos(),
        session.revision(),
        held,
        refused,
        undecided(session.id),
        instances(session.wishes().watching(), view, nowNanos));
  }

  private List<String> undecided(SessionId session) {
    List<String> names = new ArrayList<>();
    for (Assign assign : decisions.assigns()) {
      if (assign.holder().equals(session)) {
        names.add(assign.name());
      }
    }
    return names;
  }

  private List<Instance> instances(List<String> names, TableView view, long nowNanos) {
    List<Instance> instances = new ArrayList<>();
    for (String name : names) {
      TableEntry entry = view.entry(name);
      if (entry == null) {
        instances.add(new Instance(name, 0, ""));
        continue;
      }
      KnownSession holder = sessions.get(entry.holder());
      boolean awaited =
          holder == null
              ? !isPast(nowNanos, attachUntilNanos)
              : holder.revision() == 0 && isHeard(holder, nowNanos);
      if (!awaited) {
        String path = holder != null && isHeard(holder, nowNanos) ? holder.pathOf(entry) : null;
        instances.add(new Instance(name, entry.token(), path == null ? "" : path));
      }
    }
    return instances;
  }

  /**
   * Returns true if the request must be refused because the name has another holder. If that holder
   * has stopped pinging and gave the same owner as the request, the request is not refused, but
   * waits until the name is free.
   */
  private boolean isRefused(
      Acquisition asked, KnownSession session, TableEntry entry, long nowNanos) {
    boolean sameOwner = entry.owner().equals(asked.owner());
    KnownSession holder = sessions.get(entry.holder());
    if (entry.holder().equals(session.id)) {
      return !sameOwner && !session.hasReleased(entry);
    }
    if (decisions.isDeciding(entry.name()) || mayTake(entry, nowNanos)) {
      return false; // A decision is pending.
    }
    boolean live = holder != null && isLive(holder, nowNanos);
    return (live || !sameOwner) && (holder == null || !holder.hasReleased(entry));
  }

  // --- time

  /**
   * To be called every ping interval.
   *
   * @return the commands to propose now
   */
  public List<TableProposal> tick(long nowNanos) {
    if (leadership == null) {
      return List.of();
    }
    if (nowNanos - tickedNanos > settings.electionTimeoutNanos() / 2) {
      // This thread was stalled and pings may be queued, so do not treat sessions as silent yet.
      attachUntilNanos = nowNanos + settings.attachNanos();
    }
    tickedNanos = nowNanos;
    planned = false;
    forgetSilent(nowNanos);
    return proposals(nowNanos);
  }

  private void forgetSilent(long nowNanos) {
    TableView view = table.get();
    long after = FORGET_AFTER * settings.electionTimeoutNanos();
    sessions
        .values()
        .removeIf(session ->
            nowNanos - session.heardNanos() > after
                && view.heldBy(session.id).isEmpty()
                && undecided(session.id).isEmpty());
  }

  /** Records the outcome of a proposal. */
  public void settled(TableProposal proposal, Fate fate) {
    planned &= !decisions.settled(proposal, fate);
  }

  // --- revoking

  /** Returns true if the holder has certainly stopped using the name. */
  private boolean mayTake(TableEntry entry, long nowNanos) {
    return isPast(nowNanos, attachUntilNanos)
        && (KnownSession.isOutlived(entry.holder(), sessions) || isOver(entry, nowNanos));
  }

  /**
   * Returns true if the holder's lease has expired and the grace period for its running message
   * handlers has passed.
   *
   * <p>Let T be the lease's time to live, or the election timeout for a chained lease, and let d be
   * the drift bound. The session uses its lease for at most T(1-d)/(1+d) after it <em>sent</em> a
   * ping. The leader waits for the full T after it <em>received</em> the last ping.
   */
  private boolean isOver(TableEntry entry, long nowNanos) {
    KnownSession holder = sessions.get(entry.holder());
    long leaseNanos = entry.isChained() ? settings.electionTimeoutNanos() : entry.timeToLiveNanos();
    // Earlier leaders granted their last leases before this election. Their chained leases had
    // expired by then, unless the leadership was transferred.
    long earlierNanos =
        entry.isChained() ? (othersMayOutlive ? earlierLeasesNanos : 0) : leaseNanos;
    return isPast(nowNanos, sinceNanos + earlierNanos + settings.graceNanos())
        && isOverFromEarlierTerms(nowNanos)
        && (holder == null
            || isPast(nowNanos, holder.heardNanos() + leaseNanos + settings.graceNanos()));
  }

  /**
   * Returns true if the chained leases that this member granted in earlier terms have expired. They
   * need a separate check, because voters may re-elect this member before its lease as leader of
   * the earlier term has expired.
   */
  private boolean isOverFromEarlierTerms(long nowNanos) {
    Long answered = answeredBeforeNanos;
    return answered == null
        || isPast(nowNanos, answered + settings.electionTimeoutNanos() + settings.graceNanos());
  }

  private static boolean isPast(long nowNanos, long whenNanos) {
    return nowNanos - whenNanos >= 0;
  }

  /** Returns true if the session has pinged recently enough to receive a grant. */
  private boolean isLive(KnownSession session, long nowNanos) {
    return nowNanos - session.heardNanos() < settings.liveNanos();
  }

  private boolean isHeard(KnownSession session, long nowNanos) {
    return nowNanos - session.heardNanos() < settings.electionTimeoutNanos();
  }

  // --- granting

  private List<TableProposal> proposals(long nowNanos) {
    TableView view = table.get();
    if (leadership == null || leadership.isOver() || (planned && view == plannedView)) {
      return List.of();
    }
    planned = true;
    plannedView = view;
    List<TableProposal> proposals = new ArrayList<>();
    proposals.addAll(decisions.again());
    if (decisions.awaitsAllBefore()) {
      return proposals;
    }
    Assign progress = earlierEpoch.progress(view, decisions, nowNanos);
    if (progress != null) {
      propose(progress, null, proposals);
    }
    List<KnownSession> hosts = new ArrayList<>(sessions.values());
    Collections.rotate(hosts, hostChoice);
    NameDistribution spread =
        new NameDistribution(
            view, hosts, session -> isLive(session, nowNanos) && !decisions.isWithheld(session.id));
    for (Assign assign : decisions.assigns()) {
      if (assign.timeToLiveNanos() == 0) {
        spread.count(assign.holder(), 1);
      }
    }
    for (TableEntry entry : view.entries()) {
      if (!decisions.isDeciding(entry.name())) {
        reconsider(entry, spread, nowNanos, proposals);
      }
    }
    giveFree(view, spread, nowNanos, proposals);
    moves.consider(view, spread, decisions, nowNanos);
    return proposals;
  }

  private void reconsider(
      TableEntry entry, NameDistribution spread, long nowNanos, List<TableProposal> proposals) {
    KnownSession holder = sessions.get(entry.holder());
    boolean released = holder != null && holder.hasReleased(entry);
    if (!released && !mayTake(entry, nowNanos)) {
      return;
    }
    SessionId withheld = released ? null : entry.holder();
    if (released && entry.isChained()) {
      spread.count(entry.holder(), -1);
    }
    TableCommand next = next(entry.name(), entry.token(), spread, nowNanos);
    if (next != null) {
      propose(next, withheld, proposals);
    } else if (released || !entry.isChained()) {
      propose(new Remove(entry.name(), entry.token()), withheld, proposals);
    }
    // In the remaining case, the silent holder keeps its singleton, which no other session wants.
  }

  /** Returns the command that assigns an available name, or null if no session wants it. */
  private @Nullable TableCommand next(
      String name, long expectedToken, NameDistribution spread, long nowNanos) {
    KnownSession host = spread.leastLoadedOffering(name);
    if (host != null) {
      spread.count(host.id, 1);
      return new Assign(name, expectedToken, host.id, "", 0);
    }
    for (KnownSession session : sessions.values()) {
      if (isLive(session, nowNanos) && !decisions.isWithheld(session.id)) {
        for (Acquisition asked : session.wishes().acquiring()) {
          if (asked.name().equals(name)
              && earlierEpoch.areOver(asked.timeToLiveNanos(), nowNanos)) {
            return new Assign(
                name, expectedToken, session.id, asked.owner(), asked.timeToLiveNanos());
          }
        }
      }
    }
    return null;
  }

  private void giveFree(
      TableView view, NameDistribution spread, long nowNanos, List<TableProposal> proposals) {
    Set<String> wanted = new TreeSet<>();
    // Assign singletons only after all sessions have had time to find this leader. Otherwise the
    // first session would get all of them.
    boolean attached = isPast(nowNanos, attachUntilNanos);
    for (KnownSession session : sessions.values()) {
      if (attached) {
        wanted.addAll(session.wishes().offers());
      }
      session.wishes().acquiring().forEach(asked -> wanted.add(asked.name()));
    }
    for (String name : wanted) {
      if (view.entry(name) == null && !decisions.isDeciding(name)) {
        TableCommand next = next(name, 0, spread, nowNanos);
        if (next != null) {
          propose(next, null, proposals);
        }
      }
    }
  }

  private void propose(
      TableCommand command, @Nullable SessionId withheld, List<TableProposal> proposals) {
    proposals.add(decisions.propose(term, command, withheld));
  }
}
