package io.pekkoraft.simulated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ResultChangedException;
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
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  private final Map<String, Commit> databases = new HashMap<>();
  private final Set<String> failsOneCommit = new HashSet<>();
  private boolean hasDatabases;
  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
                  system -> {
                    String id = system.settings().config().getString("pekko-raft.node.id");
                    PekkoRaft.get(system)
                        .start(
                            ThreeMembers.GROUP,
                            hasDatabases ? new StoredCounter(id) : new Counter(id));
                  })
              .config("pekko-raft.retained-log-bytes = 1 MiB")
              .toleratingLossyStates());

  @BeforeEach
  void expectDifferentResults() {
    group.cluster.expectError(IllegalStateException.class);
  }

  /** Commands other than {@link #COUNT} have an empty result, whatever the state is. */
  private class Counter implements StateMachine {
    final String id;
    private final int step;
    int count;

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

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Commit(int count, byte[] place) {}

  /** Has its database outside the data directory. */
  private final class StoredCounter extends Counter implements DurableState {
    StoredCounter(String id) {
      super(id);
    }

    @Override
    public void commit(byte[] place) {
      databases.put(id, new Commit(count, place));
    }

    @Override
    public PreparedCommit prepareCommit(byte[] place) {
      Commit commit = new Commit(count, place);
      return () -> {
        if (failsOneCommit.remove(id)) {
          throw new IOException("No space left on device");
        }
        databases.put(id, commit);
      };
    }

    @Override
    public byte @Nullable [] rollback() {
      Commit last = databases.get(id);
      count = last == null ? 0 : last.count();
      return last == null ? null : last.place();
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
    rollOut("c");
    write(COUNT);
    settle();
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
    group.cluster.expectError(IOException.class);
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

  @Test
  void a_rollout_that_goes_on_stops_at_the_next_member_and_the_first_stays_out() {
    contradictC();
    group.cluster.expectError(ResultChangedException.class);
    rollOut("b");
    assertThat(counts()).containsExactly("1", OUT, OUT);

    edited.clear();
    restart("c");
    restart("b");

    assertThat(counts()).containsExactly("1", "1", "1");
    assertThat(group.cluster.names())
        .allSatisfy(id -> assertThat(group.status(id).reason()).isEmpty());
  }

  private void useDatabases() {
    hasDatabases = true;
    restart("a", "b", "c");
    lead("a");
  }

  /** The member rejoins as a new one, and keeps its database. */
  private void loseLog(String id, String how) {
    long before = group.cluster.on(id, any -> group.member(id).identity().incarnation());
    if (how.equals("empty directory")) {
      replaceDisk(id);
    } else {
      group.cluster.crash(id);
      group.cluster.machine(id).disk().damageOldestSegment();
      group.cluster.start(id);
      group.cluster.elapse(Duration.ofSeconds(20));
    }
    long after = group.cluster.on(id, any -> group.member(id).identity().incarnation());
    assertThat(after).isNotEqualTo(before);
    assertThat(group.status("a").configuration().isVoter(NodeId.of(id))).isTrue();
  }

  /** The database of c gets the wrong count before any other member can contradict it. */
  private void commitWrongCountUnnoticed() {
    group.cluster.configure("c", "pekko-raft.without-features = [running-results]");
    rollOut("c");
    write(COUNT);
    settle();
    snapshot("c");
    assertThat(countAt("c")).isEqualTo("10");
  }

  @ParameterizedTest
  @CsvSource({
    "empty directory, after the verdict, false",
    "empty directory, before the verdict, true",
    "damaged log, after the verdict, true",
    "damaged log, before a failed commit, false"
  })
  void a_wrong_database_keeps_a_new_member_out_until_it_is_moved_aside(
      String loss, String committed, boolean restarts) {
    useDatabases();
    Runnable step = restarts ? () -> restart("c") : this::settle;
    if (committed.equals("after the verdict")) {
      contradictC();
      step.run();
      snapshot("c");
    } else {
      commitWrongCountUnnoticed();
      if (committed.equals("before a failed commit")) {
        failsOneCommit.add("c");
      }
      group.cluster.configure("c", "");
      restart("c");
      group.cluster.elapse(Duration.ofSeconds(20));
      assertThat(failsOneCommit).isEmpty();
    }
    assertThat(counts()).containsExactly("1", "1", OUT);
    edited.clear();
    step.run();

    for (int losses = 0; losses < 2; losses++) {
      loseLog("c", loss);
      assertThat(counts()).containsExactly("1", "1", OUT);
      step.run();
      snapshot("c");
      assertThat(counts()).containsExactly("1", "1", OUT);
      assertThat(databases.get("c")).extracting(Commit::count).isEqualTo(10);
    }

    group.cluster.crash("c");
    databases.remove("c");
    group.cluster.start("c");
    settle();
    assertThat(counts()).containsExactly("1", "1", "1");
    step.run();
    assertThat(counts()).containsExactly("1", "1", "1");
  }

  /** A database that is as new as the snapshot keeps its state, and an older one is replaced. */
  @ParameterizedTest
  @CsvSource({"0, out", "50, 1"})
  void a_new_member_with_a_wrong_database_returns_only_if_a_snapshot_replaces_it(
      int laterWrites, String count) {
    useDatabases();
    contradictC();
    writeOthers(300, 10_000);
    settle();
    snapshot("c");
    writeOthers(laterWrites, 1);
    for (String id : List.of("a", "b")) {
      snapshot(id);
      group.ask(id, member -> member.staleBackup(ThreeMembers.TIMEOUT)); // writes a snapshot file
    }
    edited.clear();

    loseLog("c", "empty directory");
    assertThat(counts()).containsExactly("1", "1", count);
    restart("c");
    assertThat(counts()).containsExactly("1", "1", count);
  }

  @Test
  void a_rollback_repairs_a_database_that_has_not_committed_the_wrong_result() {
    useDatabases();
    snapshot("c");
    contradictC();
    edited.clear();
    restart("c");
    assertThat(counts()).containsExactly("1", "1", "1");

    snapshot("c");
    loseLog("c", "damaged log");
    assertThat(counts()).containsExactly("1", "1", "1");
  }

  @Test
  void results_that_an_edited_majority_has_confirmed_stay_and_its_build_heals_the_rest() {
    useDatabases();
    edited.addAll(List.of("a", "b"));
    restart("a", "b");
    lead("a");
    write(COUNT);
    settle();
    assertThat(counts()).containsExactly("10", "10", OUT);

    group.cluster.expectError(ResultChangedException.class);
    edited.remove("b");
    restart("b");
    assertThat(counts()).containsExactly("10", OUT, OUT);

    rollOut("b");
    rollOut("c");
    assertThat(counts()).containsExactly("10", "10", "10");
  }
}
