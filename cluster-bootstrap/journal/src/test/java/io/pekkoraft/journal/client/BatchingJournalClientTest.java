package io.pekkoraft.journal.client;

import static io.pekkoraft.api.ReadConsistency.linearizable;
import static java.lang.Long.MAX_VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.journal.client.JournalProcesses.Caller;
import io.pekkoraft.journal.client.JournalRequestException.Reason;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.SnapshotCriteria;
import io.pekkoraft.journal.protocol.StampSelection;
import io.pekkoraft.journal.protocol.StampedId;
import io.pekkoraft.journal.protocol.Topic;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link BatchingJournalClient}. A burst is a series of requests that the caller makes back
 * to back, and that the client may send as one command. The tests share one group, but each uses
 * its own clients and persistence ids.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BatchingJournalClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int COMMAND_BYTES = 8192;
  private static final JournalClientSettings SETTINGS =
      JournalClientSettings.of(TIMEOUT, COMMAND_BYTES);

  private final JournalProcesses group = new JournalProcesses();
  private final ApplicationCluster cluster = group.cluster;

  @BeforeEach
  void heal() {
    cluster.heal();
    group.leader();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private Caller in(String process) {
    return group.new Caller(process, SETTINGS);
  }

  private static SerializedValue value(int bytes) {
    byte[] content = new byte[bytes];
    new Random(bytes).nextBytes(content);
    return new SerializedValue(1, "", content);
  }

  private static List<EntityEvent> event(long number, int bytes) {
    return List.of(new EntityEvent(number, "w", "", value(bytes), null, List.of(), 0));
  }

  private static CompletionStage<Void> write(JournalClient client, String id, long number) {
    return client.write(id, number - 1, event(number, 100));
  }

  private static List<Long> numbers(Caller caller, String id) {
    return caller.call(c -> c.eventsOf(id, 0, MAX_VALUE, 2000, linearizable())).items().stream()
        .map(stamped -> stamped.event().sequenceNr())
        .toList();
  }

  private static CompletionStage<Void> all(int count, LongFunction<CompletionStage<Void>> request) {
    return CompletableFuture.allOf(
        LongStream.rangeClosed(1, count)
            .mapToObj(n -> request.apply(n).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  @Test
  void pending_writes_are_batched_up_to_the_maximum_command_size() {
    Caller caller = in(group.leader());
    caller.call(c -> all(200, n -> write(c, "batched|" + n, 1)));

    assertThat(caller.traffic.commandSizes).hasSizeLessThan(8).allMatch(n -> n <= COMMAND_BYTES);
    StampSelection batched = StampSelection.slices("batched", 0, 1023);
    assertThat(caller.call(c -> c.events(batched, 0, MAX_VALUE, 999, c.seenSoFar())).items())
        .hasSize(200);
  }

  @Test
  void a_late_copy_of_an_open_takes_nothing_from_the_successor() {
    String leader = group.leader();
    Caller earlier = in("d");
    Caller successor = in(leader);
    earlier.call(c -> c.open("late|1"));
    byte[] copy = earlier.traffic.commands.getLast();
    successor.call(c -> c.open("late|1"));

    group.await(cluster.on(leader, any -> group.member(leader).propose(copy, TIMEOUT)));

    assertThat(earlier.failure(c -> c.deleteSnapshots("late|1", SnapshotCriteria.ALL)).reason())
        .isEqualTo(Reason.FENCED);
    successor.call(c -> write(c, "late|1", 1));
    assertThat(numbers(successor, "late|1")).containsExactly(1L);
  }

  @Test
  void an_open_that_was_overtaken_by_one_of_a_lost_id_still_makes_its_process_the_owner() {
    Caller other = in(group.leader());
    Caller caller = in(group.leader());
    other.call(c -> c.open("overtaken|1"));
    caller.call(c -> c.open("overtaken|first"));
    CompletableFuture<Boolean> arrives = new CompletableFuture<>();
    caller.traffic.nextCommandWaitsFor = arrives;
    var overtaken = caller.start(c -> c.open("overtaken|1"));
    caller.call(c -> c.open("overtaken|2"));
    other.call(c -> c.open("overtaken|2"));

    caller.call(c -> {
      arrives.complete(true);
      return overtaken;
    });

    assertThat(other.failure(c -> write(c, "overtaken|1", 1)).reason()).isEqualTo(Reason.FENCED);
    caller.call(c -> write(c, "overtaken|1", 1));
    assertThat(caller.client.failures(Reason.FENCED)).isZero();
  }

  @Test
  void open_and_write_requests_are_sent_as_one_command_when_their_burst_ends() {
    Caller caller = in(group.leader());
    caller.call(c -> c.open("burst|first"));
    List<Runnable> burst = new ArrayList<>();
    var opened = caller.start(c -> c.open("burst|opened", burst::add));
    var written = caller.start(c -> all(9, n -> c.write("burst|" + n, 0, event(1, 9), burst::add)));
    caller.traffic.commands.clear();

    caller.call(c -> {
      burst.forEach(Runnable::run);
      return CompletableFuture.allOf(opened, written).thenApply(ended -> true);
    });
    assertThat(operationsOfEachCommand(caller)).containsExactly(10);
  }

  @Test
  void a_large_burst_is_sent_in_parts_before_its_end() {
    Caller caller = group.new Caller(group.leader(), JournalClientSettings.of(TIMEOUT, 1 << 20));
    caller.call(c -> c.open("long|first"));
    caller.traffic.commands.clear();

    var written =
        caller.start(c -> all(25, n -> c.write("long|" + n, 0, event(1, 10_000), end -> {})));
    assertThat(operationsOfEachCommand(caller)).containsExactly(10, 10);
    group.await(written);
  }

  @Test
  void a_burst_does_not_overflow_the_write_queue_if_the_group_commits_fast_enough() {
    var settings = new JournalClientSettings(TIMEOUT, 1 << 20, 1 << 20, 2, true);
    Caller caller = group.new Caller(group.leader(), settings);
    for (int n = 0; n < 5; n++) {
      String id = "room|" + n;
      var written = caller.start(c -> c.write(id, 0, event(1, 300_000), end -> {}));
      cluster.elapse(Duration.ofMillis(15));
      assertThat(written).isNotCompletedExceptionally();
    }
  }

  @Test
  void a_write_is_stored_although_its_burst_never_ends() {
    Caller caller = in(group.leader());
    var written = caller.start(c -> c.write("blocked", 0, event(1, 9), end -> {}));
    cluster.elapse(Duration.ofMillis(200));

    assertThat(written).isCompleted();
    assertThat(numbers(caller, "blocked")).containsExactly(1L);
  }

  @Test
  void a_write_is_sent_at_once_if_the_callers_executor_has_stopped() {
    Caller caller = in(group.leader());
    Executor stopped =
        end -> {
          throw new RejectedExecutionException();
        };
    var written = caller.start(c -> c.write("stopped", 0, event(1, 9), stopped));

    assertThat(operationsOfEachCommand(caller)).containsExactly(1);
    group.await(written);
    assertThat(numbers(caller, "stopped")).containsExactly(1L);
  }

  private static List<Integer> operationsOfEachCommand(Caller caller) {
    return caller.traffic.commands.stream()
        .map(command -> JournalBatch.decode(command).operations().size())
        .toList();
  }

  @Test
  void all_kinds_of_changes_are_applied_once_and_in_order_although_outcomes_are_lost() {
    Caller caller = in("d");
    caller.traffic.losesEveryOtherOutcome = true;
    caller.call(c -> all(10, n -> write(c, "lost", n)));
    caller.call(c -> c.deleteTo("lost", 7));
    assertThat(numbers(caller, "lost")).containsExactly(8L, 9L, 10L);
    caller.call(c -> c.deleteTo("lost", MAX_VALUE));
    assertThat(numbers(caller, "lost")).isEmpty();
    assertThat(caller.<Long>call(c -> c.open("lost"))).isEqualTo(10);

    EntitySnapshot large = new EntitySnapshot(10, 3, value(5 * COMMAND_BYTES), value(2));
    Function<JournalClient, CompletionStage<Optional<EntitySnapshot>>> load = c -> load(c, "lost");
    caller.call(c -> c.saveSnapshot("lost", large));
    assertThat(caller.call(load)).contains(large);
    caller.call(c -> c.deleteSnapshots("lost", SnapshotCriteria.ALL));
    assertThat(caller.call(load)).isEmpty();

    caller.call(c -> all(3, n -> c.upsertState("lost", n, value(4), "t")));
    caller.call(c -> c.deleteState("lost", 0));
    EntityState tombstone = caller.call(c -> c.getState("lost")).orElseThrow();
    assertThat(tombstone.revision()).isEqualTo(4);
    assertThat(tombstone.value()).isNull();
    assertThat(caller.traffic.commandSizes).allMatch(n -> n <= COMMAND_BYTES);
  }

  private static CompletionStage<Optional<EntitySnapshot>> load(JournalClient client, String id) {
    return client
        .loadSnapshot(id, SnapshotCriteria.ALL)
        .thenApply(found -> found.map(FoundSnapshot::snapshot));
  }

  /** Writes one event after the other until told to stop, and returns how many it wrote. */
  private static CompletionStage<Long> keepWriting(
      JournalClient client, String id, long number, CompletableFuture<Void> stop) {
    return stop.isDone()
        ? CompletableFuture.completedFuture(number - 1)
        : write(client, id, number).thenCompose(done -> keepWriting(client, id, number + 1, stop));
  }

  @Test
  void writes_from_members_and_remote_clients_succeed_across_elections() {
    for (int round = 0; round < 3; round++) {
      String leader = group.leader();
      boolean crashes = round != 1;
      CompletableFuture<Void> stop = new CompletableFuture<>();
      Map<String, CompletableFuture<Long>> written = new LinkedHashMap<>();
      for (String process : crashes ? cluster.others(leader) : cluster.names()) {
        String id = "elected|" + round + process;
        written.put(
            id, in(process).start(c -> c.open(id).thenCompose(n -> keepWriting(c, id, 1, stop))));
      }
      cluster.elapse(Duration.ofMillis(30 + 7 * round));
      if (crashes) {
        cluster.crash(leader);
      } else {
        cluster.isolate(leader);
      }
      assertThat(written.values()).noneMatch(CompletableFuture::isDone);
      stop.complete(null);
      cluster.elapse(Duration.ofSeconds(3));
      if (crashes) {
        cluster.start(leader);
      }
      cluster.heal();

      Caller reader = in("d");
      written.forEach((id, count) -> {
        List<Long> confirmed = LongStream.rangeClosed(1, group.await(count)).boxed().toList();
        assertThat(numbers(reader, id)).isNotEmpty().isEqualTo(confirmed);
      });
    }
  }

  @Test
  void the_recovery_of_an_entity_fences_its_earlier_writer_unless_fencing_is_off() {
    Caller first = in("a");
    first.call(c -> c.open("moved").thenCompose(n -> write(c, "moved", 1)));
    assertThat(in("b").<Long>call(c -> c.open("moved"))).isEqualTo(1);
    JournalRequestException fenced = first.failure(c -> write(c, "moved", 2));
    assertThat(fenced.reason()).isEqualTo(Reason.FENCED);
    assertThat(fenced.mayBeDone()).isFalse();

    Caller plain =
        group.new Caller("c", new JournalClientSettings(TIMEOUT, COMMAND_BYTES, 1 << 20, 2, false));
    first.call(c -> c.open("moved"));
    assertThat(plain.<Long>call(c -> c.open("moved"))).isEqualTo(1);
    first.call(c -> write(c, "moved", 2));
    assertThat(plain.failure(c -> write(c, "moved", 2)).reason()).isEqualTo(Reason.CONFLICT);
    plain.call(c -> write(c, "moved", 3));
  }

  @Test
  void a_request_to_advance_the_journals_clock_succeeds_although_the_write_queue_is_full() {
    Caller caller =
        group
        .new Caller(
            group.leader(), new JournalClientSettings(TIMEOUT, COMMAND_BYTES, 2500, 1, true));
    caller.call(c -> c.open("full"));
    caller.call(c ->
        c.write("full", 0, event(1, 3000))
            .thenCombine(c.advanceClockPast(1), (stored, passed) -> true));

    assertThat(numbers(caller, "full")).containsExactly(1L);
  }

  @Test
  void without_a_majority_requests_time_out_and_report_whether_they_may_have_been_applied() {
    String leader = group.leader();
    Caller caller =
        group.new Caller(leader, new JournalClientSettings(TIMEOUT, COMMAND_BYTES, 2500, 1, true));
    caller.call(c -> c.open("cut"));
    cluster.isolate(leader);
    Duration start = cluster.now();
    CompletionStage<Void> sent = caller.start(c -> c.write("cut", 0, event(1, 1000)));
    EntitySnapshot snapshot = new EntitySnapshot(1, 0, value(1000), null);
    assertThat(caller.failure(c -> c.saveSnapshot("cut", snapshot)).reason())
        .isEqualTo(Reason.OVERLOADED);
    CompletionStage<Void> waiting = caller.start(c -> c.write("cut", 1, event(2, 1000)));
    CompletionStage<?> read = caller.start(c -> c.getState("cut"));
    assertThat(caller.failure(c -> c.write("more", 0, event(1, 1000))).reason())
        .isEqualTo(Reason.OVERLOADED);

    assertThat(group.failureOf(sent).mayBeDone()).isTrue();
    assertThat(group.failureOf(waiting).mayBeDone()).isFalse();
    assertThat(group.failureOf(read).reason()).isEqualTo(Reason.UNAVAILABLE);
    assertThat(cluster.now().minus(start)).isBetween(TIMEOUT, TIMEOUT.plusMillis(300));

    cluster.heal();
    long highest = caller.call(c -> c.open("cut"));
    caller.call(c -> c.write("cut", highest, event(highest + 1, 2000)));
  }

  @Test
  void pending_snapshots_count_fully_towards_the_queue_limit_but_block_no_write() {
    int limit = 10 * COMMAND_BYTES;
    Caller caller =
        group.new Caller("a", new JournalClientSettings(TIMEOUT, COMMAND_BYTES, limit, 2, true));
    EntitySnapshot large = new EntitySnapshot(1, 0, value(limit), null);
    JournalRequestException second =
        caller.failure(c ->
            write(c, "held|1", 1)
                .thenAcceptBoth(c.saveSnapshot("held|1", large), (x, y) -> {})
                .thenAcceptBoth(c.saveSnapshot("held|2", large), (x, y) -> {})
                .thenAcceptBoth(write(c, "held|2", 1), (x, y) -> {}));

    assertThat(second.reason()).isEqualTo(Reason.OVERLOADED);
    assertThat(numbers(caller, "held|2")).containsExactly(1L);
    Optional<EntitySnapshot> first = caller.call(c -> load(c, "held|1"));
    assertThat(first).contains(large);
    caller.call(c -> c.saveSnapshot("held|2", large));
  }

  @Test
  void invalid_and_oversized_requests_fail_without_affecting_others() {
    Caller caller = in("a");
    int room = caller.client.maxWriteBytes() - event(1, 0).get(0).sizeBound();
    caller.call(c -> c.write("\u20ac".repeat(JournalLimits.NAME_LENGTH), 0, event(1, room)));
    assertThat(caller.failure(c -> c.write("large", 0, event(1, COMMAND_BYTES))).reason())
        .isEqualTo(Reason.TOO_LARGE);
    for (String id : List.of("", "x".repeat(JournalLimits.NAME_LENGTH + 1), "half \ud800")) {
      assertThat(caller.failure(c -> write(c, id, 1)).reason()).isEqualTo(Reason.INVALID);
      assertThat(group.failureOf(caller.start(c -> c.getState(id))).reason())
          .isEqualTo(Reason.INVALID);
    }
    assertThat(caller.failure(c -> c.write("large", 1, event(1, 1))).reason())
        .isEqualTo(Reason.INVALID);
    caller.call(c -> write(c, "large", 1));
  }

  @Test
  void a_late_duplicate_of_a_deletion_does_not_delete_events_written_since() {
    Caller caller = in("d");
    caller.call(c -> write(c, "late", 1));
    caller.traffic.commands.clear();
    caller.call(c -> c.deleteTo("late", 2));
    List<byte[]> copies = List.copyOf(caller.traffic.commands);
    caller.call(c -> write(c, "late", 2));

    for (byte[] copy : copies) {
      Outcome outcome =
          group.await(cluster.on("a", it -> group.member("a").propose(copy, TIMEOUT)));
      assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    }

    assertThat(numbers(caller, "late")).containsExactly(2L);
  }

  @Test
  void a_write_does_not_time_out_while_it_waits_for_a_multi_step_deletion() {
    Caller caller = group.new Caller("d", JournalClientSettings.of(Duration.ofSeconds(1), 1 << 20));
    List<EntityEvent> events =
        LongStream.rangeClosed(1, 14_000).mapToObj(n -> event(n, 0).get(0)).toList();
    caller.call(c -> c.write("long", 0, events));
    cluster.delay(ClientEnvelope.class, Duration.ofMillis(200));
    Duration start = cluster.now();
    try {
      CompletableFuture<Void> deletion = caller.start(c -> c.deleteTo("long", MAX_VALUE));
      caller.call(c -> write(c, "long", 14_001));
      assertThat(deletion).isCompleted();
      assertThat(cluster.now().minus(start)).isGreaterThan(Duration.ofSeconds(1));
    } finally {
      cluster.calm();
    }
    assertThat(numbers(caller, "long")).containsExactly(14_001L);
  }

  @Test
  void many_waiting_queries_share_one_read_and_wake_soon_after_a_write() {
    Caller writer = in("a");
    for (String process : List.of("b", "d")) {
      Caller caller = in(process);
      JournalPage<StampedId> page = caller.call(c -> c.persistenceIds(0, 0, 1, linearizable()));
      int readsBefore = caller.traffic.reads;
      CompletableFuture<Void> news =
          caller.start(
              c -> all(100, n -> c.awaitWrite(Topic.newIds(), page.index(), page.epoch())));
      cluster.elapse(TIMEOUT.plusMillis(20));
      assertThat(news).isNotDone();
      assertThat(caller.traffic.reads - readsBefore).isLessThanOrEqualTo(3);

      writer.call(c -> write(c, "news|" + process, 1));
      cluster.await("the queries wake", Duration.ofMillis(150), news);
      JournalPage<StampedId> next =
          caller.call(c -> c.persistenceIds(page.last(), MAX_VALUE, 9, c.seenSoFar()));
      assertThat(next.items())
          .extracting(StampedId::persistenceId)
          .containsExactly("news|" + process);

      caller.start(c -> c.awaitWrite(Topic.newIds(), next.index(), next.epoch())).cancel(false);
      cluster.elapse(TIMEOUT.plusSeconds(1));
      int readsAfter = caller.traffic.reads;
      writer.call(c -> write(c, "news|" + process, 2));
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(caller.traffic.reads).isEqualTo(readsAfter);
    }
  }

  @Test
  void a_new_epoch_wakes_queries_and_fails_writes_until_the_entity_recovers(@TempDir Path files) {
    Backup backup = group.backUp(files);
    Caller writing = in("d");
    Caller waiting = in("d");
    Caller recovering = in("d");
    writing.call(c -> c.open("epoch").thenCompose(n -> write(c, "epoch", 1)));
    recovering.call(c -> c.open("other"));
    JournalPage<StampedId> page = waiting.call(c -> c.persistenceIds(0, 0, 1, linearizable()));
    CompletableFuture<Void> news =
        waiting.start(c -> c.awaitWrite(Topic.newIds(), page.index(), page.epoch()));

    group.restore(backup);

    group.await(news);
    assertThat(waiting.call(c -> c.persistenceIds(0, 0, 1, c.seenSoFar())).epoch())
        .isNotEqualTo(page.epoch());
    // The entity may have loaded a snapshot of the earlier epoch, so it has to restart its
    // recovery.
    assertThat(group.failureOf(recovering.start(c -> c.open("other"))).reason())
        .isEqualTo(Reason.EPOCH_CHANGED);
    assertThat(recovering.<Long>call(c -> c.open("other"))).isZero();
    assertThat(recovering.traffic.epochOfLastCommand).isEqualTo(group.member("a").epoch());
    assertThat(writing.failure(c -> write(c, "epoch", 2)).reason()).isEqualTo(Reason.EPOCH_CHANGED);
    assertThat(writing.failure(c -> write(c, "epoch", 2)).reason()).isEqualTo(Reason.CONFLICT);
    EntitySnapshot lost = new EntitySnapshot(1, 0, value(1), null);
    assertThat(writing.failure(c -> c.saveSnapshot("epoch", lost)).reason())
        .isEqualTo(Reason.FENCED);
    writing.call(c -> c.open("epoch").thenCompose(n -> write(c, "epoch", n + 1)));
    assertThat(numbers(writing, "epoch")).containsExactly(1L);
  }

  @Test
  void closing_fails_pending_and_later_requests() {
    Caller caller = in(group.leader());
    JournalPage<StampedId> page = caller.call(c -> c.persistenceIds(0, 0, 1, linearizable()));
    CompletableFuture<Void> news =
        caller.start(c -> c.awaitWrite(Topic.newIds(), MAX_VALUE, page.epoch()));
    JournalRequestException sent =
        caller.failure(c -> {
          CompletionStage<Void> write = write(c, "closed", 1);
          c.close();
          return write;
        });

    assertThat(sent.mayBeDone()).isTrue();
    assertThat(
            List.of(
                sent,
                group.failureOf(news),
                caller.failure(c -> write(c, "closed", 2)),
                group.failureOf(caller.start(c -> c.getState("closed")))))
        .allMatch(failure -> failure.reason() == Reason.CLOSED);
  }
}
