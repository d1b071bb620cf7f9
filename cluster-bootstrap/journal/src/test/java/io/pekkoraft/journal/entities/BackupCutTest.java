package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.BackupTestSupport.FOUR;
import static io.pekkoraft.journal.entities.BackupTestSupport.GROUPS;
import static io.pekkoraft.journal.entities.BackupTestSupport.PARTITIONS;
import static io.pekkoraft.journal.entities.BackupTestSupport.delayDriver;
import static io.pekkoraft.journal.entities.BackupTestSupport.lead;
import static io.pekkoraft.journal.entities.BackupTestSupport.member;
import static io.pekkoraft.journal.entities.BackupTestSupport.reasons;
import static io.pekkoraft.journal.entities.BackupTestSupport.schedule;
import static io.pekkoraft.journal.entities.BackupTestSupport.setsIn;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.backup.BackupAge;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A backup set is a consistent cut: it holds all partitions of the journal as of one moment. The
 * node that coordinates the backup is called the driver. It briefly pauses the writes of all
 * partitions, and this pause is called the hold.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class BackupCutTest {
  private static final int STEPS = 8;

  @TempDir Path backups;
  @TempDir Path work;

  private List<BackupSet> sets() {
    return setsIn(backups);
  }

  // --- a projection that writes to other entities

  private static String order(int partition) {
    return SteadyDiaries.idIn(partition, PARTITIONS, "order");
  }

  private static String shipments(int partition) {
    return SteadyDiaries.idIn((partition + 1) % PARTITIONS, PARTITIONS, "shipments");
  }

  /** Copies each order event to an entity in another partition, and skips duplicates. */
  private static void ship(ActorSystem<?> system) {
    Map<String, Diary> shipped = new TreeMap<>();
    for (int i = 0; i < PARTITIONS; i++) {
      shipped.put("Diary|" + order(i), new Diary(system, shipments(i)));
    }
    Handler<EventEnvelope<String>> handler =
        new Handler<>() {
          @Override
          public CompletionStage<Done> process(EventEnvelope<String> envelope) {
            Diary diary = shipped.get(envelope.persistenceId());
            String event = envelope.event();
            return diary == null
                ? CompletableFuture.completedFuture(Done.done())
                : diary
                    .read()
                    .thenCompose(text -> text.contains(event) ? diary.read() : diary.append(event))
                    .thenApply(text -> Done.done());
          }
        };
    system.systemActorOf(
        RaftProjection.atLeastOnce(
                ProjectionId.of("shipping", "all"),
                EventSourcedProvider.<String>eventsBySlices(
                    system, RaftReadJournal.IDENTIFIER, "Diary", 0, 1023),
                () -> handler)
            .withSaveOffset(1, Duration.ofMillis(10))
            .behavior(),
        "shipping",
        Props.empty());
  }

  private static void keepOrdering(ActorSystem<?> system, Diary diary, int number) {
    var unused =
        diary
            .append("<" + number + ">")
            .thenRun(() ->
                ClientScheduler.of(system)
                    .schedule(
                        Duration.ofMillis(60), () -> keepOrdering(system, diary, number + 1)));
  }

  @Test
  void after_a_restore_a_projection_has_shipped_exactly_the_restored_orders() throws Exception {
    try (SimulatedEntities entities =
        SimulatedEntities.start(FOUR.config(schedule(backups, "1 s")))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      for (int i = 0; i < PARTITIONS; i++) {
        lead(entities, GROUPS.get(i), cluster.names().get(i % 3));
      }
      cluster.on(
          "a",
          system -> {
            IntStream.range(0, PARTITIONS)
                .forEach(i -> keepOrdering(system, new Diary(system, order(i)), 1));
            ship(system);
            return system;
          });
      delayDriver(cluster, Duration.ofMillis(20));
      cluster.elapse(Duration.ofSeconds(4));
      List<BackupSet> early = sets();
      cluster.await("another set", LIMIT, () -> !sets().equals(early));
      cluster.elapse(Duration.ofMillis(100));
      assertThat(sets()).hasSize(2).allMatch(BackupSet::isComplete);
      assertThat(sets().get(0).groups()).containsKey("coordination").hasSize(PARTITIONS + 1);
      assertThat(cluster.names()).anyMatch(id -> BackupAge.of(cluster.system(id)).seconds() <= 2);

      cluster.names().forEach(cluster::crash);
      new OfflineTools(cluster, work).restore("a", backups);
      List<Path> before = sets().stream().map(BackupSet::directory).toList();
      cluster.start("a");
      entities.awaitReady("a");
      cluster.on(
          "a",
          system -> {
            ship(system);
            return system;
          });
      cluster.elapse(Duration.ofSeconds(4));

      for (int i = 0; i < PARTITIONS; i++) {
        String ordered = entities.await(entities.diary("a", order(i)).read());
        assertThat(ordered).contains("<10>");
        assertThat(entities.await(entities.diary("a", shipments(i)).read())).isEqualTo(ordered);
      }
      cluster.await("two more sets", LIMIT, () -> sets().size() == 4);
      cluster.elapse(Duration.ofSeconds(5));
      assertThat(sets()).extracting(BackupSet::directory).hasSize(4).containsAll(before);
      assertThat(reasons(entities)).as("warnings about sets from before the restore").isEmpty();
    }
  }

  // --- faults in each step of a backup

  private record Write(String group, long index) {}

  /** Writes to the partitions in turn. Each write starts after the previous one has ended. */
  private static void keepWriting(ActorSystem<?> system, List<Write> chain, int number) {
    String group = GROUPS.get(number % PARTITIONS);
    var unused =
        member(system, group)
            .propose(emptyBatch(), Duration.ofSeconds(2))
            .thenAccept(outcome -> {
              if (outcome instanceof Outcome.Committed done) {
                chain.add(new Write(group, done.index()));
              }
              ClientScheduler.of(system)
                  .schedule(Duration.ofMillis(5), () -> keepWriting(system, chain, number + 1));
            });
  }

  private static void assertHasPrefixOf(BackupSet set, List<Write> chain, int confirmedBefore) {
    List<Boolean> contained =
        chain.stream()
            .map(write ->
                write.index() <= Objects.requireNonNull(set.groups().get(write.group())).index())
            .toList();
    int end = contained.lastIndexOf(true) + 1;
    assertThat(end).isGreaterThanOrEqualTo(confirmedBefore);
    assertThat(contained.subList(0, end)).as("%s", set).doesNotContain(false);
  }

  enum Fault {
    DRIVER_DIES,
    DRIVER_OUTLASTS_THE_HOLD,
    LEADER_DIES,
    LEADER_OUTLASTS_THE_HOLD,
    LEADER_HANDS_OVER
  }

  /** Node a writes, node b is the backup's driver, and node c leads one partition. */
  @ParameterizedTest
  @EnumSource
  void a_set_holds_a_prefix_of_the_writes_no_matter_when_a_fault_occurs(Fault fault)
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      GROUPS.forEach(group -> lead(entities, group, "a"));
      List<Write> chain = new ArrayList<>();
      cluster.on(
          "a",
          system -> {
            keepWriting(system, chain, 0);
            return system;
          });
      Duration began = cluster.now();
      tools.set("b", Files.createDirectory(work.resolve("first")));
      Duration whole = cluster.now().minus(began);
      int finished = 0;

      for (int step = 1; step <= STEPS; step++) {
        lead(entities, GROUPS.get(2), "c");
        int confirmed = chain.size();
        var written = tools.beginSet("b", "a", backups, Tolerance.NONE, new BackupProgress());
        // The quadratic spacing puts most faults into the backup's first phase, which pauses the
        // writes of all partitions.
        cluster.elapse(whole.multipliedBy((long) step * step).dividedBy(STEPS * STEPS));
        injectFault(entities, fault);
        if (fault != Fault.DRIVER_DIES) {
          cluster.await("the end of the run", LIMIT, written::isDone);
        }
        int before = chain.size();
        cluster.await(
            "further writes", Duration.ofSeconds(3), () -> chain.size() > before + PARTITIONS);
        if (written.isDone() && !written.isCompletedExceptionally()) {
          assertHasPrefixOf(written.join().set(), chain, confirmed);
          finished++;
        }
        cluster.names().forEach(entities::awaitReady);
      }

      assertThat(finished).isGreaterThanOrEqualTo(fault == Fault.DRIVER_DIES ? 0 : STEPS / 2);
      BackupSet last = tools.set("b", backups);
      for (BackupSet set : sets()) {
        assertHasPrefixOf(set, chain, 0);
      }
      try (Stream<Path> left = Files.list(backups)) {
        assertThat(left).as("unfinished sets are deleted").hasSameSizeAs(sets());
      }
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(last.directory().toString()));
    }
  }

  @Test
  void no_set_is_written_if_writes_resume_before_the_backups_have_begun() throws Exception {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      List<Write> chain = new ArrayList<>();
      cluster.on(
          "a",
          system -> {
            keepWriting(system, chain, 0);
            return system;
          });
      delayDriver(cluster, Duration.ofMillis(600));

      assertThatThrownBy(() -> new OfflineTools(cluster, work).set("b", backups))
          .hasStackTraceContaining("went on writing");
      assertThat(backups).isEmptyDirectory();
    }
  }

  @Test
  void paused_writes_resume_if_the_backup_driver_dies() throws Exception {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      GROUPS.forEach(group -> lead(entities, group, "a"));
      delayDriver(cluster, Duration.ofMillis(200));
      var written =
          new OfflineTools(cluster, work)
              .beginSet("b", "a", backups, Tolerance.NONE, new BackupProgress());
      CompletableFuture<Outcome> write;
      do {
        assertThat(written).as("the set must not be finished before a write is paused").isNotDone();
        write =
            cluster
                .on("a", system -> member(system, GROUPS.get(0)).propose(emptyBatch(), LIMIT))
                .toCompletableFuture();
        cluster.elapse(Duration.ofMillis(50));
      } while (write.isDone());

      cluster.crash("b");

      cluster.await("the held write", Duration.ofSeconds(3), write::isDone);
      assertThat(write.join()).isInstanceOf(Outcome.Committed.class);
    }
  }

  private static byte[] emptyBatch() {
    return new JournalBatch(1, 0, 0, 0, List.of()).encode();
  }

  private static void injectFault(SimulatedEntities entities, Fault fault) {
    ApplicationCluster cluster = entities.cluster();
    String victim = fault.name().startsWith("DRIVER") ? "b" : "c";
    switch (fault) {
      case DRIVER_DIES, LEADER_DIES -> {
        cluster.crash(victim);
        cluster.start(victim);
      }
      case DRIVER_OUTLASTS_THE_HOLD, LEADER_OUTLASTS_THE_HOLD -> {
        cluster.pause(victim);
        cluster.elapse(Duration.ofMillis(1_100));
        cluster.resume(victim);
      }
      case LEADER_HANDS_OVER ->
          cluster.on("c", system -> member(system, GROUPS.get(2)).transferLeadership(null, LIMIT));
    }
  }

  @Test
  void writes_pause_for_only_a_few_round_trips_even_if_the_backups_are_taken_from_followers() {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      GROUPS.forEach(group -> lead(entities, group, "c"));
      tools.set("b", backups);
      GROUPS.forEach(group -> lead(entities, group, "a"));
      List<Write> chain = new ArrayList<>();
      cluster.on(
          "a",
          system -> {
            keepWriting(system, chain, 0);
            return system;
          });
      cluster.elapse(Duration.ofMillis(200));

      var written = tools.beginSet("b", "a", backups, Tolerance.NONE, new BackupProgress());
      while (!written.isDone()) {
        int before = chain.size();
        cluster.await("the next write", Duration.ofMillis(10), () -> chain.size() > before);
      }
      assertThat(written.join().set().groups().values())
          .filteredOn(BackupSet.Entry::isPartition)
          .allMatch(entry -> entry.source().equals(NodeId.of("c")));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_set_does_not_wait_for_the_member_that_took_the_last_backup_if_it_is_removed_or_cut_off(
      boolean isRemoved) {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      GROUPS.forEach(group -> lead(entities, group, "c"));
      tools.set("b", backups);
      GROUPS.forEach(group -> lead(entities, group, "a"));
      if (isRemoved) {
        var removal = cluster.on("a", system -> PekkoRaft.get(system).removeMember("c"));
        assertThat(entities.await(removal).isDone()).isTrue();
      } else {
        cluster.cut("a", "c");
      }
      cluster.elapse(Duration.ofSeconds(3));
      String group = GROUPS.get(0);
      entities.await(cluster.on("a", system -> member(system, group).propose(emptyBatch(), LIMIT)));

      var written = tools.beginSet("b", "b", backups, Tolerance.NONE, new BackupProgress());

      BackupSet set = cluster.await("a set", Duration.ofSeconds(isRemoved ? 1 : 30), written).set();
      assertThat(set.isComplete()).isTrue();
      assertThat(Objects.requireNonNull(set.groups().get(group)).source())
          .isNotEqualTo(NodeId.of("c"));
    }
  }

  @Test
  void a_failed_backup_run_does_not_delete_the_set_that_another_run_is_writing()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT)) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      BackupSets.in(backups).begin(Instant.EPOCH, true);
      Path underWay = BackupSets.in(backups).begin(Instant.EPOCH, true);
      each("bc").forEach(cluster::crash);

      assertThatThrownBy(() -> new OfflineTools(cluster, work).set("a", backups))
          .hasStackTraceContaining("no leader answers");
      try (Stream<Path> left = Files.list(backups)) {
        assertThat(left).containsExactly(underWay);
      }
    }
  }
}
