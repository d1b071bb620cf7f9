package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.backup.BackupAge;
import io.pekkoraft.cluster.backup.BackupDriver.Tolerance;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.cluster.backup.StoredBackup;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.placement.PlacementMachine;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.MigrationLock;
import io.pekkoraft.journal.protocol.MigrationOperation;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.IncomingBackup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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

/** A set holds all groups, and the journal's partitions in the state of one moment. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class BackupSetsTest {
  private static final int PARTITIONS = 4;
  private static final List<String> GROUPS = new Partitioning("journal", PARTITIONS).groups();
  private static final ApplicationTestKit FOUR =
      KIT.config("pekko-raft { journal.partitions = 4, coordination.start = at-once }");

  private static final int STEPS = 8;

  @TempDir Path backups;
  @TempDir Path work;

  private String schedule(String every) {
    return "pekko-raft.backup { every = %s, keep = 2, directory = \"%s\" }"
        .formatted(every, backups);
  }

  private static RaftMember member(ActorSystem<?> system, String group) {
    return PekkoRaft.get(system).group(group).orElseThrow();
  }

  private static String leader(ApplicationCluster cluster, String group) {
    Supplier<Optional<String>> leader =
        () ->
            cluster.names().stream()
                .filter(cluster::isRunning)
                .filter(id -> member(cluster.system(id), group).leadership() != null)
                .findFirst();
    cluster.await("a leader of " + group, LIMIT, () -> leader.get().isPresent());
    return leader.get().orElseThrow();
  }

  private static void lead(SimulatedEntities entities, String group, String id) {
    ApplicationCluster cluster = entities.cluster();
    while (!leader(cluster, group).equals(id)) {
      entities.await(
          cluster.on(
              leader(cluster, group),
              system -> member(system, group).transferLeadership(NodeId.of(id), LIMIT)));
      cluster.elapse(Duration.ofMillis(100));
    }
  }

  /** Delays the questions of a driver, and their answers. */
  private static void delayDriver(ApplicationCluster cluster, Duration delay)
      throws ClassNotFoundException {
    cluster.delay(Class.forName("io.pekkoraft.cluster.remote.AdminMessage"), delay);
  }

  private List<BackupSet> sets() {
    try {
      return BackupSets.in(backups).finished();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static String reasons(SimulatedEntities entities) {
    ApplicationCluster cluster = entities.cluster();
    return cluster.names().stream()
        .filter(cluster::isRunning)
        .flatMap(
            id ->
                RaftJournal.get(cluster.system(id)).members().stream()
                    .map(
                        member ->
                            entities.await(cluster.on(id, system -> member.status())).reason()))
        .collect(Collectors.joining());
  }

  // --- a projection that writes to other entities

  private static String order(int partition) {
    return SteadyDiaries.idIn(partition, PARTITIONS, "order");
  }

  private static String shipments(int partition) {
    return SteadyDiaries.idIn((partition + 1) % PARTITIONS, PARTITIONS, "shipments");
  }

  /** Copies each event of the orders to an entity in another partition, unless that has it. */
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
            .thenRun(
                () ->
                    ClientScheduler.of(system)
                        .schedule(
                            Duration.ofMillis(60), () -> keepOrdering(system, diary, number + 1)));
  }

  @Test
  void after_a_restore_a_projection_has_shipped_each_order_once_and_no_other() throws Exception {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR.config(schedule("1 s")))) {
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
      assertThat(reasons(entities)).as("the sets from before the restore are no trouble").isEmpty();
    }
  }

  // --- faults in each step

  private record Write(String group, long index) {}

  /** Proposes each write when the one before is confirmed, and each to the next partition. */
  private static void keepWriting(ActorSystem<?> system, List<Write> chain, int number) {
    String group = GROUPS.get(number % PARTITIONS);
    var unused =
        member(system, group)
            .propose(new JournalBatch(1, 0, 0, 0, List.of()).encode(), Duration.ofSeconds(2))
            .thenAccept(
                outcome -> {
                  if (outcome instanceof Outcome.Committed done) {
                    chain.add(new Write(group, done.index()));
                  }
                  ClientScheduler.of(system)
                      .schedule(Duration.ofMillis(5), () -> keepWriting(system, chain, number + 1));
                });
  }

  private static void assertHasAllCauses(BackupSet set, List<Write> chain, int confirmedBefore) {
    List<Boolean> contained =
        chain.stream()
            .map(
                write ->
                    write.index()
                        <= Objects.requireNonNull(set.groups().get(write.group())).index())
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

  /** The process a writes, b drives, and c leads one partition. */
  @ParameterizedTest
  @EnumSource
  void a_set_has_the_causes_of_each_write_whenever_a_fault_strikes(Fault fault) throws IOException {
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
        // Most of the steps belong to the cut, which comes first.
        cluster.elapse(whole.multipliedBy((long) step * step).dividedBy(STEPS * STEPS));
        strike(entities, fault);
        if (fault != Fault.DRIVER_DIES) {
          cluster.await("the end of the run", LIMIT, written::isDone);
        }
        int before = chain.size();
        cluster.await(
            "further writes", Duration.ofSeconds(3), () -> chain.size() > before + PARTITIONS);
        if (written.isDone() && !written.isCompletedExceptionally()) {
          assertHasAllCauses(written.join().set(), chain, confirmed);
          finished++;
        }
        cluster.names().forEach(entities::awaitReady);
      }

      assertThat(finished).isGreaterThanOrEqualTo(fault == Fault.DRIVER_DIES ? 0 : STEPS / 2);
      BackupSet last = tools.set("b", backups);
      for (BackupSet set : sets()) {
        assertHasAllCauses(set, chain, 0);
      }
      try (Stream<Path> left = Files.list(backups)) {
        assertThat(left).as("unfinished sets are deleted").hasSameSizeAs(sets());
      }
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(last.directory().toString()));
    }
  }

  @Test
  void no_set_is_written_if_the_holds_end_before_the_backups_have_begun() throws Exception {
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

  private static void strike(SimulatedEntities entities, Fault fault) {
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

  // --- the schedule

  @Test
  void a_journal_is_not_backed_up_while_it_is_being_imported() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(schedule("2 s")))) {
      ApplicationCluster cluster = entities.cluster();
      entities.awaitReady("a");
      JournalClient client = JournalGroup.of(cluster.system("a")).clients().all().get(0);
      entities.await(
          cluster.on(
              "a",
              system ->
                  client.migrate(
                      new MigrationOperation.ChangeLock(0, MigrationLock.Mode.IMPORT, "jdbc"))));
      cluster.elapse(Duration.ofMillis(500));
      List<BackupSet> before = sets();

      cluster.elapse(Duration.ofSeconds(6));
      assertThat(sets()).isEqualTo(before);
      assertThat(reasons(entities)).contains("is being imported");
      assertThat(BackupAge.of(cluster.system(entities.leader())).seconds()).isGreaterThan(5);
      assertThatThrownBy(() -> new OfflineTools(cluster, work).set("b", work))
          .hasStackTraceContaining("is being imported");

      entities.await(
          cluster.on(
              "a",
              system ->
                  client.migrate(
                      new MigrationOperation.ChangeLock(1, MigrationLock.Mode.OPEN, ""))));
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(sets()).hasSize(before.size() + 1);
      assertThat(reasons(entities)).isEmpty();
    }
  }

  @Test
  void while_a_partition_has_no_leader_the_sets_are_incomplete_and_the_last_complete_one_stays()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR.config(schedule("2 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("a set", LIMIT, () -> !sets().isEmpty());
      for (String id : each("bc")) {
        entities.await(cluster.on(id, system -> member(system, GROUPS.get(0)).stop(LIMIT)));
      }
      BackupSet complete = sets().get(0);

      cluster.elapse(Duration.ofSeconds(25));
      assertThat(sets()).extracting(BackupSet::isComplete).containsExactly(false, false, true);
      assertThat(sets().get(0).groups()).containsKeys(GROUPS.toArray(String[]::new));
      assertThat(reasons(entities)).contains("no leader answers for " + GROUPS.get(0));
      List<String> passedOver = new ArrayList<>();
      assertThat(BackedUpGroups.of(List.of(backups), passedOver::add).describe())
          .allMatch(line -> line.contains(complete.directory().toString()));
      assertThat(passedOver)
          .hasSize(2)
          .allMatch(why -> why.contains("is incomplete") && why.contains(GROUPS.get(0)));
      assertThat(BackedUpGroups.of(List.of(sets().get(0).directory()), Assertions::fail).describe())
          .anyMatch(line -> line.startsWith("warning: the partitions are not of one moment"));
    }
  }

  @Test
  void a_group_that_does_not_run_keeps_its_last_backup_and_a_deleted_one_does_not() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(schedule("1 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster
          .names()
          .forEach(
              id ->
                  cluster.on(
                      id, system -> PekkoRaft.get(system).start("table", new PlacementMachine())));
      cluster.await(
          "its backup",
          LIMIT,
          () -> sets().stream().anyMatch(set -> set.groups().containsKey("table")));

      cluster
          .names()
          .forEach(
              id -> entities.await(cluster.on(id, system -> member(system, "table").stop(LIMIT))));
      cluster.elapse(Duration.ofSeconds(8));
      assertThat(sets())
          .hasSize(2)
          .allMatch(set -> set.isComplete() && set.groups().containsKey("table"));
      assertThat(sets().get(0).notes())
          .singleElement()
          .asString()
          .startsWith("table does not run, and has its backup of");

      cluster
          .names()
          .forEach(
              id ->
                  entities.await(
                      cluster.on(id, system -> PekkoRaft.get(system).delete("table", LIMIT))));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(sets().get(0).groups()).containsOnlyKeys("journal");
    }
  }

  @Test
  @SuppressWarnings("NullAway") // without a source, a process answers as release 0.3.0 does
  void beside_an_older_process_each_leader_writes_single_files() throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR.config(schedule("2 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("a set", LIMIT, () -> !sets().isEmpty());
      RemoteAdmin.of(cluster.system("c")).answerFor((RemoteAdmin.Source) null);
      cluster.elapse(Duration.ofSeconds(3));

      assertThat(sets()).hasSize(1);
      assertThat(StoredBackup.in(backups, name -> true, Assertions::fail))
          .extracting(backup -> backup.group().group())
          .containsAll(GROUPS);
      assertThatThrownBy(() -> new OfflineTools(cluster, work).set("a", work))
          .hasStackTraceContaining("these are older");
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
          .hasMessageContaining("is newer than the set");

      cluster.crash("c");
      cluster.start("c");
      cluster.await("another set", LIMIT, () -> sets().size() == 2);
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(sets().get(0).directory().toString()));
    }
  }

  @Test
  void a_journal_that_was_formed_again_writes_no_set_beside_those_of_the_lost_one() {
    try (SimulatedEntities entities = SimulatedEntities.start(KIT.config(schedule("1 s")))) {
      ApplicationCluster cluster = entities.cluster();
      cluster.await("two sets", LIMIT, () -> sets().size() == 2);
      cluster.names().forEach(cluster::crash);
      List<BackupSet> before = sets();
      cluster.names().forEach(id -> cluster.machine(id).disk().wipe());
      cluster.names().forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(3));
      entities.await(cluster.on("a", system -> PekkoRaft.get(system).form(LIMIT)));

      cluster.elapse(Duration.ofSeconds(4));
      assertThat(sets()).isEqualTo(before);
      assertThat(reasons(entities)).contains("another group of this name");
    }
  }

  // --- the choice of a restore

  @Test
  void a_restore_takes_one_intact_set_and_never_returns_to_an_abandoned_history_in_silence()
      throws IOException {
    try (SimulatedEntities entities = SimulatedEntities.start(FOUR)) {
      ApplicationCluster cluster = entities.cluster();
      OfflineTools tools = new OfflineTools(cluster, work);
      entities.awaitReady("a");
      BackupSet good = tools.set("a", backups);
      BackupSet wrong = tools.set("a", backups);
      cluster.names().forEach(cluster::crash);
      tools.restore("a", good.directory());
      cluster.start("a");
      entities.awaitReady("a");
      BackupSet right = tools.set("a", backups);
      assertThat(BackedUpGroups.of(List.of(backups), Assertions::fail).describe())
          .allMatch(line -> line.contains(right.directory().toString()));

      // The same files as a schedule of release 0.3.0 could have left them.
      Path single = Files.createDirectory(work.resolve("single"));
      List<Path> files = new ArrayList<>();
      for (String group : GROUPS) {
        files.add(BackupSet.file(single, group));
        IncomingBackup.copy(
            BackupSet.file((group.equals(GROUPS.get(0)) ? right : wrong).directory(), group),
            BackupSet.file(single, group));
      }
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(single), why -> {}))
          .hasMessageContaining("from before and after a restore");
      assertThat(BackedUpGroups.of(files, why -> {}).describe())
          .last()
          .asString()
          .contains("warning", "from before and after a restore");

      Files.delete(BackupSet.file(right.directory(), GROUPS.get(1)));
      List<String> passedOver = new ArrayList<>();
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), passedOver::add))
          .hasMessageContaining("different histories");
      assertThat(passedOver).singleElement().asString().contains("is not intact", GROUPS.get(1));

      Files.delete(right.directory().resolve(BackupSet.MANIFEST));
      assertThatThrownBy(() -> BackedUpGroups.of(List.of(right.directory()), why -> {}))
          .hasMessageContaining("never finished");
      Files.copy(
          BackupSet.file(right.directory(), "coordination"),
          BackupSet.file(wrong.directory(), "coordination"),
          StandardCopyOption.REPLACE_EXISTING);
      assertThat(BackedUpGroups.of(List.of(backups), passedOver::add).describe())
          .allMatch(line -> line.contains(good.directory().toString()));
      assertThat(passedOver).last().asString().contains("does not belong to this set");
    }
  }
}
