package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.keyvalue.KeyValueMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader's disk or state machine hangs, with real actor systems and write-ahead logs. */
@Tag("slow")
class FullStackHungMemberTest {
  private static final NodeSettings SETTINGS =
      new NodeSettings(
          Duration.ofMillis(50),
          Duration.ofMillis(300),
          0.1,
          16,
          4096,
          4,
          1024,
          64 * 1024,
          8 * 1024,
          1024);

  private final FullStackCluster cluster =
      FullStackCluster.in(
          VirtualWorld.of(1),
          3,
          SETTINGS,
          ConfigFactory.empty(),
          () -> new NumberedCommands(new KeyValueMachine()));
  private final List<CompletableFuture<Outcome>> answers = new ArrayList<>();

  /** Writes for the given time, and returns the longest interval without a commit. */
  private Duration longestGap(Duration time) {
    long end = cluster.world().nowNanos() + time.toNanos();
    long committed = cluster.world().nowNanos();
    long longest = 0;
    while (cluster.world().nowNanos() < end) {
      String leader = cluster.leader();
      if (leader != null) {
        byte[] command = NumberedCommands.command(answers.size(), 0, new byte[500]);
        answers.add(
            cluster.group(leader).propose(command, Duration.ofSeconds(1)).toCompletableFuture());
      }
      cluster.elapse(Duration.ofMillis(50));
      long now = cluster.world().nowNanos();
      if (answers.stream().anyMatch(FullStackHungMemberTest::isCommitted)) {
        committed = now;
      }
      answers.removeIf(CompletableFuture::isDone);
      longest = Math.max(longest, now - committed);
    }
    return Duration.ofNanos(longest);
  }

  private static boolean isCommitted(CompletableFuture<Outcome> answer) {
    return answer.isDone() && answer.join() instanceof Outcome.Committed;
  }

  private RaftStatus status(String name) {
    CompletableFuture<RaftStatus> status = cluster.group(name).status().toCompletableFuture();
    cluster.await("a status", Duration.ofSeconds(5), status::isDone);
    return status.join();
  }

  private void hang(Predicate<String> dispatcher, Duration longest, String why) {
    cluster.names().forEach(cluster::start);
    String leader = cluster.awaitLeader();
    cluster.machine(leader).hang(dispatcher);
    assertThat(longestGap(Duration.ofSeconds(6))).isLessThan(longest);
    assertThat(cluster.leader()).isNotEqualTo(leader);
    assertThat(status(leader).reason()).contains(why);

    cluster.machine(leader).hangNoMore();
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(status(leader).reason()).isEmpty();
    assertThat(cluster.appliedIndex(leader)).isEqualTo(cluster.history().lastApplied());
  }

  @Test
  void writes_continue_when_the_leaders_disk_hangs() {
    hang(
        name -> name.startsWith("pekko-raft.persistence"),
        Duration.ofSeconds(1),
        "the disk has not finished a write");
  }

  @Test
  void another_member_takes_over_when_the_leaders_state_machine_hangs() {
    hang(
        name -> name.equals("pekko-raft.state-machine-dispatcher"),
        Duration.ofSeconds(4),
        "the state machine has applied nothing");
  }
}
