package io.pekkoraft.downing;

import static io.pekkoraft.downing.DowningWorld.DEFAULTS;
import static io.pekkoraft.downing.DowningWorld.MILLI_IN_NANOS;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.coordination.CoordinationTable;
import io.pekkoraft.coordination.TableView;
import io.pekkoraft.downing.DowningMessage.Report;
import io.pekkoraft.downing.DowningMessage.Verdict;
import io.pekkoraft.downing.NodeAgent.State;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one fault in a Cluster of three voters and a fourth node. Each node runs a real {@link
 * Arbiter} and {@link NodeAgent} with the default {@link DowningTimes}. Raft is modelled as one
 * leader at a time, elected as early as Raft allows.
 *
 * <p>When a node's lease has ended, the arbiter waits before it expels the node. The <em>short
 * wait</em> of about a second lets the node's message handlers finish. The <em>long wait</em> of
 * about 45 s also lets a running node stop all its other work.
 */
final class DowningRun {
  enum Kind {
    FREEZE,
    CUT,
    /** The victim can send, but receives nothing. */
    DEAF,
    /** The victim and the third voter do not reach each other, but both get leases. */
    LINK,
    /** A new process starts at the same address when the fault ends. */
    CRASH,
    /**
     * The victim shuts down and is removed, but its singleton keeps running until the fault ends.
     */
    LEAVE
  }

  /**
   * @param refuses whether the victim's machine refuses connections. The arbiter takes that as
   *     evidence of a crash, even if the victim is still running
   */
  record Fault(Kind kind, int victim, int millis, boolean refuses) {}

  /** A change of leadership to the next voter, at a time relative to the start of the fault. */
  record Change(int atMillis, boolean byTransfer) {}

  private record Delivery(long at, Runnable what) {}

  private static final int BEGINS = 3000;
  private static final int DETECTION = 5000;
  private static final int ELECTION = 455;
  private static final List<Majorities.Group> VOTERS = DowningWorld.group("0", "1", "2");

  private final Fault fault;
  private final List<Change> changes;
  private final boolean isVictimSlow;
  private final boolean isDisorderly;
  private final CoordinationTable table = new CoordinationTable();
  private final List<Node> nodes = new ArrayList<>();
  private final List<Delivery> onTheWay = new ArrayList<>();
  private Roster roster = new Roster(table.view());
  private long now;
  private long index;
  private int leader;
  private long term = 1;
  private long electedAt;
  private boolean byTransfer;
  private @Nullable Leadership leadership;
  private @Nullable String violation;

  /**
   * @param isVictimSlow true if the victim's clock is slow and all others are fast; false for the
   *     reverse
   * @param isDisorderly true if each message is delivered again one second later. That is about the
   *     longest delay at which a duplicate can still have an effect
   */
  DowningRun(Fault fault, List<Change> changes, boolean isVictimSlow, boolean isDisorderly) {
    this.fault = fault;
    this.changes = changes;
    this.isVictimSlow = isVictimSlow;
    this.isDisorderly = isDisorderly;
  }

  @Override
  public String toString() {
    return "%s, %s, slow %s, disorderly %s, at %d ms"
        .formatted(fault, changes, isVictimSlow, isDisorderly, now - BEGINS);
  }

  /** Runs the simulation, and returns the first broken invariant, or null if there is none. */
  @Nullable String violation() {
    for (int machine = 0; machine < 4; machine++) {
      start(machine);
    }
    until(BEGINS - 50);
    require(nodes.stream().allMatch(Node::mayRun), "the first start has the short wait");
    until(BEGINS);
    if (fault.victim() == leader && fault.kind() != Kind.LINK) {
      change(false);
    }
    if (fault.kind() == Kind.LEAVE) {
      leave(nodes.get(fault.victim()));
    }
    int ends = BEGINS + fault.millis();
    for (Change change : changes) {
      if (BEGINS + change.atMillis() < ends) {
        until(Math.max(electedAt + 50, BEGINS + change.atMillis()));
        change(change.byTransfer());
      }
    }
    until(ends);
    Node victim = nodes.get(fault.victim());
    checkProgress(victim);
    if (fault.kind() == Kind.CRASH) {
      start(fault.victim());
    }
    until(Math.max(now, electedAt) + 3000);
    checkLosses(victim);
    return violation;
  }

  private void leave(Node victim) {
    victim.agent.resign(Expulsion.Cause.LEFT);
    for (Node node : nodes) {
      node.agent.onLeft(victim.id, node.clock(now));
    }
  }

  /**
   * Checks that no node may start a singleton during the removal margin, which is the time for
   * which a removed node may keep working.
   */
  private void checkSuccessors() {
    for (Node node : nodes) {
      require(
          !node.agent.mayStart(node.clock(now)), "no successor starts beside a node that has left");
    }
  }

  private void checkProgress(Node victim) {
    boolean isExpelled = !roster.expulsions().isEmpty();
    long led = now - Math.max(BEGINS, electedAt);
    if (fault.kind() == Kind.CRASH && fault.refuses()) {
      require(isExpelled, "a crash has the short wait");
    } else if (fault.kind() == Kind.LEAVE) {
      require(isExpelled || fault.millis() < 26_000, "no election prolongs the removal margin");
    } else if (fault.kind() == Kind.LINK || fault.kind() == Kind.DEAF) {
      require(isExpelled || led < 45_000, "a partial cut ends sooner than under the resolver");
    } else {
      require(isExpelled || led < 52_000, "a silent node is expelled after the long wait");
    }
    if (fault.kind() == Kind.CUT && fault.millis() >= 40_000) {
      require(victim.agent.state() == State.ENDED, "a node that is cut off ends");
    }
  }

  private void checkLosses(Node victim) {
    // These limits allow for clock drift.
    int patience = fault.kind() == Kind.FREEZE ? 40_000 : 22_000;
    if (fault.kind() == Kind.CRASH) {
      require(roster.isExpelled(victim.id), "a restart at the same address has the short wait");
    } else if (fault.kind() == Kind.LEAVE) {
      require(
          roster.isExpelled(victim.id) || !fault.refuses(),
          "a refused connection ends the removal margin");
    } else if (fault.millis() <= patience && !fault.refuses()) {
      require(nodes.stream().allMatch(Node::isUnharmed), "a short fault costs nothing");
    }
    long harmed = nodes.stream().filter(node -> !node.isUnharmed()).count();
    require(harmed <= 1, "one fault stops at most one node");
  }

  private void require(boolean holds, String invariant) {
    if (!holds && violation == null) {
      violation = invariant + " (" + this + ")";
    }
  }

  private void start(int machine) {
    nodes.add(new Node(machine));
    nodes.forEach(node -> nodes.forEach(other -> node.agent.onMember(other.id)));
  }

  @SuppressWarnings("deprecation") // The test ends the leadership itself.
  private void change(boolean isTransfer) {
    if (leadership != null) {
      leadership.end();
    }
    leadership = null;
    do {
      leader = (leader + 1) % 3;
    } while (leader == fault.victim() && fault.kind() != Kind.LINK);
    term++;
    byTransfer = isTransfer;
    electedAt = now + (isTransfer ? 0 : ELECTION);
  }

  private boolean isFaulty() {
    return now >= BEGINS && now < BEGINS + fault.millis();
  }

  /**
   * Advances time until {@code end}. A step is one heartbeat interval around each event, and longer
   * otherwise.
   */
  private void until(long end) {
    while (now < end && violation == null) {
      boolean isEventful =
          now < BEGINS + 2000 || now < electedAt + 2000 || now >= BEGINS + fault.millis();
      long next = Math.min(end, now + (isEventful ? 50 : 400));
      now = electedAt > now ? Math.min(next, electedAt) : next;
      step();
    }
  }

  @SuppressWarnings("deprecation") // The test acknowledges the heartbeats itself.
  private void step() {
    Node leading = nodes.get(leader);
    if (leadership == null && now >= electedAt) {
      leadership =
          new Leadership(
              term, leading.clock(now), byTransfer, 0, 409 * MILLI_IN_NANOS, leading.clock(now));
    }
    if (leadership != null) {
      leadership.acknowledged(leading.clock(now));
    }
    List<Delivery> due = onTheWay.stream().filter(one -> one.at() <= now).toList();
    onTheWay.removeIf(one -> one.at() <= now);
    due.forEach(one -> one.what().run());
    nodes.forEach(Node::tick);
    if (leadership != null) {
      leading
          .arbiter
          .tick(leadership, leading.clock(now))
          .forEach(one -> table.apply(++index, one.toBytes()));
    }
    // On a fast clock, the removal margin of 20 s ends early.
    if (nodes.get(fault.victim()).is(Kind.LEAVE) && now > BEGINS && now < BEGINS + 18_000) {
      checkSuccessors();
    }
    Roster before = roster;
    roster = roster.updatedTo(table.view());
    for (Node node : nodes) {
      if (roster.isExpelled(node.id) && node.isAlive()) {
        require(!node.agent.mayRun(node.clock(now - 100)), "no handler begins after its successor");
        require(
            before.isExpelled(node.id)
                || node.hasStopped()
                || node.is(Kind.FREEZE)
                || fault.refuses(),
            "a node that runs stops before it is expelled");
      }
    }
  }

  private void carry(Runnable delivery) {
    delivery.run();
    if (isDisorderly) {
      onTheWay.add(new Delivery(now + 1000, delivery));
    }
  }

  private final class Node implements ClusterPort, ArbiterPort {
    final int machine;
    final ClusterNode id;
    final NodeAgent agent;
    final Arbiter arbiter;
    boolean hasWork;
    int stops;
    long stoppedByNanos;

    Node(int machine) {
      this.machine = machine;
      id = new ClusterNode(Integer.toString(machine), nodes.size() + 1);
      agent = new NodeAgent(id, DEFAULTS, true, this, () -> 0, clock(now));
      arbiter = new Arbiter(DEFAULTS, this);
    }

    long clock(long millis) {
      return millis * ((machine == fault.victim()) == isVictimSlow ? 900_000 : 1_100_000);
    }

    boolean isVictim() {
      return id.uid() == fault.victim() + 1;
    }

    boolean is(Kind kind) {
      return isVictim() && fault.kind() == kind && isFaulty();
    }

    boolean isAlive() {
      boolean hasCrashed = fault.kind() == Kind.CRASH && now >= BEGINS;
      boolean hasExited = fault.kind() == Kind.LEAVE && now >= BEGINS + fault.millis();
      return !(isVictim() && (hasCrashed || hasExited));
    }

    boolean mayRun() {
      return isAlive() && agent.mayRun(clock(now));
    }

    boolean isUnharmed() {
      return mayRun() && stops == 0;
    }

    boolean hasStopped() {
      return !hasWork && !isStopping();
    }

    void tick() {
      if (!isAlive() || is(Kind.FREEZE)) {
        return;
      }
      agent.tick(clock(now));
      hasWork |= mayRun();
      Report report = agent.report(clock(now));
      if (report != null && !is(Kind.CUT)) {
        carry(() -> nodes.get(leader).answer(this, report));
      }
    }

    void answer(Node from, Report report) {
      Verdict verdict =
          leadership == null ? null : arbiter.onReport(report, leadership, clock(now));
      if (verdict != null) {
        carry(() -> from.receive(verdict));
      }
    }

    /**
     * Delivers the arbiter's answer to a report. A frozen node receives it as soon as the freeze
     * ends.
     */
    void receive(Verdict verdict) {
      if (is(Kind.FREEZE)) {
        onTheWay.add(new Delivery(BEGINS + fault.millis(), () -> receive(verdict)));
      } else if (isAlive() && !is(Kind.CUT) && !is(Kind.DEAF)) {
        agent.tick(clock(now));
        agent.onVerdict(verdict, clock(now));
      }
    }

    @Override
    public boolean reaches(ClusterNode member) {
      Node other = nodes.get((int) member.uid() - 1);
      boolean isBroken =
          (isVictim() || other.isVictim())
              && (fault.kind() != Kind.LINK || machine == 2 || other.machine == 2);
      return !(isBroken && isFaulty() && now >= BEGINS + DETECTION);
    }

    @Override
    public void down(ClusterNode member) {}

    @Override
    public void stopWork(long withinNanos) {
      if (hasWork) {
        stoppedByNanos = clock(now) + withinNanos;
      }
      hasWork = false;
      stops++;
    }

    @Override
    public boolean isStopping() {
      return clock(now) < stoppedByNanos;
    }

    @Override
    public boolean hasSingletons() {
      return is(Kind.LEAVE);
    }

    @Override
    public void expelled(Expulsion expulsion) {}

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public TableView table() {
      return table.view();
    }

    @Override
    public List<Majorities.Group> groups() {
      return VOTERS;
    }

    @Override
    public boolean hasMember(String address) {
      return !address.equals("3");
    }

    @Override
    public boolean answers(String address) {
      return false;
    }

    @Override
    public Sign signOf(ClusterNode node) {
      boolean isClosed =
          fault.kind() == Kind.LEAVE ? !nodes.get(fault.victim()).isAlive() : isFaulty();
      boolean refuses = node.uid() == fault.victim() + 1 && fault.refuses() && isClosed;
      return refuses ? Sign.REFUSES : Sign.NONE;
    }
  }
}
