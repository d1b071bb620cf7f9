package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.DurableState;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.api.TransferOutcome;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.testing.Waiting;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a member through its API, in a real actor system. */
@Tag("slow")
class RaftNodeTest extends LoneMember {
  /** Answers queries with the sum, and throws on an empty query. */
  private static final class QueryableSum extends Sum {
    @Override
    public byte[] query(byte[] query) {
      if (query.length == 0) {
        throw new IllegalStateException("simulated");
      }
      return apply(0, new byte[0]);
    }
  }

  private static ReadOutcome read(RaftGroup group, byte[] query, ReadConsistency consistency) {
    return group.read(query, consistency, TIMEOUT).toCompletableFuture().join();
  }

  private abstract static class Broken implements StateMachine {
    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private static void awaitUninterruptibly(CountDownLatch latch) {
    boolean interrupted = false;
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException again) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void commands_are_applied_in_order_and_answered_with_their_own_result() {
    RaftGroup group = led(node(new Sum()));
    for (long i = 1; i <= 10; i++) {
      Outcome outcome = propose(group, new byte[3]);
      assertThat(outcome).isInstanceOf(Outcome.Committed.class);
      assertThat(ByteBuffer.wrap(((Outcome.Committed) outcome).result()).getLong())
          .isEqualTo(3 * i);
    }
  }

  @Test
  void writing_a_captured_state_does_not_occupy_a_state_machine_thread() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch applied = new CountDownLatch(1);
    Sum slowToWrite =
        new Sum() {
          @Override
          public CapturedState capture() {
            return out -> {
              begun.countDown();
              awaitUninterruptibly(applied);
            };
          }
        };
    String threads = "pekko-raft.state-machine-dispatcher.thread-pool-executor.fixed-pool-size";
    RaftGroup group = led(node(start(Map.of(threads, 1)), slowToWrite, "snapshots"));
    var snapshot = group.snapshot(TIMEOUT).toCompletableFuture();
    try {
      begun.await();
      assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.Committed.class);
    } finally {
      applied.countDown();
    }
    assertThat(snapshot.join()).isPositive();
  }

  @Test
  void reads_see_confirmed_writes_and_append_no_entry() {
    RaftGroup group = led(node(new QueryableSum()));
    for (int i = 1; i <= 10; i++) {
      Outcome outcome = propose(group, new byte[3]);
      long index = ((Outcome.Committed) outcome).index();
      for (ReadConsistency consistency :
          List.of(
              ReadConsistency.linearizable(),
              ReadConsistency.lease(),
              ReadConsistency.atMost(Duration.ZERO),
              ReadConsistency.notBefore(index),
              ReadConsistency.local())) {
        ReadOutcome.Answered read = (ReadOutcome.Answered) read(group, new byte[1], consistency);
        assertThat(ByteBuffer.wrap(read.answer()).getLong()).isEqualTo(3L * i);
        assertThat(read.index()).isEqualTo(index);
      }
    }
    assertThat(group.status().toCompletableFuture().join().lastIndex()).isEqualTo(11);
  }

  @Test
  void a_query_that_throws_fails_only_that_read() {
    RaftGroup group = led(node(new QueryableSum()));
    assertThat(read(group, new byte[0], ReadConsistency.linearizable()))
        .isEqualTo(
            new ReadOutcome.Refused(
                new Outcome.Rejected(
                    "the state machine threw at this read: java.lang.IllegalStateException:"
                        + " simulated")));
    assertThat(read(group, new byte[1], ReadConsistency.linearizable()))
        .isInstanceOf(ReadOutcome.Answered.class);
    assertThat(propose(group, new byte[3])).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_state_machine_without_queries_rejects_reads_with_advice_and_keeps_running() {
    RaftGroup group = led(node(new Sum()));
    assertThat(read(group, new byte[1], ReadConsistency.linearizable()).toString())
        .contains("Rejected", "LoneMember$Sum answers no reads: implement StateMachine.query");
    assertThat(propose(group, new byte[3])).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_read_times_out_at_its_deadline() {
    RaftGroup group = led(node(new QueryableSum()));
    Duration soon = Duration.ofMillis(50);
    assertThat(
            group
                .read(new byte[1], ReadConsistency.notBefore(1_000), soon)
                .toCompletableFuture()
                .join())
        .isEqualTo(new ReadOutcome.Refused(new Outcome.TimedOut(soon)));
  }

  @Test
  void before_there_is_a_leader_a_request_is_refused_with_the_reason() {
    ActorSystem<Void> system = start(Map.of("pekko-raft.election-timeout", "1 h"));
    RaftGroup group = node(system, new Sum(), "snapshots");
    Outcome outcome = propose(group, new byte[3]);
    assertThat(outcome).isInstanceOf(Outcome.NoLeader.class);
    assertThat(((Outcome.NoLeader) outcome).reason()).isNotEmpty();
  }

  @Test
  void a_command_that_is_too_large_is_refused_with_the_limit() {
    assertThat(propose(led(node(new Sum())), new byte[101])).isEqualTo(new Outcome.TooLarge(100));
  }

  @Test
  void a_full_log_is_compacted_after_a_snapshot() {
    RaftGroup group = led(node(new Sum()));
    RaftStatus status;
    do {
      propose(group, new byte[100]);
      status = group.status().toCompletableFuture().join();
    } while (status.firstIndex() == 1);
    assertThat(status.snapshotIndex()).isPositive();
    assertThat(status.firstIndex()).isLessThanOrEqualTo(status.snapshotIndex() + 1);
    assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.Committed.class);
  }

  /** Captures its sum for a snapshot, and delays writing it until the test opens the latch. */
  private static final class Capturing extends Sum {
    private final CountDownLatch mayWrite = new CountDownLatch(1);

    @Override
    public CapturedState capture() {
      long then = super.sum;
      return out -> {
        awaitUninterruptibly(mayWrite);
        new DataOutputStream(out).writeLong(then);
      };
    }
  }

  @Test
  void commands_are_applied_while_a_captured_state_is_written() {
    Capturing machine = new Capturing();
    RaftGroup group = led(node(machine));
    byte[] command = new byte[100];
    for (int i = 0; i < 200; i++) { // writes twice as many bytes as the log has room for
      assertThat(propose(group, command)).isInstanceOf(Outcome.Committed.class);
    }
    assertThat(group.status().toCompletableFuture().join().snapshotIndex()).isZero();
    machine.mayWrite.countDown();
    while (group.status().toCompletableFuture().join().snapshotIndex() == 0) {
      assertThat(propose(group, command)).isInstanceOf(Outcome.Committed.class);
    }
  }

  /** Holds the committed state across restarts of the state machine. */
  private static final class Database {
    private long sum;
    private byte @Nullable [] place;
    private volatile Runnable afterCommit = () -> {};
  }

  /** Keeps its sum in a database, and counts the commands that it applies. */
  private static final class StoredSum extends Sum implements DurableState {
    private final Database database;
    private int applied;

    StoredSum(Database database) {
      this.database = database;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      applied++;
      return super.apply(index, command);
    }

    @Override
    public void commit(byte[] place) {
      database.place = place;
      database.sum = super.sum;
      database.afterCommit.run();
    }

    @Override
    public byte @Nullable [] rollback() {
      super.sum = database.sum;
      return database.place;
    }
  }

  @Test
  void a_durable_state_resumes_from_its_last_commit_without_snapshot_files() throws IOException {
    Database database = new Database();
    RaftGroup group = led(node(new StoredSum(database)));
    long sum = 0;
    while (group.status().toCompletableFuture().join().snapshotIndex() == 0) {
      sum = sum(propose(group, new byte[100]));
    }
    assertThat(sum(propose(group, new byte[1]))).isEqualTo(sum + 1);
    stop();

    StoredSum again = new StoredSum(database);
    assertThat(sum(propose(led(node(again)), new byte[1]))).isEqualTo(sum + 2);
    assertThat(again.applied).isLessThan((int) (sum / 100));
    try (Stream<Path> files = Files.list(temp.resolve("snapshots"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .noneMatch(name -> name.startsWith("snapshot-"));
    }
  }

  @Test
  void no_command_is_applied_twice_if_a_commit_throws_after_storing_its_data() {
    Database database = new Database();
    CountDownLatch stored = new CountDownLatch(1);
    database.afterCommit =
        () -> {
          stored.countDown();
          throw new IllegalStateException("the connection broke before the answer");
        };
    RaftGroup group = led(node(new StoredSum(database)));
    long sum = sum(propose(group, new byte[100]));
    var unused = group.snapshot(Duration.ofSeconds(20));
    awaitUninterruptibly(stored);
    stop();

    StoredSum again = new StoredSum(database);
    assertThat(sum(propose(led(node(again)), new byte[1]))).isEqualTo(sum + 1);
    assertThat(again.applied).isOne();
  }

  @Test
  void a_database_of_another_group_is_refused_and_stays_as_it_is() {
    Database database = new Database();
    RaftGroup group = led(node(start(), new StoredSum(database), "snapshots"));
    while (database.place == null) {
      assertThat(propose(group, new byte[100])).isInstanceOf(Outcome.Committed.class);
    }
    stop();
    byte[] place = Objects.requireNonNull(database.place).clone();
    int name = new String(place, StandardCharsets.ISO_8859_1).indexOf("group");
    place[name] = 'G';
    database.place = place;
    long sum = database.sum;

    RaftGroup other = led(node(new StoredSum(database)));
    assertThat(propose(other, new byte[1])).isNotInstanceOf(Outcome.Committed.class);
    StoppedApplying stopped = other.status().toCompletableFuture().join().stopped();
    assertThat(Objects.requireNonNull(stopped).toString())
        .contains("belongs to the group cluster/Group#1, not to cluster/group#1");
    assertThat(database.place).isSameAs(place);
    assertThat(database.sum).isEqualTo(sum);
  }

  /** If a snapshot's index were off by one, an entry would be applied twice or not at all. */
  @Test
  void each_command_takes_effect_once_after_a_restart_from_a_snapshot() {
    RaftGroup group = led(node(new Sum()));
    RaftStatus status;
    int commands = 0;
    do {
      propose(group, new byte[100]);
      commands++;
      status = group.status().toCompletableFuture().join();
    } while (status.firstIndex() == 1);
    long expected = 100L * commands + 1;
    stop();
    RaftGroup again = led(node(new Sum()));
    assertThat(propose(again, new byte[1]))
        .isInstanceOfSatisfying(
            Outcome.Committed.class,
            committed ->
                assertThat(ByteBuffer.wrap(committed.result()).getLong()).isEqualTo(expected));
  }

  /**
   * A <em>quick</em> state machine: it declares that it applies commands quickly, so the member may
   * run it on the member's own thread. It records which thread applied the last command.
   */
  private static class QuickSum extends Sum {
    volatile boolean onThreadOfItsOwn;

    @Override
    public boolean appliesQuickly() {
      return true;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      onThreadOfItsOwn = Thread.currentThread().getName().contains("state-machine");
      return super.apply(index, command);
    }

    /** Proposes empty commands until one is applied on the member's thread. */
    void awaitMembersThread(RaftGroup group) {
      do {
        assertThat(propose(group, new byte[0])).isInstanceOf(Outcome.Committed.class);
      } while (onThreadOfItsOwn);
    }
  }

  private static long sum(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return ByteBuffer.wrap(((Outcome.Committed) outcome).result()).getLong();
  }

  @Test
  void a_quick_state_machine_changes_threads_with_the_load_and_still_applies_commands_in_order() {
    QuickSum quick = new QuickSum();
    RaftGroup group = led(node(quick));
    long sum = 0;
    for (int round = 0; round < 3; round++) {
      quick.awaitMembersThread(group);
      do { // a batch this large goes to the state machine's actor
        List<CompletableFuture<Outcome>> answers = new ArrayList<>();
        for (int i = 0; i < 90; i++) {
          answers.add(group.propose(new byte[1], TIMEOUT).toCompletableFuture());
        }
        for (CompletableFuture<Outcome> answer : answers) {
          assertThat(sum(answer.join())).isEqualTo(++sum);
        }
      } while (!quick.onThreadOfItsOwn);
    }
  }

  @Test
  void a_reply_callback_can_propose_the_next_command_to_a_quick_state_machine() {
    QuickSum quick = new QuickSum();
    RaftGroup group = led(node(quick));
    quick.awaitMembersThread(group);
    CompletionStage<Outcome> last = group.propose(new byte[1], TIMEOUT);
    for (int i = 0; i < 100; i++) {
      last = last.thenCompose(before -> group.propose(new byte[1], TIMEOUT));
    }
    assertThat(sum(last.toCompletableFuture().join())).isEqualTo(101);
  }

  @Test
  void commands_wait_while_a_quick_state_machine_writes_a_snapshot() {
    CountDownLatch writes = new CountDownLatch(2); // the initial state is written too
    CountDownLatch go = new CountDownLatch(1);
    QuickSum quick =
        new QuickSum() {
          @Override
          public void writeSnapshot(OutputStream out) throws IOException {
            super.writeSnapshot(out);
            writes.countDown();
            if (writes.getCount() == 0) {
              awaitUninterruptibly(go);
            }
          }
        };
    try {
      RaftGroup group = led(node(quick));
      quick.awaitMembersThread(group);
      long sum = 0;
      while (writes.getCount() > 0) {
        sum += 100;
        CompletableFuture<Outcome> answer =
            group.propose(new byte[100], TIMEOUT).toCompletableFuture();
        Waiting.await("an answer or a snapshot")
            .pollInterval(Duration.ofMillis(1))
            .until(() -> answer.isDone() || writes.getCount() == 0);
      }
      CompletableFuture<Outcome> waits = group.propose(new byte[1], TIMEOUT).toCompletableFuture();
      Waiting.await("every entry is committed")
          .until(
              () -> group.status().toCompletableFuture().join(),
              status -> status.commitIndex() >= status.lastIndex());
      assertThat(waits).isNotDone();
      go.countDown();
      assertThat(sum(waits.join())).isEqualTo(sum + 1);
      assertThat(quick.onThreadOfItsOwn).isTrue();
      quick.awaitMembersThread(group);
      assertThat(sum(propose(group, new byte[1]))).isEqualTo(sum + 2);
    } finally {
      go.countDown();
    }
  }

  @Test
  void a_slow_state_machine_that_claims_to_be_quick_moves_to_its_own_thread() {
    QuickSum slow =
        new QuickSum() {
          @Override
          public byte[] apply(long index, byte[] command) {
            applyingNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(command.length));
            return super.apply(index, command);
          }
        };
    RaftGroup group = led(node(slow));
    slow.awaitMembersThread(group);
    propose(group, new byte[60]);
    for (int i = 0; i < 5; i++) {
      propose(group, new byte[0]);
      assertThat(slow.onThreadOfItsOwn).isTrue();
    }
  }

  /** Throws on a command of 13 bytes, after it has already changed the sum. */
  private static final class ThrowingSum extends QuickSum {
    private final boolean quick;

    ThrowingSum(boolean quick) {
      this.quick = quick;
    }

    @Override
    public boolean appliesQuickly() {
      return quick;
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      byte[] result = super.apply(index, command);
      if (command.length == 13) {
        throw new IllegalStateException("broken");
      }
      return result;
    }
  }

  private static StoppedApplying awaitStopped(RaftGroup group) {
    RaftStatus status =
        Waiting.await("applying has stopped")
            .until(() -> group.status().toCompletableFuture().join(), now -> now.stopped() != null);
    StoppedApplying stopped = Objects.requireNonNull(status.stopped());
    assertThat(status.role()).isEqualTo(RaftStatus.Role.LEADER);
    assertThat(status.reason()).contains("applying has stopped at entry", stopped.hash());
    return stopped;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_state_machine_that_throws_stops_applying_until_the_command_is_skipped(boolean quick) {
    ThrowingSum stateMachine = new ThrowingSum(quick);
    RaftGroup group = led(node(stateMachine));
    if (quick) {
      stateMachine.awaitMembersThread(group);
    }
    assertThat(propose(group, new byte[2])).isInstanceOf(Outcome.Committed.class);
    assertThat(propose(group, new byte[13])).isInstanceOf(Outcome.Indeterminate.class);
    StoppedApplying stopped = awaitStopped(group);
    assertThat(stopped.cause()).contains("broken");
    assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.MemberFailed.class);

    assertThat(skip(group, stopped.index(), stopped.chainHash() + 1))
        .isInstanceOf(Outcome.Rejected.class)
        .asString()
        .contains("another chain hash");
    assertThat(skip(group, stopped.index(), stopped.chainHash()))
        .isInstanceOf(Outcome.Committed.class);
    assertThat(propose(group, new byte[3]))
        .isInstanceOfSatisfying(
            Outcome.Committed.class,
            committed -> assertThat(ByteBuffer.wrap(committed.result()).getLong()).isEqualTo(5));
  }

  private static Outcome skip(RaftGroup group, long index, long hash) {
    return group.skip(index, hash, Duration.ofMinutes(1)).toCompletableFuture().join();
  }

  @ParameterizedTest
  @ValueSource(classes = {AssertionError.class, StackOverflowError.class})
  void an_error_in_the_state_machine_is_handled_like_an_exception(Class<? extends Error> error) {
    RaftGroup group =
        led(
            node(
                new Broken() {
                  @Override
                  public byte[] apply(long index, byte[] command) {
                    throw error == AssertionError.class
                        ? new AssertionError("broken")
                        : new StackOverflowError("broken");
                  }
                }));
    assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.Indeterminate.class);
    assertThat(awaitStopped(group).cause()).contains("broken");
  }

  @Test
  void requests_time_out_even_if_the_state_machine_and_the_application_block() {
    CountDownLatch go = new CountDownLatch(1);
    try {
      RaftGroup group =
          led(
              node(
                  new Broken() {
                    @Override
                    public byte[] apply(long index, byte[] command) {
                      awaitUninterruptibly(go);
                      return command;
                    }
                  }));
      ActorSystem<Void> system = Objects.requireNonNull(started);
      for (int thread = 0; thread < 1024; thread++) { // enough to block every thread of the pool
        system.executionContext().execute(() -> awaitUninterruptibly(go));
      }
      Outcome outcome =
          group
              .propose(new byte[1], Duration.ofMillis(100))
              .toCompletableFuture()
              .completeOnTimeout(new Outcome.Rejected("too late"), 60, TimeUnit.SECONDS)
              .join();
      // The outcome depends on whether the member took the command before the deadline.
      assertThat(outcome).isInstanceOfAny(Outcome.Indeterminate.class, Outcome.TimedOut.class);
      assertThat(group.status().toCompletableFuture().join().role())
          .isEqualTo(RaftStatus.Role.LEADER);
    } finally {
      go.countDown();
    }
  }

  @Test
  void stopping_a_member_answers_pending_requests_and_ends_its_leadership() {
    RaftGroup group = led(node(new Sum()));
    Waiting.await("the leadership is published").until(() -> group.leadership() != null);
    Leadership leadership = Objects.requireNonNull(group.leadership());
    CompletableFuture<Outcome> waiting = group.propose(new byte[1], TIMEOUT).toCompletableFuture();
    CompletionStage<Done> stopped = group.stop(TIMEOUT);
    assertThat(group.stop(TIMEOUT)).isSameAs(stopped);
    stopped.toCompletableFuture().join();
    assertThat(waiting).isCompletedWithValueMatching(Outcome.Committed.class::isInstance);
    assertThat(group.leadership()).isNull();
    assertThat(leadership.isOver()).isTrue();
    assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.NoLeader.class);
    assertThat(group.transferLeadership(null, Duration.ofMillis(50)).toCompletableFuture().join())
        .isInstanceOfSatisfying(
            TransferOutcome.Aborted.class, aborted -> assertThat(aborted.isDone()).isFalse());
  }

  @Test
  void a_member_that_has_stopped_can_be_started_again_at_once_in_the_same_system() {
    ActorSystem<Void> system = start();
    for (int round = 0; round < 4; round++) {
      RaftGroup group = node(system, new Sum(), "snapshots");
      RaftGroup again =
          group
              .stop(TIMEOUT)
              .thenApply(stopped -> node(system, new Sum(), "snapshots"))
              .toCompletableFuture()
              .join();
      again.stop(TIMEOUT).toCompletableFuture().join();
    }
    assertThat(propose(led(node(system, new Sum(), "snapshots")), new byte[1]))
        .isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_duplicate_start_releases_its_resources_and_does_not_affect_the_running_member() {
    ActorSystem<Void> system = start();
    RaftGroup running = led(node(system, new Sum(), "snapshots"));
    for (int attempt = 0; attempt < 2; attempt++) { // attempt 0 must unlock the directory
      assertThatThrownBy(() -> node(system, new Sum(), "other"))
          .isInstanceOf(InvalidActorNameException.class);
    }
    assertThat(propose(running, new byte[1])).isInstanceOf(Outcome.Committed.class);
    running.stop(TIMEOUT).toCompletableFuture().join();
    assertThat(propose(led(node(system, new Sum(), "other")), new byte[1]))
        .isInstanceOf(Outcome.Committed.class);
  }

  /** Provides a directory that can be locked but not listed. */
  public static final class Unreadable implements StorageProvider {
    @Override
    public Storage open(Path directory) throws IOException {
      Storage real = DirectoryStorage.open(directory);
      return (Storage)
          Proxy.newProxyInstance(
              Storage.class.getClassLoader(),
              new Class<?>[] {Storage.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("list")) {
                  throw new IOException("cannot be read");
                }
                return method.invoke(real, arguments);
              });
    }
  }

  @Test
  void a_start_that_cannot_read_its_directory_releases_it() throws IOException {
    ActorSystem<Void> system =
        start(Map.of("pekko-raft.snapshot-storage-provider", Unreadable.class.getName()));
    assertThatThrownBy(() -> node(system, new Sum(), "snapshots"))
        .isInstanceOf(UncheckedIOException.class)
        .hasMessage("cannot be read");
    DirectoryStorage.open(temp.resolve("snapshots")).close();
  }

  @Test
  void a_start_in_a_terminated_system_releases_the_directory() {
    ActorSystem<Void> ended = start();
    stop();
    assertThatThrownBy(() -> node(ended, new Sum(), "snapshots"))
        .isInstanceOf(IllegalStateException.class);
    assertThat(propose(led(node(new Sum())), new byte[1])).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void a_sole_voter_refuses_a_transfer_and_keeps_its_leadership() {
    RaftGroup group = led(node(new Sum()));
    assertThat(group.transferLeadership(null, TIMEOUT).toCompletableFuture().join())
        .isInstanceOf(TransferOutcome.Refused.class);
    propose(group, new byte[1]);
    Waiting.letPass(Duration.ofMillis(200)); // four times the election timeout
    Waiting.await("the leadership holds").until(() -> holds(group));
  }

  private static boolean holds(RaftGroup group) {
    Leadership leadership = group.leadership();
    return leadership != null && leadership.holds(System.nanoTime());
  }

  @Test
  void requests_are_answered_after_the_actor_system_has_terminated() {
    RaftGroup group = led(node(new Sum()));
    stop();
    assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.NoLeader.class);
    assertThat(group.status().toCompletableFuture().join().role())
        .isEqualTo(RaftStatus.Role.FAILED);
  }
}
