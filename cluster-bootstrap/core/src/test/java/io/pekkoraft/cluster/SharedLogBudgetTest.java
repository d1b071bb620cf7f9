package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.machine.SnapshotLaterException;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The logs of all groups in a process share {@code pekko-raft.total-retained-log-bytes}. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class SharedLogBudgetTest {
  private static final Duration SOON = OperatedGroup.SOON;
  private static final int TOTAL = 64 << 10;
  private static final byte[] COMMAND = new byte[1 << 10];
  private static final List<String> GROUPS = IntStream.range(0, 9).mapToObj(i -> "g" + i).toList();

  private OperatedGroup process =
      new OperatedGroup(
          1, "pekko-raft { retained-log-bytes = 64 KiB, total-retained-log-bytes = 64 KiB }");

  @AfterEach
  void close() {
    process.close();
  }

  private <T> T ask(String group, Function<RaftMember, CompletionStage<T>> request) {
    CompletionStage<T> answer =
        process.cluster.on(
            "a", system -> request.apply(PekkoRaft.get(system).group(group).orElseThrow()));
    return process.cluster.await("an answer of " + group, SOON, answer);
  }

  private void start(List<String> groups) {
    for (String group : groups) {
      process.cluster.on("a", system -> PekkoRaft.get(system).start(group, new Counter()));
    }
    for (String group : groups) {
      process.await(group + " has a leader", () -> ask(group, RaftMember::status).leader() != null);
    }
  }

  private void write(String group, int commands) {
    for (int i = 0; i < commands; i++) {
      Outcome outcome = ask(group, member -> member.propose(COMMAND, SOON));
      assertThat(outcome).as("command %d of %s", i, group).isInstanceOf(Outcome.Committed.class);
    }
  }

  private Explanation.Queue log(String group) {
    return ask(group, RaftMember::why).queues().stream()
        .filter(queue -> queue.name().equals("log"))
        .findFirst()
        .orElseThrow();
  }

  private long bytesOfAllLogs() {
    return GROUPS.stream().mapToLong(group -> log(group).holds()).sum();
  }

  @Test
  void groups_that_were_busy_one_after_another_stay_within_the_total() {
    process.form("a");
    start(GROUPS);
    for (String group : GROUPS) {
      write(group, 50);
      process.elapse(1);
      assertThat(bytesOfAllLogs()).as("after %s", group).isLessThanOrEqualTo(TOTAL);
    }
  }

  /**
   * The latest snapshot already covers the idle group's whole log. So the group can free space only
   * by dropping entries, and not by writing another snapshot.
   */
  @Test
  void an_idle_group_gives_up_the_entries_that_it_kept_for_slow_followers() {
    process.form("a");
    start(GROUPS);
    write("g0", 40);
    ask("g0", member -> member.snapshot(SOON));
    assertThat(log("g0").holds()).isGreaterThan(TOTAL / 3);

    GROUPS.stream().skip(1).forEach(group -> write(group, 5));
    process.elapse(1);
    assertThat(log("g0").holds()).isLessThan(TOTAL / 4);
    write("g0", 100);
  }

  @Test
  void a_group_with_a_full_log_blocks_no_other_group_and_frees_its_share_when_it_stops() {
    process.form("a");
    process.cluster.on(
        "a", system -> PekkoRaft.get(system).start("stuck", new CounterWithoutSnapshots()));
    start(List.of("busy"));
    process.await(
        "the group 'stuck' has a leader", () -> ask("stuck", RaftMember::status).leader() != null);
    process.await(
        "the log is full",
        () ->
            ask("stuck", member -> member.propose(new byte[TOTAL / 2], SOON))
                instanceof Outcome.Overloaded);

    assertThat(log("busy").limit()).isEqualTo(4 * (TOTAL / 3));
    write("busy", 200);

    ask("stuck", member -> member.stop(SOON));
    assertThat(log("busy").limit()).isGreaterThan(3 * TOTAL);
  }

  @Test
  void the_largest_value_of_retained_log_bytes_means_no_limit() {
    process.close();
    process = new OperatedGroup(1, "pekko-raft.retained-log-bytes = " + Long.MAX_VALUE);
    process.form("a");
    start(List.of("g0"));
    write("g0", 3);
    assertThat(log("g0").limit()).isGreaterThan(1L << 50);
  }

  private static final class CounterWithoutSnapshots extends Counter {
    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      throw new SnapshotLaterException(
          "no snapshot"); // any other exception would move the log to disk, so it would not fill up
    }
  }
}
