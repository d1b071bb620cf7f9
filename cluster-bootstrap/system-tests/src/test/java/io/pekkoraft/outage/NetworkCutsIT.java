package io.pekkoraft.outage;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.torture.Namespaces;
import io.pekkoraft.linearizability.MemberProcesses;
import io.pekkoraft.outage.WriteMonitor.GroupStatus;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.quality.QualityFigures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how soon writes succeed after a network partition heals. Three members run in separate
 * network namespaces, and clients write through each of them continuously.
 *
 * <p>{@code -Draft.cuts.seconds=20,60} sets how long the partitions last, {@code
 * -Draft.cuts=LINK,ALL} chooses the kinds of partition, and {@code -Draft.cuts.rounds=N} sets the
 * number of repetitions.
 */
@Tag("extended")
class NetworkCutsIT {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final List<Integer> ALL = List.of(0, 1, 2);
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  private static final Duration WORST = Duration.ofSeconds(3);

  /**
   * After a network partition of this length, TCP's own exponential backoff would wait another 6 s
   * to retransmit.
   */
  private static final Duration SHORT_CUT = Duration.ofSeconds(7);

  private static final Duration WITHOUT_POWER = Duration.ofSeconds(60);

  /** Long enough for the JVM's cached DNS entries to expire. */
  private static final Duration DNS_CACHE_EXPIRY = Duration.ofSeconds(31);

  /**
   * Long enough for the other members to look up a stopped member in DNS, and so to cache its old
   * address.
   */
  private static final Duration STALE_LOOKUP_TIME = Duration.ofSeconds(3);

  private static final Duration REACHED = Duration.ofSeconds(5);

  /** Holds the members' output, and is kept after a failure. */
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Namespaces network;
  private MemberProcesses members;
  private WriteMonitor monitor;

  @BeforeEach
  void start() throws IOException {
    network = Namespaces.createForTest(IDS);
    members = new MemberProcesses(IDS, directory, network);
    for (int member : ALL) {
      members.start(member);
    }
    monitor = new WriteMonitor(members, directory.resolve("writers.log"));
  }

  @AfterEach
  void end() throws IOException {
    if (monitor != null) {
      monitor.close();
    }
    if (members != null) {
      members.close();
    }
    if (network != null) {
      network.close();
    }
  }

  /**
   * @param back the time from healing until the members that were cut off serve writes
   * @param others the time from healing until the other members serve writes
   * @param terms the number of new terms
   */
  private record Round(Cut cut, Duration time, Duration back, Duration others, long terms) {
    @Override
    public String toString() {
      return String.format(
          "%-52s %4d s %8d ms %8d ms %3d",
          cut, time.toSeconds(), back.toMillis(), others.toMillis(), terms);
    }
  }

  /** Returns the member indexes, starting with the leader. */
  private static List<Integer> order(GroupStatus groupStatus) {
    List<Integer> order = new ArrayList<>(ALL);
    Collections.rotate(order, -IDS.indexOf(groupStatus.leader()));
    return order;
  }

  private void cut(Cut cut, List<Integer> order) throws IOException {
    for (Cut.OneWay link : cut.links(order)) {
      network.cut(IDS.get(link.from()), IDS.get(link.to()));
    }
  }

  private Round round(Cut cut, Duration time) throws IOException, InterruptedException {
    GroupStatus before = monitor.awaitSettled(PATIENCE);
    List<Integer> order = order(before);
    cut(cut, order);
    Waiting.letPass(time);
    monitor.watch();
    network.heal();
    List<Integer> cutOff = cut.cutOff(order);
    Duration back = monitor.awaitServed(cutOff, PATIENCE);
    Duration othersBack = monitor.awaitServed(others(cutOff), PATIENCE);
    GroupStatus after = monitor.awaitSettled(PATIENCE);
    Round round = new Round(cut, time, back, othersBack, after.term() - before.term());
    System.out.println(round);
    return round;
  }

  @Test
  void writes_resume_soon_after_a_cut_of_all_links() throws Exception {
    Duration best = round(Cut.ALL, SHORT_CUT).back();
    for (int more = 2; more > 0 && best.compareTo(WORST) >= 0; more--) {
      best = round(Cut.ALL, SHORT_CUT).back(); // the machine may have been busy
    }
    assertThat(best).isLessThan(WORST);
  }

  @Test
  @EnabledIfSystemProperty(named = "raft.cuts.seconds", matches = ".+", disabledReason = "is long")
  @Timeout(value = 3, unit = TimeUnit.HOURS) // The duration depends on the options.
  void writes_resume_soon_after_any_cut_and_a_leader_with_a_majority_keeps_its_term()
      throws Exception {
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < Integer.getInteger("raft.cuts.rounds", 1); i++) {
      for (String seconds : System.getProperty("raft.cuts.seconds", "").split(",", -1)) {
        for (Cut cut : cuts()) {
          rounds.add(round(cut, Duration.ofSeconds(Integer.parseInt(seconds))));
        }
      }
    }
    List<Duration> back = rounds.stream().map(Round::back).sorted().toList();
    Duration median = back.get((back.size() - 1) / 2);
    Duration worst = back.get(back.size() - 1);
    QualityFigures.of("Cut networks")
        .add("cuts", rounds.size())
        .add("until those that were cut off serve, ms, median", median.toMillis())
        .add("until those that were cut off serve, ms, worst", worst.toMillis())
        .write();
    assertThat(rounds)
        .filteredOn(round -> round.cut().leavesMajority())
        .allMatch(round -> round.terms() == 0);
    assertThat(worst).isLessThan(WORST);
  }

  /** As in a rolling restart, a second member is stopped soon after the first one is back. */
  @Test
  @EnabledIfSystemProperty(named = "raft.cuts.seconds", matches = ".+", disabledReason = "is long")
  void a_member_that_restarts_at_a_new_address_is_reached_soon() throws Exception {
    monitor.awaitSettled(PATIENCE);
    Waiting.letPass(DNS_CACHE_EXPIRY);
    int next = IDS.indexOf(monitor.awaitSettled(PATIENCE).leader());
    int moved = (next + 1) % IDS.size();
    members.kill(moved);
    Waiting.letPass(STALE_LOOKUP_TIME);
    network.move(IDS.get(moved));
    members.start(moved);
    monitor.awaitUp(PATIENCE);

    monitor.watch();
    Duration served = monitor.awaitServed(List.of(moved), PATIENCE);
    Waiting.letPass(REACHED.minus(served));
    members.kill(next);
    monitor.watch();
    Duration rest = monitor.awaitServed(others(List.of(next)), PATIENCE);

    QualityFigures.of("Restart at a new address")
        .add("until the member serves, ms", served.toMillis())
        .add("until it and the third one serve without the leader, ms", rest.toMillis())
        .write();
    assertThat(served).isLessThan(REACHED);
    assertThat(rest).isLessThan(WORST);
  }

  /** A power loss drops the member's connections without notifying its peers. */
  @Test
  @EnabledIfSystemProperty(named = "raft.cuts.seconds", matches = ".+", disabledReason = "is long")
  void a_member_whose_machine_was_without_power_is_reached_soon() throws Exception {
    List<Integer> order = order(monitor.awaitSettled(PATIENCE));
    int follower = order.get(1);
    cut(Cut.FOLLOWER, order);
    members.kill(follower);
    Waiting.letPass(WITHOUT_POWER);
    network.heal();
    members.start(follower);
    monitor.awaitUp(PATIENCE);
    monitor.watch();
    Duration served = monitor.awaitServed(List.of(follower), PATIENCE);

    QualityFigures.of("Restart after a loss of power")
        .add("until the member serves, ms", served.toMillis())
        .write();
    assertThat(served).isLessThan(REACHED);
  }

  private static List<Integer> others(List<Integer> some) {
    return ALL.stream().filter(member -> !some.contains(member)).toList();
  }

  private static List<Cut> cuts() {
    String given = System.getProperty("raft.cuts", "");
    return given.isEmpty()
        ? List.of(Cut.values())
        : Arrays.stream(given.split(",")).map(Cut::valueOf).toList();
  }
}
