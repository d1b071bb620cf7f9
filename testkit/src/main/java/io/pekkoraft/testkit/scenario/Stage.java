package io.pekkoraft.testkit.scenario;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.context.NodePorts;
import io.pekkoraft.state.RaftLog;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.TransferOperation;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulatedProcess;
import io.pekkoraft.testkit.engine.SimulationListener;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import io.pekkoraft.testkit.invariant.Invariants;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Cluster} with the additional controls that scenarios need. A scenario can disable rules
 * of Raft, make members lie about their logs, configure individual links and inspect disks.
 *
 * <p>With seed 0, all timings are fixed: each member has its own election timeout, a disk access
 * takes 0.2 ms, and a message takes 1 ms.
 */
@InternalApi
public final class Stage {
  private static final long DISK_NANOS = 200_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Simulator simulation;
  private final Cluster cluster;
  private final boolean scripted;
  private final Map<String, long[]> timeouts = new HashMap<>();
  private final NaiveGroup naive;
  private final StageMessages messages;

  /**
   * Creates a group without starting its members.
   *
   * @param size the number of members, which are named a, b, c and so on
   * @param seed the seed for random choices, or 0 for fixed timings
   */
  public Stage(int size, NodeSettings settings, long seed, String replay) {
    this.simulation = CheckedSimulator.of(size, settings, 0, Math.max(seed, 1), replay);
    this.cluster = new Cluster(simulation);
    this.scripted = seed == 0;
    this.naive = new NaiveGroup(simulation);
    this.messages = new StageMessages(simulation, cluster);
    if (scripted) {
      simulation.options().setDisk(DISK_NANOS, DISK_NANOS + 1);
    }
    simulation.tampering().withPorts(this::portsOf);
    simulation.tampering().onArrival(naive::onArrival);
  }

  SimulatedMember node(String member) {
    return simulation.named(member);
  }

  private NodePorts portsOf(SimulatedMember node, NodePorts honest) {
    RandomGenerator random = honest.random();
    if (scripted || timeouts.containsKey(node.id().value())) {
      long base = simulation.electionTimeoutNanos();
      long usual = base + (node.index() + 1) * base / 10;
      random =
          new ScriptedTimeouts(base, timeouts.getOrDefault(node.id().value(), new long[] {usual}));
    }
    return new ScriptedPorts(
        honest, random, envelope -> leaves(node, envelope), time -> naive.clock(node, time));
  }

  /** Returns whether the message should be passed to the network. */
  private boolean leaves(SimulatedMember node, Envelope envelope) {
    return simulation.member(envelope.header().to()) != null && !naive.answers(node, envelope);
  }

  public Simulator simulation() {
    return simulation;
  }

  public Cluster cluster() {
    return cluster;
  }

  public StageMessages messages() {
    return messages;
  }

  /** Starts a trace that passes its lines to the consumer. */
  public StageTrace trace(Consumer<String> line) {
    StageTrace trace = new StageTrace(simulation, line);
    simulation.listen(trace);
    return trace;
  }

  // --- before the members start

  /**
   * Sets a member's successive election timeouts. The last one repeats.
   *
   * @throws IllegalArgumentException if a timeout is outside the range that the settings allow
   */
  public void timeouts(String member, List<Duration> each) {
    Duration least = simulation.settings().electionTimeout();
    for (Duration time : each) {
      if (time.compareTo(least) < 0 || time.compareTo(least.multipliedBy(2)) >= 0) {
        throw new IllegalArgumentException(
            "a timeout must be at least the election timeout of %d ms and less than twice that, but is %d ms"
                .formatted(least.toMillis(), time.toMillis()));
      }
    }
    timeouts.put(member, each.stream().mapToLong(Duration::toNanos).toArray());
  }

  /** Disables pre-vote, by granting every pre-vote request at once. */
  public void withoutPreVote() {
    naive.withoutPreVote();
  }

  /** Lets members vote even while they hear from a leader. */
  public void withoutStickiness() {
    naive.withoutStickiness();
  }

  /** Makes a member claim in elections that it has the most up-to-date log. */
  public void lies(String member) {
    Invariants.of(simulation).expectLies(node(member));
    messages.lies(node(member).id());
  }

  // --- clocks and disks

  /** Makes a member's clock run fast by this fraction, or slow if the fraction is negative. */
  public void clock(String member, double faster) {
    node(member).clock().runAt(1 + faster, simulation.nowNanos());
    if (Math.abs(faster) > simulation.settings().driftBound()) {
      simulation.options().expectNoLeases();
    }
  }

  /**
   * Sets the approximate latency of a member's disk.
   *
   * @throws IllegalArgumentException if the latency is below 0.2 ms
   */
  public void slowDisk(String member, Duration time) {
    if (time.toNanos() < DISK_NANOS) {
      throw new IllegalArgumentException("the latency of a slow disk must be at least 0.2 ms");
    }
    cluster.slowDisk(member, Math.toIntExact(time.toNanos() / DISK_NANOS));
  }

  /** Sets the time that a state machine takes for one task, such as applying a batch of entries. */
  public void applyTakes(Duration time) {
    simulation.options().setApply(time.toNanos());
  }

  /** Restarts a member with a state machine that knows this version and all before it. */
  public void upgrade(String member, int version) {
    simulation.workload().upgrade(node(member).id(), version);
    if (cluster.isRunning(member)) {
      cluster.crash(member, false);
    }
    cluster.start(member);
  }

  // --- links

  public void cut(String from, String to) {
    simulation.network().cutOneWay(node(from).index(), node(to).index());
  }

  public void heal(String from, String to) {
    simulation.network().link(node(from).index(), node(to).index()).cut = false;
  }

  /** Restores all links that are cut. */
  public void heal() {
    simulation.network().healAll();
  }

  public void latency(String from, String to, Duration time) {
    SimulatedLinks.Link link = simulation.network().link(node(from).index(), node(to).index());
    link.minDelayNanos = time.toNanos();
    link.maxDelayNanos = time.toNanos();
  }

  /** Sets the probabilities that a link loses or duplicates a message. */
  public void rates(String from, String to, double lost, double doubled) {
    SimulatedLinks.Link link = simulation.network().link(node(from).index(), node(to).index());
    link.drop = lost;
    link.duplicate = doubled;
  }

  // --- clients

  /**
   * @param bytes the size of the command, at least 8
   * @param then receives the outcome
   */
  public Operation propose(String member, int bytes, Duration timeout, Consumer<Outcome> then) {
    byte[] rest = new byte[bytes - Long.BYTES];
    return simulation.operations().propose(node(member), rest, 0, timeout, then);
  }

  /**
   * Queries a member's state machine.
   *
   * @return a supplier of the outcome, which is null while the read is pending
   */
  public Supplier<@Nullable Object> read(
      String member, ReadConsistency consistency, Duration timeout, Consumer<Outcome> then) {
    return simulation.operations().read(node(member), new byte[0], consistency, timeout, then)
        ::outcome;
  }

  public TransferOperation transfer(String from, @Nullable String to, Duration timeout) {
    return simulation.operations().transfer(node(from), to == null ? null : NodeId.of(to), timeout);
  }

  // --- time

  /** Runs an action after every event that a member handles. */
  public void afterEvents(Runnable action) {
    simulation.listen(
        new SimulationListener() {
          @Override
          public void settled(SimulatedMember node) {
            action.run();
          }
        });
  }

  public long nowMillis() {
    return simulation.nowNanos() / NANOS_PER_MILLI;
  }

  public boolean await(BooleanSupplier condition, Duration limit) {
    return simulation.await(condition, limit);
  }

  // --- inspection; the disk of a member that is down can be inspected too

  public RaftLog log(String member) {
    return node(member).state().log();
  }

  public long commitIndex(String member) {
    return node(member).state().commitIndex();
  }

  public long snapshotIndex(String member) {
    return node(member).state().snapshotIndex();
  }

  /**
   * Returns the index of the entry at which the state machine has stopped applying, or 0 if it has
   * not stopped.
   */
  public long stoppedAt(String member) {
    return node(member).stoppedAt();
  }

  public long lastIndexOnDisk(String member) {
    return node(member).disk().lastIndex();
  }

  public long termOnDisk(String member) {
    return node(member).disk().hardState().term();
  }

  /**
   * Returns the vote on the member's disk, or null if the disk has no vote for the term that it
   * stores.
   */
  public @Nullable String voteOnDisk(String member) {
    NodeId vote = node(member).disk().hardState().votedFor();
    return vote == null ? null : vote.value();
  }

  /** Returns whether the member holds a leader lease according to its own clock. */
  public boolean hasLease(String member) {
    SimulatedProcess process = node(member).process();
    Leadership leadership = process == null ? null : process.leadership();
    return leadership != null && leadership.holds(node(member).localNanos());
  }

  public long counted(Counters.Kind kind) {
    return simulation.counters().get(kind);
  }

  /**
   * Returns whether these members are running, have the same log, and have stored and applied all
   * of it.
   */
  public boolean isConverged(List<String> members) {
    SimulatedMember first = node(members.get(0));
    if (!first.isRunning()) {
      return false;
    }
    long last = first.state().log().lastIndex();
    long hash = first.state().log().lastHash();
    for (String member : members) {
      SimulatedMember node = node(member);
      boolean same =
          node.isRunning()
              && node.state().log().lastIndex() == last
              && node.state().log().lastHash() == hash
              && node.state().commitIndex() == last
              && cluster.appliedIndex(member) == last
              && node.disk().lastIndex() == last;
      if (!same) {
        return false;
      }
    }
    return true;
  }
}
