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
 * A {@link Cluster} on which a scenario plays. Beside the words of that one there are those that
 * only a scenario needs: members as they would be without a rule of Raft, or that lie, links of any
 * kind, and what is on disk. Without a seed nothing is left to chance: each member has its own
 * election timeout, disks take 0.2 ms, messages 1 ms.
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
   * No member runs yet.
   *
   * @param size members, called a, b, c…
   * @param seed what chance decides is drawn from this; 0: nothing is left to chance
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

  private SimulatedMember node(String member) {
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

  /** Says whether an honest port is to send it. */
  private boolean leaves(SimulatedMember node, Envelope envelope) {
    return simulation.member(envelope.header().to()) != null && !naive.answers(node, envelope);
  }

  public Simulator simulation() {
    return simulation;
  }

  /** The group, in the words that tests have for it. */
  public Cluster cluster() {
    return cluster;
  }

  public StageMessages messages() {
    return messages;
  }

  /** Tells {@code line} what happens, of the kinds it shows. */
  public StageTrace trace(Consumer<String> line) {
    StageTrace trace = new StageTrace(simulation, line);
    simulation.listen(trace);
    return trace;
  }

  // --- before the members start

  /**
   * How long a member waits for a leader, time after time; the last one for ever.
   *
   * @throws IllegalArgumentException if no member of this group can wait so long, or so shortly
   */
  public void timeouts(String member, List<Duration> each) {
    Duration least = simulation.settings().electionTimeout();
    for (Duration time : each) {
      if (time.compareTo(least) < 0 || time.compareTo(least.multipliedBy(2)) >= 0) {
        throw new IllegalArgumentException(
            "with an election timeout of %d ms a member waits for so long, and less than twice that, not %d ms"
                .formatted(least.toMillis(), time.toMillis()));
      }
    }
    timeouts.put(member, each.stream().mapToLong(Duration::toNanos).toArray());
  }

  /** Every round of asking is answered at once, in everybody's name: yes. */
  public void withoutPreVote() {
    naive.withoutPreVote();
  }

  /** A member that is asked for a vote forgets that it hears a leader. */
  public void withoutStickiness() {
    naive.withoutStickiness();
  }

  /** Says in elections that its log is the longest there is. */
  public void lies(String member) {
    Invariants.of(simulation).expectLies(node(member));
    messages.lies(node(member).id());
  }

  // --- clocks and disks

  /** Its clock runs so much faster than time from now on; slower, if negative. */
  public void clock(String member, double faster) {
    node(member).clock().runAt(1 + faster, simulation.nowNanos());
    if (Math.abs(faster) > simulation.settings().driftBound()) {
      simulation.options().expectNoLeases();
    }
  }

  /**
   * Each access to its disk takes about so long.
   *
   * @throws IllegalArgumentException if disks are never that fast
   */
  public void slowDisk(String member, Duration time) {
    if (time.toNanos() < DISK_NANOS) {
      throw new IllegalArgumentException("a disk takes 0.2 ms or more");
    }
    cluster.slowDisk(member, Math.toIntExact(time.toNanos() / DISK_NANOS));
  }

  /** How long a state machine takes for one task. */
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

  /** All links. */
  public void heal() {
    simulation.network().healAll();
  }

  public void latency(String from, String to, Duration time) {
    SimulatedLinks.Link link = simulation.network().link(node(from).index(), node(to).index());
    link.minDelayNanos = time.toNanos();
    link.maxDelayNanos = time.toNanos();
  }

  /** Loses and doubles so much of what is sent, by chance. */
  public void rates(String from, String to, double lost, double doubled) {
    SimulatedLinks.Link link = simulation.network().link(node(from).index(), node(to).index());
    link.drop = lost;
    link.duplicate = doubled;
  }

  // --- clients

  /**
   * @param bytes of the command, 8 or more
   * @param then told how it ended
   */
  public Operation propose(String member, int bytes, Duration timeout, Consumer<Outcome> then) {
    byte[] rest = new byte[bytes - Long.BYTES];
    return simulation.operations().propose(node(member), rest, 0, timeout, then);
  }

  /**
   * Asks a member's state machine.
   *
   * @return what became of it; null while it waits
   */
  public Supplier<@Nullable Outcome> read(
      String member, ReadConsistency consistency, Duration timeout, Consumer<Outcome> then) {
    return simulation.operations().read(node(member), new byte[0], consistency, timeout, then)
        ::outcome;
  }

  public TransferOperation transfer(String from, @Nullable String to, Duration timeout) {
    return simulation.operations().transfer(node(from), to == null ? null : NodeId.of(to), timeout);
  }

  // --- time

  /** Called after every event that concerns a member. */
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

  // --- what is so

  public RaftLog log(String member) {
    return node(member).state().log();
  }

  public long commitIndex(String member) {
    return node(member).state().commitIndex();
  }

  public long snapshotIndex(String member) {
    return node(member).state().snapshotIndex();
  }

  /** Where its state machine has stopped; 0 if it goes on. */
  public long stoppedAt(String member) {
    return node(member).stoppedAt();
  }

  /** Also of a member that is down. */
  public long lastIndexOnDisk(String member) {
    return node(member).disk().lastIndex();
  }

  /** Also of a member that is down. */
  public long termOnDisk(String member) {
    return node(member).disk().hardState().term();
  }

  /** Also of a member that is down; null: it has voted for nobody in the term that is on disk. */
  public @Nullable String voteOnDisk(String member) {
    NodeId vote = node(member).disk().hardState().votedFor();
    return vote == null ? null : vote.value();
  }

  /** Whether nobody else can lead yet, as far as the member itself can prove. */
  public boolean hasLease(String member) {
    SimulatedProcess process = node(member).process();
    Leadership leadership = process == null ? null : process.leadership();
    return leadership != null && leadership.holds(node(member).localNanos());
  }

  /** What a person needs to find out why something is not as expected. */
  public String report(String expected, String found) {
    return simulation.report(expected, found);
  }

  /** How often something was counted. */
  public long counted(Counters.Kind kind) {
    return simulation.counters().get(kind);
  }

  /** True if these members run, and have the same log, committed, applied and on disk. */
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
