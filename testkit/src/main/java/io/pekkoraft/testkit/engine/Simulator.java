package io.pekkoraft.testkit.engine;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.NodeCommand.Timeout;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.search.Oversights;
import io.pekkoraft.testkit.search.Story;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a whole group on one thread and on virtual time. The members run the production code of the
 * Raft roles, with a simulated network, simulated disks and simulated clocks. The same seed gives
 * exactly the same run, and the {@link Checks} run after every event.
 */
public final class Simulator {
  private static final int TRACE_LINES = 120;
  private static final int MAX_EVENTS_WAITING = 200_000;

  private final NodeSettings settings;
  private final long electionTimeoutNanos;
  private final SplittableRandom random;
  private final SimulatorOptions options;
  private final SimulatedOperations operations = new SimulatedOperations(this);
  private final String replay;
  private final long seed;
  private Runnable onUse = () -> {};
  private final Story story = new Story(this::nowNanos);
  private final Oversights oversights = new Oversights(story, this::errorOfApplication);
  private final ClientCommands commands = new ClientCommands(this, oversights);
  private final GroupIdentity group = new GroupIdentity("simulated", "group", 1);
  private final Configuration founding;
  private final List<SimulatedMember> nodes = new ArrayList<>();
  private final Map<NodeId, SimulatedMember> byId = new HashMap<>();
  private final EventQueue queue = new EventQueue();
  private final SimulatedLinks network;
  private final Counters counters = new Counters();
  private final Poison poison = new Poison();
  private final Checks invariants;
  private final Workload workload = new Workload();
  private final Trace trace = new Trace(TRACE_LINES, workload::describe);
  private final Tampering tampering = new Tampering();
  private final List<SimulationListener> listeners = new ArrayList<>();
  private long nowNanos;
  private long events;
  private long maxEvents = Long.MAX_VALUE;

  private Consumer<SimulatedMember> processStarted = node -> {};

  /**
   * @param size the number of members, which are named a, b, c and so on
   * @param witnesses the number of witnesses. The members whose names come last are the witnesses
   * @param others the number of additional machines that run no member
   * @param drift the largest fraction by which a clock may run fast or slow
   * @param replay the command that repeats this run, for the failure report
   * @param checks creates the checks. It is called before the members exist
   */
  public Simulator(
      int size,
      int witnesses,
      int others,
      NodeSettings settings,
      double drift,
      long seed,
      String replay,
      Function<Simulator, Checks> checks) {

    this.settings = settings;
    this.electionTimeoutNanos = settings.electionTimeout().toNanos();
    this.random = new SplittableRandom(seed);
    this.options = new SimulatorOptions(settings, drift, random);
    this.replay = replay;
    this.seed = seed;
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String name = String.valueOf((char) ('a' + i));
      boolean witness = i >= size - witnesses;
      members.add(new Member(NodeId.of(name), 100 + i, "pekko://" + name, witness));
    }
    this.founding = new Configuration(members);
    this.network = new SimulatedLinks(this, size + others);
    this.invariants = checks.apply(this);
    for (int i = 0; i < size; i++) {
      add(i, members.get(i), drift);
    }
  }

  /** Adds a machine with an empty disk. The caller must start it and add it to the group. */
  public SimulatedMember join() {
    return join(false);
  }

  public SimulatedMember join(boolean witness) {
    int index = nodes.size();
    String name = String.valueOf((char) ('a' + index));
    if (network.copies().isAny()) {
      throw new IllegalStateException("no further member can join after a member has been copied");
    }
    if (index >= network.room()) {
      throw new IllegalStateException(
          "no further member can join, because the simulation has no free machine for " + name);
    }
    Member member = new Member(NodeId.of(name), 100 + index, "pekko://" + name, witness);
    SimulatedMember node = add(index, member, 0);
    tell(listener -> listener.joined(node));
    return node;
  }

  private SimulatedMember add(int index, Member member, double drift) {
    SimulatedMember node =
        new SimulatedMember(
            this,
            index,
            member,
            new SimulatedDisk(new Founded(group, member.id(), member.incarnation(), founding)),
            SimulatedClock.drawn(random, drift));
    nodes.add(node);
    byId.put(member.id(), node);
    return node;
  }

  /** Sets an action that runs after each start of a member's process. */
  public void whenProcessStarts(Consumer<SimulatedMember> also) {
    processStarted = also;
  }

  void processStarted(SimulatedMember node) {
    processStarted.accept(node);
  }

  // --- accessors

  /** Returns the group's settings. Individual members may override them. */
  public NodeSettings settings() {
    return settings;
  }

  /** Returns the longest election timeout of any member. */
  public long electionTimeoutNanos() {
    return electionTimeoutNanos;
  }

  public GroupIdentity group() {
    return group;
  }

  /** Returns the configuration with which the group was formed. */
  public Configuration founding() {
    return founding;
  }

  /** Returns the newest configuration that any member has committed. */
  public Configuration configuration() {
    return invariants.committedMembers();
  }

  /** Returns whether the node is in the committed configuration. */
  public boolean isMember(SimulatedMember node) {
    return configuration().member(node.id()) != null;
  }

  public List<SimulatedMember> nodes() {
    return nodes;
  }

  public boolean hasWitnesses() {
    return nodes.stream().anyMatch(node -> node.member().witness());
  }

  /** Returns the member with this id, or null if there is none. */
  public @Nullable SimulatedMember member(NodeId id) {
    return byId.get(id);
  }

  public SimulatedMember node(NodeId id) {
    SimulatedMember node = byId.get(id);
    if (node == null) {
      throw new IllegalArgumentException("there is no member " + id);
    }
    return node;
  }

  /**
   * @throws IllegalArgumentException if there is no such member
   */
  public SimulatedMember named(String name) {
    for (SimulatedMember node : nodes) {
      if (node.id().value().equals(name)) {
        return node;
      }
    }
    throw new IllegalArgumentException(
        "there is no member " + name + ", but " + nodes.stream().map(SimulatedMember::id).toList());
  }

  public long seed() {
    return seed;
  }

  public Story story() {
    return story;
  }

  public Oversights oversights() {
    return oversights;
  }

  public ClientCommands commands() {
    return commands;
  }

  private AssertionError errorOfApplication(String invariant, String what, Throwable cause) {
    return invariants.violation(null, invariant, invariant, what, cause);
  }

  public SimulatorOptions options() {
    return options;
  }

  public SimulatedOperations operations() {
    return operations;
  }

  public SimulatedLinks network() {
    return network;
  }

  public Checks invariants() {
    return invariants;
  }

  public Poison poison() {
    return poison;
  }

  public Counters counters() {
    return counters;
  }

  public RandomGenerator random() {
    return random;
  }

  public RandomGenerator splitRandom() {
    return random.split();
  }

  public long nowNanos() {
    return nowNanos;
  }

  /** Returns the number of events so far. */
  public long events() {
    return events;
  }

  /** Returns a hash of all events, which is equal for two runs with the same seed. */
  public long traceHash() {
    return trace.hash();
  }

  public void listen(SimulationListener listener) {
    listeners.add(listener);
  }

  public void tell(Consumer<SimulationListener> what) {
    for (int i = 0; i < listeners.size(); i++) {
      what.accept(listeners.get(i));
    }
  }

  boolean hasListeners() {
    return !listeners.isEmpty();
  }

  public Workload workload() {
    return workload;
  }

  public Tampering tampering() {
    return tampering;
  }

  // --- time

  /**
   * Fails the run when it exceeds this number of events. After several calls, the lowest limit
   * applies.
   */
  public void limitEvents(long max) {
    maxEvents = Math.min(maxEvents, max);
  }

  public EventQueue.Event scheduleAt(
      long timeNanos, SimulatedMember node, long bootId, Object what) {
    return queue.add(timeNanos, node, bootId, what, null);
  }

  /**
   * Schedules the arrival of a message. The message is lost if its connection closes first.
   *
   * @param wire the connection, or null for Artery
   */
  EventQueue.Event scheduleAt(
      long timeNanos, SimulatedMember to, Envelope envelope, Wires.@Nullable Wire wire) {
    return queue.add(timeNanos, to, EventQueue.ANY_BOOT, envelope, wire);
  }

  /** Reschedules an event that a pause has deferred. */
  EventQueue.Event scheduleAgain(EventQueue.Event event, long afterNanos) {
    return queue.add(
        nowNanos + afterNanos, event.node(), event.bootId(), event.what(), event.wire());
  }

  public void schedule(long afterNanos, Runnable action) {
    queue.add(nowNanos + afterNanos, null, EventQueue.ANY_BOOT, action, null);
  }

  /** Runs the next event, or returns false if there is none. */
  boolean step() {
    if (!oversights.isOn()) {
      return runNextEvent();
    }
    boolean ran;
    ApplicationErrors.Listener outer = ApplicationErrors.listen(oversights);
    try {
      ran = runNextEvent();
    } finally {
      ApplicationErrors.listen(outer);
    }
    AssertionError failure = oversights.judge();
    if (failure != null) {
      throw failure;
    }
    return ran;
  }

  private boolean runNextEvent() {
    EventQueue.Event event = queue.poll();
    if (event == null) {
      return false;
    }
    nowNanos = event.timeNanos();
    SimulatedMember node = event.node();
    if (event.what() instanceof SimulatedTransport.ConnectionTask task) {
      if (node == null || (node.runs(event.bootId()) && !node.defers(event))) {
        task.run();
      }
    } else if (node == null) {
      events++;
      trace.mix(nowNanos);
      ((Runnable) event.what()).run();
    } else if (!node.runs(event.bootId())) {
      tellMissed(event);
    } else if (!node.defers(event)) {
      dispatch(node, event);
    }
    if (events > maxEvents) {
      throw invariants.violation(
          "a run comes to an end", "the run has exceeded its limit of " + maxEvents + " events");
    }
    if (queue.size() > MAX_EVENTS_WAITING) {
      throw invariants.violation(
          "I31 what is under way is bounded",
          queue.size() + " messages and timers are pending; look for a retry without a pause");
    }
    return true;
  }

  private void dispatch(SimulatedMember node, EventQueue.Event event) {
    Object what = event.what();
    if (what instanceof Timeout timer && !node.running().timers().isArmed(event, timer)) {
      return;
    }
    if (event.wire() != null && !event.wire().carried()) {
      tellMissed(event);
      return;
    }
    events++;
    if (what instanceof NodeCommand command) {
      trace.add(nowNanos, node, command);
      if (hasListeners()) {
        tellDelivery(event.sequence(), node, command);
      }
      node.deliver(command);
    } else {
      ((Runnable) what).run();
    }
    invariants.afterEvent(node, what);
    trace.mix(nowNanos, node, what);
    if (hasListeners()) {
      tell(listener -> listener.settled(node));
    }
  }

  private void tellDelivery(long flight, SimulatedMember node, NodeCommand command) {
    if (command instanceof Envelope envelope) {
      tell(listener -> listener.arrived(flight, node, envelope));
    } else {
      tell(listener -> listener.handles(node, command));
    }
  }

  void tellMissed(EventQueue.Event event) {
    if (hasListeners() && event.what() instanceof Envelope) {
      tell(listener -> listener.missed(event.sequence()));
    }
  }

  /** Sets the action that {@link #use} runs. */
  public void onUse(Runnable action) {
    onUse = action;
  }

  /** Announces that the test is about to act on the simulation, from the calling thread. */
  public void use() {
    onUse.run();
  }

  /** Lets time pass. */
  public void elapse(Duration time) {
    runUntil(nowNanos + time.toNanos());
  }

  public void runUntil(long timeNanos) {
    use();
    for (EventQueue.Event next = queue.peek();
        next != null && next.timeNanos() <= timeNanos;
        next = queue.peek()) {
      step();
    }
    nowNanos = timeNanos;
  }

  /**
   * Lets time pass until the condition is true.
   *
   * @return false if the condition did not become true within {@code limit}
   */
  public boolean await(BooleanSupplier condition, Duration limit) {
    use();
    long end = nowNanos + limit.toNanos();
    while (!condition.getAsBoolean()) {
      EventQueue.Event next = queue.peek();
      if (next == null || next.timeNanos() > end) {
        nowNanos = end;
        return condition.getAsBoolean();
      }
      step();
    }
    return true;
  }

  // --- reports

  public void note(SimulatedMember node, String text) {
    trace(node, text);
    tell(listener -> listener.noted(node, text));
  }

  /** Adds a line to the trace without notifying the listeners. */
  public void trace(SimulatedMember node, String text) {
    trace.add(nowNanos, node, "* " + text);
  }

  public void noteWorld(String text) {
    trace.add(nowNanos, null, "# " + text);
    tell(listener -> listener.notedWorld(text));
  }

  /** Returns the command that repeats this run. */
  String replay() {
    return replay;
  }

  /**
   * Returns the message for an invariant violation. The message includes the run's last events,
   * unless a JUnit extension reports them separately.
   */
  public String report(String invariant, String what) {
    return story.isReportedSeparately() ? summary(invariant, what) : fullReport(invariant, what);
  }

  /** Returns a report with the replay command, the members' states and the last events. */
  public String fullReport(String invariant, String what) {
    StringBuilder report = new StringBuilder(summary(invariant, what));
    report.append(story.text().indent(2)).append("  what led to it:\n");
    trace.lines().forEach(line -> report.append("    ").append(line).append('\n'));
    return report.toString();
  }

  private String summary(String invariant, String what) {
    StringBuilder report = new StringBuilder(4096);
    report.append(invariant).append("\n  ").append(what).append("\n  at ");
    report.append(nowNanos / 1e6).append(" ms, event ").append(events);
    report.append("\n  replay: ").append(replay).append('\n');
    for (SimulatedMember node : nodes) {
      report.append("  ").append(node).append('\n');
    }
    return report.toString();
  }
}
