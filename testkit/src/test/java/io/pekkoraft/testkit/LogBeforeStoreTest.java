package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.SnapshotSettings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member must flush its log before it commits its store. The reason is that the group may later
 * be recovered from this member alone. The log must then have every entry that the store has
 * applied. The member briefly pauses applying commands while it waits for that flush.
 */
@Tag("slow")
class LogBeforeStoreTest {
  private static final int SNAPSHOT_EVERY = 50;
  private static final NodeSettings SETTINGS =
      Cluster.SETTINGS.with(new SnapshotSettings((long) SNAPSHOT_EVERY, null, 1, 1L << 30));

  private record Commit(String member, long index, long indexOnDisk) {}

  private final List<Commit> commits = new ArrayList<>();
  private final Cluster cluster = RaftTestKit.onDisk(Store::new).settings(SETTINGS).start();
  private final String leader = cluster.awaitLeader();

  private final class Store implements StateMachine, DurableState {
    private final String member;
    private long last;

    Store(String member) {
      this.member = member;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      last = index;
      return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(last);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      last = new DataInputStream(in).readLong();
    }

    @Override
    public void commit(byte[] place) {
      commits.add(new Commit(member, last, cluster.member(member).disk().lastIndex()));
    }

    @Override
    public byte @Nullable [] rollback() {
      return null; // no member restarts here
    }
  }

  @Test
  void a_leader_whose_disk_hangs_applies_commands_and_commits_its_store_later() {
    cluster.awaitConverged();
    cluster.holdWrites(leader);
    write(2 * SNAPSHOT_EVERY);
    cluster.elapse(Duration.ofNanos(2 * SETTINGS.electionTimeoutNanos()));

    assertThat(cluster.appliedIndex(leader)).isGreaterThan(2 * SNAPSHOT_EVERY);
    assertThat(commitsOf(leader)).isEmpty();

    cluster.releaseWrites(leader);
    cluster.elapse(50);

    assertThat(commitsOf(leader)).hasSize(1).allMatch(one -> one.index() <= one.indexOnDisk());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_member_with_the_slowest_disk_commits_its_store_under_constant_load(boolean leads) {
    String member = leads ? leader : cluster.others(leader).get(0);
    cluster.slowDisk(member, 20);
    write(20 * SNAPSHOT_EVERY);

    assertThat(commitsOf(member))
        .allMatch(one -> one.index() <= one.indexOnDisk())
        .hasSizeGreaterThan(5);
  }

  @Test
  void the_store_is_committed_if_each_write_takes_longer_than_an_election_timeout() {
    cluster
        .member(leader)
        .running()
        .storage()
        .slowDisk(1_000_000, SETTINGS.electionTimeoutNanos() * 3 / 2);
    write(3_500);

    assertThat(cluster.leader()).isEqualTo(leader);
    assertThat(commitsOf(leader)).isNotEmpty().allMatch(one -> one.index() <= one.indexOnDisk());
  }

  @Test
  void a_backup_that_waits_for_a_hanging_disk_is_refused() {
    List<String> answers = backUpWhileTheDiskHangs();
    cluster.await("the member answers", Duration.ofSeconds(15), () -> !answers.isEmpty());

    assertThat(answers).singleElement().asString().contains("the disk has not finished a write");
    assertThat(commitsOf(leader)).isEmpty();
  }

  @Test
  void a_leader_that_hands_over_answers_the_commands_that_waited_for_its_flush() {
    cluster.holdWrites(leader);
    List<Operation> written = write(2 * SNAPSHOT_EVERY);
    String successor = cluster.others(leader).get(0);
    cluster.transfer(leader, successor);
    cluster.elapse(500);

    assertThat(cluster.leader()).isEqualTo(successor);
    assertThat(written).allMatch(Operation::isCommitted);
  }

  @Test
  void a_refused_backup_does_not_make_the_next_backup_pause_commands_for_longer() {
    write(SNAPSHOT_EVERY + 5); // Commit the store once, so that later backups export it.
    cluster.awaitConverged();
    List<String> answers = backUpWhileTheDiskHangs();
    cluster.await("the member answers", Duration.ofSeconds(15), () -> !answers.isEmpty());
    cluster.releaseWrites(leader);
    cluster.elapse(Duration.ofSeconds(30));
    cluster.transfer(cluster.awaitLeader(), leader);
    cluster.elapse(Duration.ofSeconds(1));

    var unused = backUpWhileTheDiskHangs();
    List<Operation> written = write(1);
    cluster.elapse(Duration.ofNanos(2 * SETTINGS.electionTimeoutNanos()));

    assertThat(written).allMatch(Operation::isCommitted);
  }

  private List<String> backUpWhileTheDiskHangs() {
    cluster.holdWrites(leader);
    write(10);
    List<String> answers = new ArrayList<>();
    cluster
        .member(leader)
        .deliver(
            new NodeCommand.TakeSnapshot(
                true,
                null,
                0,
                0,
                false,
                0,
                begun -> {},
                taken -> answers.add("taken"),
                answers::add));
    return answers;
  }

  private List<Operation> write(int commands) {
    List<Operation> written = new ArrayList<>();
    for (int i = 0; i < commands; i++) {
      written.add(cluster.propose(leader, new byte[1], Duration.ofSeconds(5)));
      cluster.elapse(2);
    }
    return written;
  }

  private List<Commit> commitsOf(String member) {
    return commits.stream().filter(one -> one.member().equals(member)).toList();
  }
}
