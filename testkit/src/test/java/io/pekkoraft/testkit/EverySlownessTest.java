package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulationListener;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests elections with slow links and disks. Each link delay and flush time is zero, one, two or
 * three election timeouts, and the tests try every combination. Each combination has its own seed,
 * and all invariants are checked.
 */
@Tag("sweep")
class EverySlownessTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final NodeSettings SETTINGS = Cluster.SETTINGS.with(TIMEOUT.dividedBy(4), TIMEOUT);
  private static final int SPEEDS = 4;

  /**
   * The time allowed for electing a leader, in election timeouts. One election round lasts up to 16
   * timeouts, and each split vote needs another round.
   */
  private static final int ELECTION_LIMIT = 300;

  /**
   * The number of election timeouts for which a leader must stay in office. This time is longer
   * than the longest election round.
   */
  private static final int TENURE = 17;

  /** Varies each member's flush time and each link's delay, and skips symmetric cases. */
  @Test
  void three_members_elect_a_leader_and_keep_it() {
    for (int[] speeds : combinations(6)) {
      if (isSorted(IntStream.range(0, 3).map(i -> SPEEDS * speeds[i] + speeds[3 + i]).toArray())) {
        Run run = new Run(3, speeds);
        for (int i = 0; i < 3; i++) {
          run.flush(i, speeds[i]);
          run.delay((i + 1) % 3, (i + 2) % 3, speeds[3 + i]);
          run.delay((i + 2) % 3, (i + 1) % 3, speeds[3 + i]);
        }
        run.awaitLastingLeader();
      }
    }
  }

  /**
   * The leader of three members crashes. The test varies the delay in each direction between the
   * two survivors, their flush times, and whether one of them lacks an entry.
   */
  @Test
  void two_surviving_members_elect_a_new_leader_and_keep_it() {
    for (int[] speeds : combinations(4)) {
      for (boolean lags : List.of(false, true)) {
        Run run = new Run(3, speeds);
        SimulatedMember leader = run.awaitLastingLeader();
        int one = (leader.index() + 1) % 3;
        int other = (leader.index() + 2) % 3;
        if (lags) {
          run.network.cut(leader.index(), other);
          run.simulation.operations().propose(leader, 16, TIMEOUT);
          run.simulation.elapse(TIMEOUT.dividedBy(10));
        }
        leader.crash();
        run.delay(one, other, speeds[0]);
        run.delay(other, one, speeds[1]);
        run.flush(one, speeds[2]);
        run.flush(other, speeds[3]);
        run.awaitLastingLeader();
      }
    }
  }

  /**
   * With five members, a fast voter can start a new term while the candidate still waits for a slow
   * voter.
   */
  @Test
  void five_members_elect_a_leader_and_keep_it() {
    for (int[] speeds : combinations(5)) {
      if (isSorted(speeds)) {
        Run run = new Run(5, speeds);
        for (int i = 0; i < 5; i++) {
          run.flush(i, speeds[i]);
        }
        run.awaitLastingLeader();
      }
    }
  }

  /**
   * The group elects a leader while its links and disks are slow, and then they become fast again.
   * Slowness makes election rounds longer, but later rounds must have the normal length again, even
   * after an outage.
   */
  @Test
  void electing_a_leader_resets_the_length_of_rounds() {
    for (int[] speeds : combinations(2)) {
      Run run = new Run(3, speeds);
      run.slowAll(speeds[0], speeds[1]);
      run.awaitLastingLeader();
      run.slowAll(0, 0);
      run.awaitLastingLeader();
      run.outlastOutage();
    }
  }

  /**
   * Each run cuts all links after a different simulation event. The runs cover every event from the
   * start of the group until its first leader commits.
   */
  @Test
  void an_outage_alone_never_lengthens_an_election_round() {
    for (int seed = 0; seed < 10; seed++) {
      boolean wasLed = false;
      for (int events = 0; !wasLed; events++) {
        Run run = new Run(3, new int[] {seed});
        long cutAt = run.simulation.events() + events;
        run.must(
            "the event for the outage is reached",
            ELECTION_LIMIT,
            () -> run.simulation.events() >= cutAt);
        wasLed = run.hasCommittedLeader();
        run.outlastOutage();
      }
    }
  }

  /**
   * A late answer doubles the length of election rounds. A member that resumes after a pause
   * answers many expired rounds at once. Those answers must count as only one late answer.
   */
  @Test
  void a_burst_of_late_answers_doubles_the_round_length_only_once() {
    for (int timeouts = 0; timeouts < 30; timeouts++) {
      Run run = new Run(3, new int[] {timeouts});
      run.node(0).crash();
      run.simulation.elapse(TIMEOUT.dividedBy(2));
      run.node(1).pause();
      run.simulation.elapse(TIMEOUT.multipliedBy(timeouts));
      run.node(1).resume();
      run.simulation.elapse(Duration.ofMillis(5));
      assertThat(run.node(2).roundFactor()).as(run.name).isLessThanOrEqualTo(2);
    }
  }

  @Test
  void an_election_round_is_at_most_eight_times_as_long_as_usual() {
    Run run = new Run(3, new int[0]);
    run.slowAll(10, 0);
    run.simulation.elapse(TIMEOUT.multipliedBy(ELECTION_LIMIT));
    assertThat(run.longestRound).isBetween(TIMEOUT.multipliedBy(8), TIMEOUT.multipliedBy(16));
  }

  private static List<int[]> combinations(int places) {
    List<int[]> all = new ArrayList<>();
    for (int number = 0; number < Math.pow(SPEEDS, places); number++) {
      int[] speeds = new int[places];
      for (int i = 0, rest = number; i < places; i++, rest /= SPEEDS) {
        speeds[i] = rest % SPEEDS;
      }
      all.add(speeds);
    }
    return all;
  }

  private static boolean isSorted(int[] speeds) {
    return Arrays.equals(speeds, Arrays.stream(speeds).sorted().toArray());
  }

  /** A group whose members have just started. */
  private static final class Run implements SimulationListener {
    private static final long FAST_NANOS = 1_000_000;

    private record Round(long number, long beganNanos) {}

    final String name;
    final Simulator simulation;
    final SimulatedLinks network;
    private final Map<String, Round> rounds = new HashMap<>();

    /** The longest interval between two consecutive pre-vote rounds of one member. */
    Duration longestRound = Duration.ZERO;

    Run(int members, int[] speeds) {
      name = "the combination " + Arrays.toString(speeds);
      simulation = CheckedSimulator.of(members, SETTINGS, 0, Arrays.hashCode(speeds), name);
      simulation.options().setDisk(FAST_NANOS, FAST_NANOS + 1);
      network = simulation.network();
      simulation.listen(this);
      simulation.nodes().forEach(SimulatedMember::start);
    }

    SimulatedMember node(int index) {
      return simulation.nodes().get(index);
    }

    void delay(int from, int to, int timeouts) {
      SimulatedLinks.Link link = network.link(from, to);
      link.minDelayNanos = FAST_NANOS + timeouts * TIMEOUT.toNanos();
      link.maxDelayNanos = link.minDelayNanos;
    }

    void flush(int member, int timeouts) {
      long factor = 1 + timeouts * TIMEOUT.toNanos() / FAST_NANOS;
      node(member).running().storage().slowDisk(factor, Long.MAX_VALUE);
    }

    void slowAll(int delay, int flush) {
      for (int i = 0; i < 3; i++) {
        delay(i, (i + 1) % 3, delay);
        delay((i + 1) % 3, i, delay);
        flush(i, flush);
      }
    }

    /**
     * Waits for a leader that stays in office. One change of leader is allowed, because an election
     * that is already running may depose the first leader.
     */
    SimulatedMember awaitLastingLeader() {
      for (int leaders = 0; leaders < 2; leaders++) {
        must("a leader emerges", ELECTION_LIMIT, this::hasCommittedLeader);
        SimulatedMember leader =
            simulation.nodes().stream().filter(Run::hasCommitted).findFirst().orElseThrow();
        if (!simulation.await(() -> !leader.isLeader(), TIMEOUT.multipliedBy(TENURE))) {
          return leader;
        }
      }
      throw simulation.invariants().violation("a leader stays", name);
    }

    boolean hasCommittedLeader() {
      return simulation.nodes().stream().anyMatch(Run::hasCommitted);
    }

    private static boolean hasCommitted(SimulatedMember node) {
      return node.isLeader() && node.state().committed().term() == node.state().term();
    }

    /** Cuts all links for a long time, and checks that rounds keep their normal length. */
    void outlastOutage() {
      for (int i = 0; i < 3; i++) {
        network.cut(i, (i + 1) % 3);
      }
      for (int i = 0; i < 30; i++) {
        simulation.elapse(TIMEOUT);
        assertThat(simulation.nodes()).as(name).allMatch(node -> node.roundFactor() == 1);
      }
      network.healAll();
      must("a member stands", 3, () -> simulation.nodes().stream().anyMatch(Run::standsOrLeads));
      assertThat(simulation.nodes()).as(name).allMatch(node -> node.roundFactor() == 1);
      must("a leader emerges", 8, this::hasCommittedLeader);
    }

    private static boolean standsOrLeads(SimulatedMember node) {
      return node.isLeader() || node.kind() == RaftStatus.Role.CANDIDATE;
    }

    void must(String what, int timeouts, BooleanSupplier condition) {
      if (!simulation.await(condition, TIMEOUT.multipliedBy(timeouts))) {
        throw simulation.invariants().violation(what, name + ": not in " + timeouts + " timeouts");
      }
    }

    @Override
    public void underWay(long flight, Envelope envelope, long arrivesNanos) {
      if (envelope.message() instanceof PreVoteRequest request) {
        Round round = new Round(request.round(), simulation.nowNanos());
        Round before = rounds.get(envelope.header().from().value());
        if (before != null && before.number() == round.number()) {
          return; // A long round repeats its request.
        }
        rounds.put(envelope.header().from().value(), round);
        if (before != null && round.beganNanos() - before.beganNanos() > longestRound.toNanos()) {
          longestRound = Duration.ofNanos(round.beganNanos() - before.beganNanos());
        }
      }
    }
  }
}
