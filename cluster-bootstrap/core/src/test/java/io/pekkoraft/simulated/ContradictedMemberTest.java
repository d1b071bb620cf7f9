package io.pekkoraft.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member whose result a majority has contradicted stays out until its state is right. The members
 * count commands, and the edited code counts the same command as ten.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class ContradictedMemberTest {
  private static final byte[] COUNT = {1};
  private static final String OUT = "out";

  private final Set<String> edited = new HashSet<>();
  private final Map<String, RuntimeException> throwsOnce = new HashMap<>();
  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
                  system -> {
                    String id = system.settings().config().getString("pekko-raft.node.id");
                    PekkoRaft.get(system).start(ThreeMembers.GROUP, new Counter(id));
                  })
              .config("pekko-raft.retained-log-bytes = 1 MiB")
              .toleratingLossyStates());

  /** Commands other than {@link #COUNT} have an empty result, whatever the state is. */
  private final class Counter implements StateMachine {
    private final String id;
    private final int step;
    private int count;

    Counter(String id) {
      this.id = id;
      this.step = edited.contains(id) ? 10 : 1;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      RuntimeException failure = throwsOnce.remove(id);
      if (failure != null) {
        throw failure;
      }
      if (command[0] != COUNT[0]) {
        return new byte[0];
      }
      count += step;
      return query(command);
    }

    @Override
    public byte[] query(byte[] query) {
      return String.valueOf(count).getBytes(UTF_8);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeInt(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readInt();
    }
  }

  @AfterEach
  void close() {
    group.close();
  }

  private void write(byte[] command) {
    assertThat(group.ask("b", member -> member.propose(command, ThreeMembers.TIMEOUT)).isAnswered())
        .isTrue();
  }

  private void writeOthers(int commands, int bytes) {
    for (int done = 0; done < commands; done += 50) {
      group.ask(
          "b",
          member ->
              CompletableFuture.allOf(
                  IntStream.range(0, 50)
                      .mapToObj(any -> member.propose(new byte[bytes], ThreeMembers.TIMEOUT))
                      .toArray(CompletableFuture<?>[]::new)));
    }
  }

  private void settle() {
    group.cluster.elapse(Duration.ofSeconds(4));
  }

  private void restart(String... ids) {
    List.of(ids).forEach(group.cluster::crash);
    List.of(ids).forEach(group.cluster::start);
    settle();
  }

  private void lead(String id) {
    String leader = Objects.requireNonNull(group.status(id).leader()).value();
    group.ask(leader, member -> member.transferLeadership(NodeId.of(id), ThreeMembers.TIMEOUT));
    settle();
  }

  private void snapshot(String... ids) {
    for (String id : ids) {
      group.ask(id, member -> member.snapshot(ThreeMembers.TIMEOUT));
    }
    group.cluster.elapse(Duration.ofSeconds(1)); // until the logs refer to the snapshots
  }

  /** Returns the count that each member answers, and checks that exactly those are ready. */
  private List<String> counts() {
    return group.cluster.names().stream().map(this::countAt).toList();
  }

  private String countAt(String id) {
    ReadOutcome read =
        group.ask(id, member -> member.read(COUNT, ReadConsistency.local(), ThreeMembers.TIMEOUT));
    assertThat(RaftHealth.of(group.status(id)).ready())
        .as("%s is ready: %s", id, group.status(id))
        .isEqualTo(read instanceof ReadOutcome.Answered);
    return read instanceof ReadOutcome.Answered done ? new String(done.answer(), UTF_8) : OUT;
  }

  private void rollOut(String id) {
    edited.add(id);
    restart(id);
  }

  private void contradictC() {
    write(COUNT);
    rollOut("c");
    assertThat(counts()).containsExactly("1", "1", OUT);
  }

  private void replaceDisk(String id) {
    group.cluster.crash(id);
    group.cluster.machine(id).disk().wipe();
    group.cluster.configure(id, "pekko-raft.node.join = true");
    group.cluster.start(id);
    group.cluster.elapse(Duration.ofSeconds(20));
  }

  @ParameterizedTest
  @ValueSource(strings = {"restart", "restart of all", "passing error", "exception", "disk of a"})
  void a_member_with_the_difference_in_its_snapshot_stays_out(String event) {
    contradictC();
    lead("b");
    writeOthers(150, 10_000);
    snapshot("a", "b", "c");

    switch (event) {
      case "restart" -> restart("c");
      case "restart of all" -> restart("a", "b", "c");
      case "passing error" ->
          throwsOnce.put("c", new UncheckedIOException(new IOException("No space left on device")));
      case "exception" -> throwsOnce.put("c", new IllegalStateException("an unknown command"));
      default -> replaceDisk("a");
    }
    write(new byte[1]);
    settle();

    assertThat(counts()).containsExactly("1", "1", OUT);
    assertThat(group.status("c").reason()).contains("Keep its data").doesNotContain("empty");
  }

  @Test
  void it_gives_no_backup_and_returns_with_an_empty_directory() {
    contradictC();
    snapshot("c");
    restart("c");

    String refusal =
        group.ask(
            "c",
            member ->
                member.staleBackup(ThreeMembers.TIMEOUT).handle((any, why) -> String.valueOf(why)));
    assertThat(refusal).contains("on which a majority agrees");

    edited.clear();
    restart("c");
    assertThat(counts()).as("the snapshot has the wrong count").containsExactly("1", "1", OUT);
    replaceDisk("c");
    assertThat(counts()).containsExactly("1", "1", "1");
  }

  @Test
  void as_the_leader_it_gives_no_snapshot_even_if_no_other_member_can() {
    contradictC();
    lead("b");
    group.cluster.crash("a");
    writeOthers(300, 10_000);
    snapshot("c");
    group.cluster.crash("b");
    group.cluster.start("a");
    restart("c");
    group.cluster.elapse(Duration.ofSeconds(20));
    assertThat(group.status("a").leader()).isEqualTo(NodeId.of("c"));
    assertThat(group.status("a").appliedIndex()).isLessThan(100);

    group.cluster.start("b");
    group.cluster.elapse(Duration.ofSeconds(20));
    assertThat(counts()).containsExactly("1", "1", OUT);
  }

  @Test
  void it_returns_after_a_rollback_although_the_others_have_compacted_their_logs_meanwhile() {
    contradictC();
    writeOthers(600, 10_000);
    assertThat(group.status("a").firstIndex()).isGreaterThan(100);
    restart("c");
    assertThat(counts()).containsExactly("1", "1", OUT);

    edited.clear();
    restart("c");
    assertThat(counts()).containsExactly("1", "1", "1");

    snapshot("c");
    restart("c");
    assertThat(counts()).containsExactly("1", "1", "1");
  }

  /** The member with the right code has a snapshot, so it cannot compute the result again. */
  @ParameterizedTest
  @ValueSource(strings = {"c b a", "a b c", "b,c", "a,b,c"})
  void the_right_member_returns_when_a_rollout_that_has_outvoted_it_is_rolled_back(String order) {
    contradictC();
    lead("a");
    rollOut("b");
    assertThat(counts()).containsExactly(OUT, "10", "10");
    writeOthers(order.equals("a,b,c") ? 4200 : 0, 1);
    snapshot("a");

    edited.clear();
    for (String together : order.split(" ", -1)) {
      restart(together.split(",", -1));
    }

    assertThat(counts()).containsExactly("1", "1", "1");
  }
}
