package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.SnapshotSettings;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulationListener;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * When the state is large, members keep the log entries that an absent member misses, so that the
 * absent member needs no snapshot when it returns. Members with a large state also commit their
 * stores at different times.
 */
@Tag("slow")
class KeptLogTest {
  private static final long LARGE = 1L << 30;
  private static final int COMMAND_BYTES = 256;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Commit(long count, byte @Nullable [] place) {}

  private final Map<String, Commit> stores = new HashMap<>();
  private final List<Long> commits = new ArrayList<>();
  private int restores;

  /** Counts the commands, and pretends that its store has the size that the test has chosen. */
  private final class Count implements StateMachine, DurableState {
    private final String member;
    private final long sizeBytes;
    private long count;

    Count(String member, long sizeBytes) {
      this.member = member;
      this.sizeBytes = sizeBytes;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      restores++;
      count = new DataInputStream(in).readLong();
    }

    @Override
    public void commit(byte[] place) {
      stores.put(member, new Commit(count, place));
      commits.add(count);
    }

    @Override
    public byte @Nullable [] rollback() {
      Commit last = stores.getOrDefault(member, new Commit(0, null));
      count = last.count();
      return last.place();
    }

    @Override
    public long sizeBytes() {
      return sizeBytes;
    }
  }

  private Cluster start(long stateBytes, SnapshotSettings snapshots) {
    NodeSettings settings =
        new NodeSettings(
            Duration.ofMillis(100),
            Duration.ofMillis(1000),
            0.1,
            16,
            1024,
            4,
            1024,
            32 << 10,
            32 << 10,
            128);
    Cluster cluster =
        RaftTestKit.onDisk(member -> new Count(member, stateBytes))
            .settings(settings.with(snapshots))
            .start();
    write(cluster, cluster.members(), 150);
    cluster.elapse(2_000);
    return cluster;
  }

  private static void write(Cluster cluster, List<String> among, int commands) {
    String leader = cluster.awaitLeaderAmong(among);
    for (int i = 0; i < commands; i++) {
      Operation operation = cluster.propose(leader, new byte[COMMAND_BYTES], TIMEOUT);
      cluster.await("it is committed", TIMEOUT, operation::isCommitted);
      cluster.elapse(20);
    }
  }

  private static String writeWithoutAFollower(Cluster cluster) {
    String absent = cluster.others(cluster.awaitLeader()).get(0);
    cluster.crash(absent);
    write(cluster, cluster.others(absent), 400);
    return absent;
  }

  private int restoresAtReturn(Cluster cluster, String absent) {
    restores = 0;
    cluster.start(absent);
    cluster.awaitConverged();
    return restores;
  }

  private static boolean hasEntry(Cluster cluster, String member, long index) {
    return !cluster.member(member).disk().readLog(index, 0).isEmpty();
  }

  @Test
  void a_follower_fetches_only_the_entries_it_missed_and_then_the_kept_entries_are_deleted() {
    Cluster cluster = start(LARGE, SnapshotSettings.DEFAULTS);
    String absent = writeWithoutAFollower(cluster);
    assertThat(cluster.others(absent))
        .allMatch(member -> hasEntry(cluster, member, 160))
        .noneMatch(member -> hasEntry(cluster, member, 100));
    assertThat(restoresAtReturn(cluster, absent)).isZero();
    write(cluster, cluster.members(), 200);
    assertThat(cluster.members()).noneMatch(member -> hasEntry(cluster, member, 500));
  }

  @Test
  void the_kept_entries_are_deleted_when_the_absent_member_is_removed() {
    Cluster cluster = start(LARGE, SnapshotSettings.DEFAULTS);
    List<String> left = cluster.others(writeWithoutAFollower(cluster));
    cluster.awaitChanged(cluster.changeMembers(cluster.awaitLeader(), left.toArray(String[]::new)));
    write(cluster, left, 200);
    assertThat(left).noneMatch(member -> hasEntry(cluster, member, 500));
  }

  @Test
  void a_former_leader_with_uncommitted_entries_catches_up_without_a_snapshot() {
    Cluster cluster = start(LARGE, SnapshotSettings.DEFAULTS);
    String absent = cluster.awaitLeader();
    cluster.isolate(absent);
    for (int i = 0; i < 100; i++) {
      var unused = cluster.propose(absent, new byte[8], TIMEOUT);
    }
    cluster.elapse(100);
    cluster.crash(absent);
    cluster.heal();
    write(cluster, cluster.others(absent), 400);
    // Transfer the leadership, so that the next leader starts probing the absent member's log at an
    // index after the conflicting entries.
    String second = cluster.awaitLeader();
    var transfer = cluster.transfer(second, cluster.others(absent, second).get(0));
    cluster.elapse(2_000);
    assertThat(cluster.awaitLeader()).as("%s", transfer).isNotEqualTo(second);
    List<Long> reads = new ArrayList<>();
    cluster
        .simulator()
        .listen(
            new SimulationListener() {
              @Override
              public void handles(SimulatedMember node, NodeCommand command) {
                if (command instanceof NodeCommand.LogRead read) {
                  reads.add(read.firstIndex());
                }
              }
            });
    assertThat(restoresAtReturn(cluster, absent)).isZero();
    assertThat(reads).hasSizeBetween(1, 60);
  }

  @Test
  void the_entries_kept_for_an_absent_member_survive_a_restart_of_all_other_members() {
    Cluster cluster = start(LARGE, SnapshotSettings.DEFAULTS);
    String absent = writeWithoutAFollower(cluster);
    cluster.others(absent).forEach(cluster::restart);
    write(cluster, cluster.others(absent), 200);
    assertThat(restoresAtReturn(cluster, absent)).isZero();
  }

  @Test
  void a_member_that_missed_more_than_the_limit_gets_a_snapshot() {
    Cluster cluster = start(LARGE, new SnapshotSettings(null, null, 1, 100 * COMMAND_BYTES));
    assertThat(restoresAtReturn(cluster, writeWithoutAFollower(cluster))).isOne();
  }

  @Test
  void a_small_state_is_sent_as_a_snapshot() {
    Cluster cluster = start(32 << 20, SnapshotSettings.DEFAULTS);
    assertThat(restoresAtReturn(cluster, writeWithoutAFollower(cluster))).isOne();
  }

  @Test
  void members_with_full_logs_commit_their_stores_at_different_times() {
    var unused = start(LARGE, SnapshotSettings.DEFAULTS);
    assertThat(commits).hasSizeGreaterThan(3).doesNotHaveDuplicates();
  }

  @Test
  void members_commit_their_stores_at_different_times_within_the_configured_interval() {
    var unused = start(LARGE, new SnapshotSettings(40L, null, 1, 1L << 30));
    assertThat(commits.subList(0, 3)).doesNotHaveDuplicates().allMatch(at -> at >= 28 && at <= 40);
  }
}
