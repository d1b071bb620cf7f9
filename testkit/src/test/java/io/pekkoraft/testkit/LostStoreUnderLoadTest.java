package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.role.NodeSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * One of three members is down, and another has lost its store and is fetching the state from the
 * leader. Every commit therefore needs the acknowledgement of the fetching member.
 */
class LostStoreUnderLoadTest {
  private static final int RETAINED_LOG_BYTES = 16 << 10;
  private static final int COMMAND_BYTES = 1000;
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Commit(long count, byte @Nullable [] place) {}

  private final Map<String, Commit> stores = new HashMap<>();
  private final Map<String, Count> machines = new HashMap<>();
  private final Cluster cluster;
  private final String leader;
  private final String healing;
  private long written;

  private final class Count implements StateMachine, DurableState {
    private final String member;
    private long count;

    Count(String member) {
      this.member = member;
      machines.put(member, this);
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      count++;
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(count);
      out.write(new byte[2_000]);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readLong();
    }

    @Override
    public void commit(byte[] place) {
      stores.put(member, new Commit(count, place));
    }

    @Override
    public byte @Nullable [] rollback() {
      Commit last = stores.getOrDefault(member, new Commit(0, null));
      count = last.count();
      return last.place();
    }
  }

  LostStoreUnderLoadTest() {
    Duration heartbeat = Duration.ofMillis(100);
    NodeSettings settings =
        new NodeSettings(
            heartbeat,
            Duration.ofSeconds(1),
            0.1,
            16,
            1024,
            4,
            1024,
            32 << 10,
            RETAINED_LOG_BYTES,
            128);
    cluster = RaftTestKit.onDisk(Count::new).settings(settings).start();
    leader = cluster.awaitLeader();
    healing = cluster.others(leader).get(0);
    write(50);
    cluster.crash(cluster.others(leader).get(1));
    cluster.member(leader).disk().trouble().hidesParts = true;
    stores.remove(healing);
    restart();
  }

  private void restart() {
    cluster.restart(healing);
    cluster.elapse(300);
  }

  private void write(int commands) {
    for (int i = 0; i < commands; i++) {
      Operation operation = cluster.propose(leader, new byte[COMMAND_BYTES], TIMEOUT);
      cluster.await("it is committed", TIMEOUT, operation::isCommitted);
      written++;
      cluster.elapse(20);
      assertThat(cluster.member(healing).state().log().retainedBytes())
          .isLessThan(5 * RETAINED_LOG_BYTES);
    }
  }

  @Test
  void the_group_commits_and_the_heap_stays_bounded_while_the_member_fetches_the_state() {
    write(200);
    assertThat(cluster.member(healing).stoppedAt()).isPositive();
    cluster.member(leader).disk().trouble().hidesParts = false;
    write(500);
    cluster.elapse(500);
    assertThat(machines.values()).filteredOn(one -> one.count == written).hasSize(2);
    assertThat(cluster.member(healing).state().log().unloadedBytes()).isZero();
  }

  @Test
  void a_restart_does_not_load_the_backlog_of_unapplied_commands_into_memory() {
    write(200);
    restart();
    assertThat(cluster.member(healing).state().log().retainedBytes())
        .isLessThan(5 * RETAINED_LOG_BYTES);
  }
}
