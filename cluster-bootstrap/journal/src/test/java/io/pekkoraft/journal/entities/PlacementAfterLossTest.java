package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.PlacedJournal.CLIENT;
import static io.pekkoraft.journal.entities.PlacedJournal.each;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.placement.PlacementTable;
import io.pekkoraft.journal.placement.PlacementTable.Replicas;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The placement table records which nodes store each partition. A wrong or lost table never causes
 * a partition to be deleted or formed again.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class PlacementAfterLossTest {
  private static final Instant TIME = Instant.parse("2026-01-01T00:00:00Z");

  /**
   * The text of an event that will be damaged. Before each recovery, the test corrupts all log
   * entries that contain this text.
   */
  private static final String DAMAGED = "damaged-event";

  @TempDir Path files;

  private static void overwrite(PlacedJournal journal, Map<String, Replicas> partitions) {
    journal.entities.await(
        journal.cluster.on(
            CLIENT,
            system ->
                JournalGroup.of(system)
                    .placementTable()
                    .update(
                        table -> new PlacementTable(table.nodes(), partitions, null, null),
                        LIMIT)));
  }

  /** The settings of e list only the founders, and none of them has a member of the partition. */
  @Test
  void a_node_with_an_unreadable_log_rejoins_a_partition_that_has_left_the_founders() {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.add("def");
      journal.settle();
      journal.append("a", "1");
      assertThat(journal.onDisk("e")).isNotEmpty().doesNotContainAnyElementsOf(journal.onDisk("a"));
      Disk disk = journal.cluster.machine("e").disk();
      BooleanSupplier rejoins =
          () -> disk.directories("/data").stream().anyMatch(it -> it.contains("set-aside"));
      disk.failReads(file -> file.endsWith(".wal") && !rejoins.getAsBoolean());
      journal.restart("e");

      journal.cluster.await("a rejoin", Duration.ofSeconds(30), rejoins);

      journal.settle();
      assertThat(journal.append("e", "2")).containsOnly("12");
    }
  }

  @Test
  void founders_do_not_form_a_partition_again_after_it_has_moved_away() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.add("def");
      journal.retire("abc");
      journal.settle();
      for (String id : each("abc")) {
        journal.wipe(id);
        journal.cluster.start(id);
        journal.settle();
      }

      each("ef").forEach(journal.cluster::crash); // so no leader corrects the table
      journal.cluster.elapse(Duration.ofSeconds(2));
      overwrite(journal, Map.of());
      each("abc").forEach(journal::restart);
      journal.cluster.elapse(Duration.ofSeconds(6));
      assertThat(each("abc")).flatMap(journal::onDisk).isEmpty();

      each("ef").forEach(journal.cluster::start);
      assertThat(journal.settle().replicas()).containsValue(each("def"));
      assertThat(journal.append("a", "2")).containsOnly("12");
    }
  }

  @Test
  void a_wrong_table_deletes_nothing() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.add("def");
      journal.settle();
      each("bc").forEach(journal.cluster::crash);
      journal.cluster.elapse(Duration.ofSeconds(2));
      LocalMember member = (LocalMember) journal.member("a", "journal");
      long epoch = member.epoch();
      overwrite(
          journal,
          Map.of("journal", new Replicas(epoch, each("def").stream().map(NodeId::of).toList())));
      journal.cluster.elapse(Duration.ofSeconds(8));
      assertThat(journal.onDisk("a")).containsExactly("journal");
      assertThat(member.isStopped()).as("a deletion has begun").isFalse();

      each("bc").forEach(journal.cluster::start);
      assertThat(journal.settle().replicas()).containsValue(each("abc"));
      assertThat(journal.append("d", "2")).containsOnly("12");
    }
  }

  @Test
  void an_unrelated_group_with_the_name_of_a_partition_is_stopped_but_not_deleted() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.settle();
      journal.cluster.configure(
          "d", PlacedJournal.settings("d", "d", false) + "pekko-raft.journal.replicas = all");
      journal.cluster.start("d");
      assertThat(journal.append("d", "other")).containsOnly("other");

      journal.cluster.configure("d", PlacedJournal.settings("d", "ad", true));
      journal.restart("d");
      journal.await(now -> journal.health("d").reason().contains("The copy is kept and not used"));
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.placement().replicas()).containsValue(each("abc"));
      assertThat(journal.onDisk("d")).containsExactly("journal");
      assertThat(journal.append("d", "2")).containsOnly("12");
    }
  }

  @Test
  void a_recovery_gathers_the_partitions_from_several_survivors() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.append("a", DAMAGED); // only the stores will keep this event intact
      journal.add("d");
      journal.settle();
      assertThat(journal.onDisk("d")).hasSize(1).doesNotContainAnyElementsOf(journal.onDisk("a"));
      journal.commit("ad");
      journal.append("a", "1");
      each("abcd").forEach(journal.cluster::crash);

      recover(journal, "da", files.resolve("first"));
      assertThat(journal.append("d", "2")).containsOnly(DAMAGED + "12");
      for (String id : each("ab")) {
        journal.wipe(id);
        journal.cluster.configure(id, PlacedJournal.settings(id, "abd", true));
        journal.cluster.start(id);
      }
      journal.await(now -> now.replicas().values().stream().allMatch(each("abd")::equals));
      assertThat(journal.append("a", "3")).containsOnly(DAMAGED + "123");

      each("abd").forEach(journal.cluster::crash);
      recover(journal, "a", files.resolve("second"));
      assertThat(journal.append("a", "4")).containsOnly(DAMAGED + "1234");
    }
  }

  @Test
  void recovery_without_placement_uses_the_store_when_the_log_is_damaged() throws IOException {
    recoverWithDamagedLog("all", "ab");
  }

  @Test
  void recovery_without_placement_uses_the_newest_store_even_if_it_is_listed_last()
      throws IOException {
    recoverWithDamagedLog("all", "ba");
  }

  @Test
  void recovery_uses_the_only_store_with_data_although_wiped_directories_are_listed_first()
      throws IOException {
    try (PlacedJournal journal = new PlacedJournal(1, "pekko-raft.journal.replicas = all")) {
      journal.append("c", "1");
      journal.commit("c");
      journal.append("c", "2");
      each("ab").forEach(journal::wipe);
      each("ab").forEach(journal.cluster::start);
      journal.cluster.elapse(Duration.ofSeconds(10));
      each("abc").forEach(journal.cluster::crash);

      recover(journal, "abc", files);
      assertThat(journal.append("a", "3")).containsOnly("123");
    }
  }

  @Test
  void recovery_with_placement_uses_the_newest_store_when_the_log_is_damaged() throws IOException {
    recoverWithDamagedLog("3", "ba");
  }

  private void recoverWithDamagedLog(String replicas, String survivors) throws IOException {
    try (PlacedJournal journal =
        new PlacedJournal(1, "pekko-raft.journal.replicas = " + replicas)) {
      journal.append("b", "1");
      journal.commit("ab");
      journal.cluster.crash("b");
      journal.append("a", DAMAGED);
      journal.cluster.elapse(Duration.ofMillis(200)); // Lets a follower apply the event.
      journal.commit("a");
      List.of(DAMAGED, "3", "4").forEach(event -> journal.append("a", event));
      each("ac").forEach(journal.cluster::crash);

      recover(journal, survivors, files);
      assertThat(journal.append(survivors.substring(0, 1), "5")).containsOnly("1" + DAMAGED + "5");
    }
  }

  @Test
  void recovery_stops_the_old_replicas_on_nodes_that_still_run() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      journal.add("def");
      journal.retire("abc");
      journal.settle();
      List<LocalMember> old =
          each("de").stream().map(id -> (LocalMember) journal.member(id, "journal")).toList();
      each("abcf").forEach(journal.cluster::crash);

      journal.cluster.isolate("a"); // until its first write, a would give way to the running group
      recover(journal, "af", files);
      journal.cluster.elapse(Duration.ofSeconds(8));
      journal.append("a", "2");
      journal.cluster.heal();
      journal.cluster.elapse(Duration.ofSeconds(15));
      assertThat(old).allMatch(LocalMember::isStopped);
      assertThat(each("de")).flatMap(journal::onDisk).containsExactly("journal", "journal");
      assertThat(journal.append("a", "3")).containsOnly("123");
    }
  }

  /** The old nodes have clients of the partitions of which they have no replica. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void old_nodes_go_on_after_a_restored_node_that_was_leading_has_given_way(
      boolean isCutOff, @TempDir Path backups) throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      OfflineTools tools = new OfflineTools(journal.cluster, files);
      journal.add("de");
      journal.settle();
      journal.append("a", "1");
      tools.set("a", backups);
      journal.append("d", "2");
      each(isCutOff ? "ag" : "abcdeg").forEach(journal.cluster::crash);
      journal.cluster.isolate("a");
      tools.restore("a", backups);
      journal.cluster.start("a");
      journal.entities.awaitReady("a");

      journal.cluster.heal();
      each(isCutOff ? "" : "bcde").forEach(journal.cluster::start);

      assertThat(journal.append("b", "3")).containsOnly("123");
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.health("a").reason())
          .contains("is still running on", "restart the clients");
      assertThat(journal.append("d", "4")).containsOnly("1234");
      assertThat(journal.append("b", "5")).containsOnly("12345");
    }
  }

  @Test
  void a_node_without_a_replica_ignores_the_old_group_after_a_recovery() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      each("abc").forEach(journal.cluster::crash);
      recover(journal, "a", files);
      assertThatOldCopiesServeNoNewNode(journal);
    }
  }

  @Test
  void a_node_without_a_replica_ignores_the_old_group_after_a_new_one_is_formed() {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append("a", "1");
      each("bc").forEach(journal.cluster::crash);
      journal.wipe("a");
      journal.cluster.configure("a", PlacedJournal.settings("a", "a", false));
      journal.cluster.start("a");
      assertThatOldCopiesServeNoNewNode(journal);
    }
  }

  /**
   * Asserts that the new node d never writes to the old group, which a recovered or newly formed
   * group has replaced. Before the call, node a must run the new group. The nodes b and c must be
   * stopped, and their disks must still hold a majority of the old group's replicas.
   */
  private static void assertThatOldCopiesServeNoNewNode(PlacedJournal journal) {
    journal.cluster.configure(
        "d", PlacedJournal.settings("d", "abcd", true) + "pekko-raft.node.learner = true");
    journal.cluster.start("d");
    Diary diary = journal.entities.diary("d", "kept");
    journal.entities.await(diary.append("1"));
    journal.cluster.elapse(Duration.ofSeconds(3));

    journal.cluster.crash("a");
    each("bc").forEach(journal.cluster::start);
    journal.cluster.elapse(Duration.ofSeconds(3));
    CompletableFuture<String> other = journal.entities.diary("d", "other").append("x");
    CompletableFuture<String> next = diary.append("2");
    journal.cluster.elapse(Duration.ofMillis(500));
    assertThat(other).as("a write that only the replaced group can confirm").isNotDone();

    each("bc").forEach(journal.cluster::crash);
    journal.cluster.start("a");
    assertThat(journal.entities.await(next)).isEqualTo("12");
  }

  private static void damageMarkedEntries(Path data) throws IOException {
    try (Stream<Path> log = Files.walk(data.resolve(StoreDirectories.JOURNAL))) {
      for (Path file : log.filter(Files::isRegularFile).toList()) {
        String bytes = Files.readString(file, ISO_8859_1);
        Files.writeString(file, bytes.replace(DAMAGED, "?".repeat(DAMAGED.length())), ISO_8859_1);
      }
    }
  }

  private static void recover(PlacedJournal journal, String survivors, Path work)
      throws IOException {
    Path recovered = Files.createDirectories(work.resolve("recovered"));
    List<Path> directories = new ArrayList<>();
    for (String id : each(survivors)) {
      Disk disk = journal.cluster.machine(id).disk();
      disk.settle();
      disk.copy().writeTo(work.resolve(id));
      damageMarkedEntries(work.resolve(id).resolve("data"));
      directories.add(work.resolve(id).resolve("data"));
    }
    PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
    try (LostMajority lost = LostMajority.of(directories, nowhere)) {
      lost.recoverInto(recovered.resolve("data"), new Random(survivors.hashCode())::nextLong, TIME);
    }
    startWith(journal, survivors.substring(0, 1), recovered);
  }

  private static void startWith(PlacedJournal journal, String id, Path disk) throws IOException {
    journal.cluster.machine(id).disk().putBack(Disk.Copy.readFrom(disk));
    journal.cluster.start(id);
  }

  @Test
  void a_partition_without_a_backup_is_formed_again_only_if_the_operator_asks() throws IOException {
    try (PlacedJournal journal = new PlacedJournal(2)) {
      journal.append("a", "1");
      Path backup = files.resolve("first.backup");
      journal.ask("a", own -> own.members().get(0).backup(backup, LIMIT));
      each("abc").forEach(journal::wipe);
      Path disk = Files.createDirectory(files.resolve("disk"));
      BackedUpGroups.of(List.of(backup), System.err::println)
          .restore(NodeId.of("a"), "", disk.resolve("data"), false, new Random(1)::nextLong, TIME);
      journal.cluster.configure("a", PlacedJournal.settings("a", "a", false));
      startWith(journal, "a", disk);
      journal.cluster.elapse(Duration.ofSeconds(5));
      assertThat(journal.placement().toString())
          .startsWith("Waiting for a leader of journal-1-of-2");

      journal.cluster.crash("a");
      Files.createFile(disk.resolve("data/FOUNDING-journal"));
      startWith(journal, "a", disk);
      assertThat(journal.append("a", "2")).containsExactly("12", "2");
    }
  }

  @Test
  void a_journal_restored_under_another_cluster_name_works_but_serves_no_old_client()
      throws IOException {
    try (PlacedJournal journal = new PlacedJournal(1)) {
      journal.append(CLIENT, "1");
      journal.settle();
      List<Path> backups = new ArrayList<>();
      for (String group : List.of("journal", PartitionNames.placementGroupOf("journal"))) {
        Path backup = files.resolve(group + ".backup");
        journal.ask("a", own -> journal.member("a", group).backup(backup, LIMIT));
        backups.add(backup);
      }
      each("abc").forEach(journal::wipe);
      Path disk = Files.createDirectory(files.resolve("disk"));
      BackedUpGroups.of(backups, System.err::println)
          .restore(
              NodeId.of("a"), "trial", disk.resolve("data"), false, new Random(1)::nextLong, TIME);
      journal.cluster.configure(
          "a", PlacedJournal.settings("a", "a", false) + "pekko-raft.node.cluster = trial");
      startWith(journal, "a", disk);
      journal.cluster.elapse(Duration.ofSeconds(5));

      assertThat(journal.health("a").reason()).isEmpty();
      assertThat(journal.append("a", "2")).containsExactly("12");
      assertThat(journal.health(CLIENT).reason()).contains("was formed separately");
    }
  }
}
