package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower fetches a snapshot while the leader keeps committing and taking newer snapshots. */
class SnapshotUnderLoadTest {
  private static final int COMMAND = 16 * 1024;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Counts commands, and has a large state. */
  private static final class Bulk implements StateMachine {
    private final int bytes;
    private long count;

    Bulk(int bytes) {
      this.bytes = bytes;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      DataOutputStream data = new DataOutputStream(out);
      data.writeLong(count);
      data.write(new byte[bytes - Long.BYTES]);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readLong();
    }
  }

  /**
   * Returns the default settings, except that the log's size limit is a twentieth of the default.
   */
  private static NodeSettings settings() {
    NodeSettings defaults = NodeSettings.DEFAULTS;
    return new NodeSettings(
        defaults.heartbeatInterval(),
        defaults.electionTimeout(),
        defaults.driftBound(),
        defaults.maxAppendEntries(),
        defaults.maxAppendBytes(),
        defaults.maxInflightAppends(),
        defaults.maxCommandBytes(),
        defaults.maxUncommittedBytes(),
        defaults.retainedLogBytes() / 20,
        defaults.snapshotPartBytes());
  }

  private final Cluster cluster =
      RaftTestKit.of(() -> new Bulk(5_000_000))
          .settings(settings())
          .comparedBy(Bulk.class, bulk -> bulk.count)
          .start();
  private final String leader = cluster.awaitLeader();
  private final String follower = cluster.others(leader).get(0);
  private final List<Operation> operations = new ArrayList<>();

  /**
   * Crashes the follower, and writes until the leader has compacted the entries that the follower
   * needs. Each message takes 5 ms.
   */
  private void leaveFollowerBehind(int bytesPerSecond) {
    for (int from = 0; from < 3; from++) {
      for (int to = 0; to < 3; to++) {
        SimulatedLinks.Link link = cluster.simulator().network().link(from, to);
        link.minDelayNanos = 5_000_000;
        link.maxDelayNanos = 5_000_000;
      }
    }
    cluster.crash(follower);
    cluster.every(
        Duration.ofNanos(1_000_000_000L * COMMAND / bytesPerSecond),
        () -> operations.add(cluster.propose(leader, new byte[COMMAND], Duration.ofSeconds(3))));
    cluster.await("the log is compacted", LIMIT, () -> cluster.status(leader).firstIndex() > 10);
  }

  private Duration catchUp() {
    Duration begun = cluster.now();
    cluster.start(follower);
    cluster.await(
        "the follower catches up",
        LIMIT,
        () ->
            cluster.member(follower).state().log().lastIndex()
                >= cluster.member(leader).state().commitIndex() - 10);
    return cluster.now().minus(begun);
  }

  @Test
  void the_follower_catches_up_although_the_log_fills_quickly() {
    leaveFollowerBehind(2_500_000);
    assertThat(catchUp()).isLessThan(Duration.ofSeconds(2));
  }

  /**
   * The leader's next snapshot is due before the transfer ends. Heartbeats share the slow link with
   * the transfer.
   */
  @Test
  void a_transfer_over_a_slow_link_blocks_neither_heartbeats_nor_commits() {
    leaveFollowerBehind(1_500_000);
    long term = cluster.term(leader);
    for (String member : cluster.others(follower)) {
      cluster.simulator().network().uplink(cluster.member(member).index()).limit(6_000_000);
    }
    int before = operations.size();
    assertThat(catchUp()).isLessThan(Duration.ofSeconds(6));
    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(cluster.highestTerm()).isEqualTo(term);
    assertThat(operations.subList(before, operations.size() - 100))
        .allMatch(Operation::isCommitted);
  }
}
