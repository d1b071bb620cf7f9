package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.observe.StatusTexts;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests which state machine version applies a new group's first command. The leader holds commands
 * back for a limited time, until it knows which versions all founders support.
 */
final class NewGroupVersionTest {
  private static final byte[] COMMAND = {1};
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration ELECTION_TIMEOUT =
      Duration.ofNanos(RaftTestKit.SETTINGS.electionTimeoutNanos());

  /** Answers each command with the state machine version under which it was applied. */
  private record Versions(int newestVersion) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      return new byte[] {(byte) context.version()};
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private static RaftTestKit knowing(int version) {
    return RaftTestKit.of(() -> new Versions(version));
  }

  /**
   * Returns the leader as soon as it is elected. {@link Cluster#awaitLeader} would also wait until
   * the leader has raised the version.
   */
  private static String elected(Cluster cluster) {
    cluster.await("an election", Cluster.ELECTION_LIMIT, () -> cluster.leader() != null);
    return String.valueOf(cluster.leader());
  }

  private static Outcome outcome(Cluster cluster, Operation operation) {
    cluster.await("an outcome", TIMEOUT, () -> operation.outcome() != null);
    return Objects.requireNonNull(operation.outcome());
  }

  private static int version(Cluster cluster, Operation operation) {
    Outcome outcome = outcome(cluster, operation);
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return ((Outcome.Committed) outcome).result()[0];
  }

  private static int firstVersion(Cluster cluster) {
    return version(cluster, cluster.propose(elected(cluster), COMMAND, TIMEOUT));
  }

  private static void assertIsAppliedAtOnceBy(int version, Cluster cluster) {
    elected(cluster);
    Duration before = cluster.now();
    assertThat(firstVersion(cluster)).isEqualTo(version);
    assertThat(cluster.now().minus(before)).isLessThan(ELECTION_TIMEOUT);
  }

  @Test
  void the_first_command_is_applied_by_the_newest_version() {
    for (int members : List.of(1, 3, 5)) {
      assertIsAppliedAtOnceBy(3, knowing(3).members(members).start());
    }
  }

  @Test
  void the_commands_that_have_waited_keep_their_order() {
    Cluster cluster = knowing(2).start();
    String leader = elected(cluster);
    List<Operation> operations =
        IntStream.range(0, 40)
            .mapToObj(number -> {
              cluster.elapse(1);
              return cluster.propose(leader, new byte[] {(byte) number}, TIMEOUT);
            })
            .toList();
    assertThat(operations).allMatch(operation -> version(cluster, operation) == 2);
    assertThat(operations).map(operation -> operation.committed().index()).isSorted();
  }

  @Test
  void a_founder_with_older_code_limits_the_version_without_delaying_the_first_command() {
    for (int seed = 1; seed <= 6; seed++) {
      int older = 1 + seed % 2;
      Cluster cluster = knowing(3).seed(seed).start();
      cluster.restart("c", () -> new Versions(older));
      assertIsAppliedAtOnceBy(older, cluster);
      cluster.awaitConverged();
      assertThat(cluster.status("c").stopped()).isNull();
    }
  }

  @Test
  void the_first_command_waits_for_a_founder_that_is_late() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    String leader = elected(cluster);
    cluster.elapse(ELECTION_TIMEOUT);
    String follower = cluster.others(leader, "c").get(0);
    Operation forwarded = cluster.propose(follower, COMMAND, TIMEOUT);
    cluster.elapse(ELECTION_TIMEOUT);
    cluster.start("c");
    assertThat(version(cluster, forwarded)).isEqualTo(2);
  }

  @Test
  void a_group_starts_with_version_1_if_a_founder_stays_down() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    assertThat(firstVersion(cluster)).isEqualTo(1);
    cluster.restart("c", () -> new Versions(1));
    cluster.awaitConverged();
    assertThat(cluster.status("c").stopped()).isNull();
  }

  @Test
  void the_leader_reports_which_member_blocks_the_next_version() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    firstVersion(cluster);
    Supplier<Stream<String>> remarks =
        () ->
            StatusTexts.members(cluster.status(elected(cluster))).stream()
                .filter(line -> line.contains("version"));
    assertThat(remarks.get())
        .singleElement()
        .asString()
        .startsWith("c ")
        .endsWith(
            "version 2 of the state machine cannot take effect until this member is back or"
                + " removed");

    cluster.restart("c", () -> new Versions(1));
    cluster.awaitConverged();
    assertThat(remarks.get()).singleElement().asString().endsWith("until this member is upgraded");

    cluster.restart("c", () -> new Versions(2));
    cluster.await("version 2", TIMEOUT, () -> cluster.status("c").version() == 2);
    cluster.crash("c");
    cluster.elapse(TIMEOUT);
    assertThat(remarks.get()).isEmpty();
  }

  @Test
  void a_group_whose_code_has_only_version_1_does_not_wait_for_an_absent_founder() {
    Cluster cluster = knowing(1).start();
    cluster.crash("c");
    assertIsAppliedAtOnceBy(1, cluster);
  }

  @Test
  void after_the_first_command_an_absent_member_delays_no_further_command() {
    Cluster cluster = knowing(1).start();
    firstVersion(cluster);
    cluster.crash("c");
    List.of("a", "b").forEach(member -> cluster.restart(member, () -> new Versions(2)));
    assertIsAppliedAtOnceBy(1, cluster);
  }

  @Test
  void the_newest_version_is_reached_even_if_the_leader_restarts_midway() {
    for (int version = 1; version <= 3; version++) {
      int reached = version;
      Cluster cluster = knowing(5).seed(version).start();
      String leader = elected(cluster);
      cluster.await("a version", TIMEOUT, () -> cluster.status(leader).version() >= reached);
      cluster.restart(leader);
      assertThat(firstVersion(cluster)).isEqualTo(5);
    }
  }

  @Test
  void a_waiting_command_is_certainly_not_done_if_its_leader_steps_down() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    String leader = elected(cluster);
    Operation waiting = cluster.propose(leader, COMMAND, TIMEOUT);
    cluster.isolate(leader);
    assertThat(outcome(cluster, waiting)).isInstanceOf(Outcome.NoLeader.class);
  }

  @Test
  void a_command_that_times_out_while_it_waits_never_enters_the_log() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    String leader = elected(cluster);
    cluster.elapse(ELECTION_TIMEOUT);
    Operation late = cluster.propose(leader, COMMAND, ELECTION_TIMEOUT);
    assertThat(outcome(cluster, late)).isInstanceOf(Outcome.TimedOut.class);
    long before = cluster.status(leader).commitIndex();
    cluster.elapse(ELECTION_TIMEOUT.multipliedBy(5));
    assertThat(cluster.status(leader).commitIndex()).isEqualTo(before);
  }

  @Test
  void a_waiting_command_moves_to_the_new_leader_after_a_transfer_and_keeps_waiting() {
    Cluster cluster = knowing(2).start();
    cluster.crash("c");
    String leader = elected(cluster);
    String next = cluster.others(leader, "c").get(0);
    cluster.elapse(ELECTION_TIMEOUT);
    Operation waiting = cluster.propose(leader, COMMAND, TIMEOUT);
    cluster.transfer(leader, next);
    cluster.elapse(ELECTION_TIMEOUT);
    assertThat(cluster.leader()).isEqualTo(next);
    cluster.start("c");
    assertThat(version(cluster, waiting)).isEqualTo(2);
  }

  @Test
  void the_newest_version_applies_the_first_command_even_if_the_first_leader_has_crashed() {
    Cluster cluster = knowing(3).start();
    cluster.crash(cluster.awaitLeader());
    assertIsAppliedAtOnceBy(3, cluster);
  }
}
