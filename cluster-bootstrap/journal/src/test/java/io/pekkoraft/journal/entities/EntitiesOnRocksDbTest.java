package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.INCLUDE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.BatchingJournalClient;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.client.JournalClientSettings;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.snapshot.BackupFile;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests entities on RocksDB, with real actor systems, sockets and files. */
@Tag("slow")
class EntitiesOnRocksDbTest {
  static final Duration LIMIT = Duration.ofSeconds(90);
  static final String PATIENT =
      INCLUDE
          + """
          pekko-raft.election-timeout = 2 s
          pekko-raft.request-timeout = 90 s
          pekko-raft.journal.events.recovery-event-timeout = 90 s
          pekko-raft.journal.state.recovery-timeout = 90 s
          """;

  @Test
  void entities_survive_a_restart_a_lost_store_a_recovery_and_a_restore(@TempDir Path directory)
      throws Exception {
    Path backup = directory.resolve("journal.backup");
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      systems.start("b", PATIENT);
      Diary diary = new Diary(ready(a), "1");
      await(diary.append("stored"));
      await(new Note(a, "1").append("note"));
      await(member(a).backup(backup, LIMIT));
      await(diary.append(" committed"));
      await(member(a).snapshot(LIMIT));
      await(diary.append(" logged"));
      assertThat(systems.data("a").resolve("group-journal/store")).isNotEmptyDirectory();

      systems.kill("a");
      systems.kill("b");
      Path behind = directory.resolve("behind");
      copyTree(systems.data("a"), behind);
      a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      assertEntities(a, "stored committed logged");

      assertEntities(b, "stored committed logged");
      await(member(b).snapshot(LIMIT));
      systems.kill("b");
      Files.move(systems.data("b").resolve("group-journal/store"), directory.resolve("damaged"));
      assertEntities(systems.start("b", PATIENT), "stored committed logged");

      await(member(a).snapshot(LIMIT));
      systems.kill("a");
      systems.kill("b");
      PrintStream warnings = System.err;
      Files.move(behind.resolve("group-journal/store"), directory.resolve("earlier"));
      copyTree(
          systems.data("a").resolve("group-journal/store"), behind.resolve("group-journal/store"));
      assertThatThrownBy(() -> LostMajority.of(List.of(behind), warnings))
          .hasMessageContainingAll("which its log lacks", "Keep this directory");

      try (LostMajority lost = LostMajority.of(List.of(systems.data("a")), warnings)) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      assertEntities(systems.start("a", PATIENT), "stored committed logged");

      systems.kill("a");
      BackedUpGroups.of(List.of(backup), why -> {})
          .restore(NodeId.of("a"), "", systems.data("a"), true, new Random(2)::nextLong);
      assertEntities(systems.start("a", PATIENT), "stored");
    }
  }

  @Test
  void an_incremental_snapshot_is_backed_up_fetched_recovered_and_restored(@TempDir Path directory)
      throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      await(new Note(ready(a), "1").append("note"));
      await(member(a).incrementalBackup(backups.resolve("1.backup"), LIMIT));
      await(new Diary(a, "1").append("stored"));
      await(member(a).incrementalBackup(backups.resolve("2.backup"), LIMIT));
      assertThat(backups.resolve("2.backup.files"))
          .isDirectoryContaining(EntitiesOnRocksDbTest::isShared);
      BackupFile.delete(backups.resolve("1.backup"));

      Path store = systems.data("b").resolve("group-journal/store");
      commitBetweenWrites(b, "first");
      systems.kill("b");
      Files.move(store, directory.resolve("lost"));
      assertEntities(systems.start("b", PATIENT), "stored");
      systems.kill("b");

      // The member later restarts on an older copy of its store. It must then reuse the table files
      // that it got in the first snapshot transfer.
      Path older = directory.resolve("older");
      Path table = copyAndLinkOldestTable(store, older);
      commitBetweenWrites(systems.start("b", PATIENT), "second");
      Path snapshots = store.resolveSibling("snapshots");
      Systems.await(
          "the fetched snapshot is deleted",
          () -> Stream.of(snapshots.toFile().list()).noneMatch(name -> name.startsWith("file-")));
      systems.kill("b");
      Files.move(store, directory.resolve("newer"));
      Files.move(older, store);
      assertEntities(systems.start("b", PATIENT), "stored");
      assertThat(Files.isSameFile(table, store.resolve("work").resolve(table.getFileName())))
          .isTrue();
      systems.kill("a");
      systems.kill("b");

      // Without the store, the recovery depends on the files of the fetched snapshot.
      Files.move(store, directory.resolve("lost-again"));
      PrintStream warnings = System.err;
      try (LostMajority lost = LostMajority.of(List.of(systems.data("b")), warnings)) {
        lost.recoverInPlace(new Random(1)::nextLong);
      }
      assertEntities(systems.start("b", PATIENT), "stored");
      systems.kill("b");

      BackedUpGroups found = BackedUpGroups.of(List.of(backups), why -> {});
      assertThat(found.describe()).singleElement().asString().endsWith("2.backup");
      found.restore(NodeId.of("a"), "", systems.data("a"), true, new Random(2)::nextLong);
      assertEntities(systems.start("a", PATIENT), "stored");
    }
  }

  /**
   * Writes so much that a snapshot transfer needs several parts. Then commits the store, and writes
   * one more event.
   */
  private static void commitBetweenWrites(ActorSystem<?> system, String id) throws Exception {
    Diary diary = new Diary(ready(system), id);
    SplittableRandom random = new SplittableRandom(1);
    byte[] noise = new byte[200_000];
    for (int i = 0; i < 6; i++) {
      random.nextBytes(noise);
      await(diary.append(HexFormat.of().formatHex(noise)));
    }
    await(member(system).snapshot(LIMIT));
    await(diary.append("logged"));
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path file : all.sorted().toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /** Copies a store, and returns a hard link to the oldest table file in the copy. */
  private static Path copyAndLinkOldestTable(Path store, Path copy) throws IOException {
    List<Path> tables = new ArrayList<>();
    try (Stream<Path> all = Files.walk(store)) {
      for (Path file : all.sorted().toList()) {
        tables.add(Files.copy(file, copy.resolve(store.relativize(file))));
      }
    }
    tables.removeIf(file -> !file.toString().endsWith(".sst"));
    return Files.createLink(copy.resolveSibling(tables.get(0).getFileName()), tables.get(0));
  }

  private static boolean isShared(Path file) {
    try {
      return (int) Files.getAttribute(file, "unix:nlink") > 1;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void a_leader_replaces_its_store_when_a_query_a_command_or_a_restart_finds_damage(
      @TempDir Path directory) throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      byte[] noise = new byte[200_000];
      new Random(1).nextBytes(noise);
      String text = HexFormat.of().formatHex(noise);
      await(new Diary(ready(a), "1").append(text));
      String name = member(a).leadership() != null ? "a" : "b";
      ActorSystem<?> leader = name.equals("a") ? a : b;
      Path store = systems.data(name).resolve("group-journal/store");

      readFromOwnMember(leader); // so that the store's commit includes the event
      await(member(leader).snapshot(LIMIT));
      damage(store, ".sst");
      assertThat(await(new Diary(leader, "1").read())).isEqualTo(text);
      readFromOwnMember(leader);
      assertThat(store.resolve("damaged-1-format")).exists();

      Note note = new Note(leader, "1");
      await(note.append(text));
      readFromOwnMember(
          leader); // the member may be a follower now, so wait until it has applied the write
      await(member(leader).snapshot(LIMIT));
      damage(store, ".sst");
      assertThat(await(note.append("!"))).isEqualTo(text + "!"); // reads the damaged table
      assertThat(await(new Note(leader, "1").read())).isEqualTo(text + "!");
      readFromOwnMember(leader);
      assertThat(store.resolve("damaged-2-format")).exists();

      systems.kill(name);
      damage(store, "place");
      ActorSystem<?> restarted = systems.start(name, PATIENT);
      assertThat(await(new Diary(restarted, "1").read())).isEqualTo(text);
      readFromOwnMember(restarted);
      assertThat(store.resolve("damaged-3-format")).exists();
    }
  }

  @Test
  void entities_keep_working_when_each_member_has_a_different_damaged_table(@TempDir Path directory)
      throws Exception {
    List<String> names = List.of("a", "b", "c");
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      List<ActorSystem<?>> nodes = new ArrayList<>();
      names.forEach(name -> nodes.add(systems.start(name, PATIENT)));
      byte[] noise = new byte[20_000];
      new Random(1).nextBytes(noise);
      String text = HexFormat.of().formatHex(noise);
      for (String id : List.of("a", "b", "c", "newest")) {
        // Each table file gets three diaries. The test later damages the file in the middle, which
        // hits the second diary. The first and last diary are padding, so that lookups of other ids
        // do not read the damaged block.
        for (String part : List.of("0", "1", "2")) {
          await(new Diary(ready(nodes.get(0)), id + part).append(text));
        }
        for (ActorSystem<?> node : nodes) {
          readFromOwnMember(node);
          await(member(node).snapshot(LIMIT));
        }
      }
      for (int i = 0; i < names.size(); i++) {
        Path work = systems.data(names.get(i)).resolve("group-journal/store/work");
        try (Stream<Path> all = Files.list(work)) {
          flipInTheMiddle(
              all.filter(file -> file.toFile().length() > noise.length).sorted().toList().get(i));
        }
        systems.kill(names.get(i)); // the restart empties RocksDB's cache
      }
      nodes.clear();
      names.forEach(name -> nodes.add(systems.start(name, PATIENT)));
      for (ActorSystem<?> node : nodes) {
        ready(node);
      }

      assertThat(await(new Diary(nodes.get(2), "c1").read())).isEqualTo(text);
      for (ActorSystem<?> node : nodes) {
        Systems.await(
            "the member has found its damage, and goes on",
            () ->
                member(node)
                    .status()
                    .toCompletableFuture()
                    .join()
                    .reason()
                    .contains("keeps running"));
      }
      for (ActorSystem<?> node : nodes) {
        await(new Diary(node, "new").append("x"));
      }
    }
  }

  /** In the store's last commit, flips a bit in the middle of each file with the given suffix. */
  private static void damage(Path store, String suffix) throws Exception {
    try (var commits = Files.newDirectoryStream(store, "commit-*");
        var files = Files.newDirectoryStream(commits.iterator().next(), "*" + suffix)) {
      for (Path path : files) {
        flipInTheMiddle(path);
      }
    }
  }

  private static void flipInTheMiddle(Path path) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(file.length() / 2);
      int old = file.read();
      file.seek(file.length() / 2);
      file.write(old ^ 1);
    }
  }

  private static void assertEntities(ActorSystem<?> system, String events) throws Exception {
    readFromOwnMember(system);
    assertThat(await(new Diary(system, "1").read())).isEqualTo(events);
    assertThat(await(new Note(system, "1").read())).isEqualTo("note");
  }

  /**
   * Waits until the local member has caught up, and reads a diary from its store. A read by an
   * entity would not prove that, because it may go to another member.
   */
  static void readFromOwnMember(ActorSystem<?> system) throws Exception {
    JournalClientSettings settings = JournalClientSettings.of(LIMIT, 1 << 20);
    JournalClient client =
        new BatchingJournalClient(system, EpochRoute.to(member(ready(system))), settings);
    try {
      await(client.eventsOf("Diary|1", 1, Long.MAX_VALUE, 10, ReadConsistency.linearizable()));
    } finally {
      client.close();
    }
  }

  static ActorSystem<?> ready(ActorSystem<?> system) throws Exception {
    await(RaftJournal.get(system).whenReady(LIMIT));
    return system;
  }

  static RaftMember member(ActorSystem<?> system) {
    return RaftJournal.get(system).member().orElseThrow();
  }

  static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(LIMIT.toSeconds() + 10, SECONDS);
  }
}
