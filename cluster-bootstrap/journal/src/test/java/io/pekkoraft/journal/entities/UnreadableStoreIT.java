package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.LIMIT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.member;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.readFromOwnMember;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets reads of RocksDB's tables fail, in a process that preloads {@code unreadable.c}. It needs
 * Linux and gcc: {@code mvn -pl cluster-bootstrap/journal -am verify -Dtest=None
 * -Dit.test=UnreadableStoreIT}.
 */
@Tag("extended")
@Tag("journal")
class UnreadableStoreIT {
  private static final String SETTINGS = PATIENT + "pekko-raft.election-timeout = 1 s\n";
  private static final int READABLE = 0600;
  private static final int UNREADABLE = 01600;

  enum Fault {
    OUTAGE_UNDER_ALL_MEMBERS,
    OUTAGE_WHILE_ALL_MEMBERS_START,
    BAD_BLOCKS_OF_ONE_MEMBER
  }

  @ParameterizedTest
  @EnumSource
  void writes_and_backups_work_again_without_a_restart(Fault fault, @TempDir Path directory)
      throws IOException {
    Path source = directory.resolve("unreadable.c");
    Path library = directory.resolve("unreadable.so");
    try (InputStream text = UnreadableStoreIT.class.getResourceAsStream("unreadable.c")) {
      Files.copy(Objects.requireNonNull(text), source);
    }
    Program.of("gcc", "-shared", "-fPIC", "-o", library, source).output();

    String output =
        Program.java(UnreadableStoreIT.class, "-XX:TieredStopAtLevel=1")
            .variable("LD_PRELOAD", library)
            .with(fault, directory)
            .output(Duration.ofMinutes(3));

    assertThat(output)
        .contains(fault == Fault.BAD_BLOCKS_OF_ONE_MEMBER ? "replaced: [a]" : "replaced: []");
  }

  public static void main(String[] arguments) throws Exception {
    Fault fault = Fault.valueOf(arguments[0]);
    Path directory = Path.of(arguments[1]);
    List<String> ids = List.of("a", "b", "c");
    List<String> victims = fault == Fault.BAD_BLOCKS_OF_ONE_MEMBER ? List.of("a") : ids;
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      List<ActorSystem<Void>> all = start(systems, ids);
      // RocksDB may rewrite the oldest table from its cache at any time, but not the one above it.
      Diary diary = new Diary(ready(all.get(0)), "1");
      for (String text : List.of("stored", " twice")) {
        await(diary.append(text));
        for (ActorSystem<Void> system : all) {
          readFromOwnMember(system);
          await(member(system).snapshot(LIMIT));
        }
      }
      ids.forEach(systems::kill); // empties the caches

      if (fault != Fault.OUTAGE_WHILE_ALL_MEMBERS_START) {
        all = start(systems, ids);
        for (ActorSystem<Void> system : all) {
          ready(system);
        }
      }
      setMode(systems, victims, UNREADABLE);
      if (fault == Fault.OUTAGE_WHILE_ALL_MEMBERS_START) {
        all = start(systems, ids);
      }
      for (ActorSystem<Void> system : all.subList(0, victims.size())) {
        var unused = member(system).backup(newBackup(directory), LIMIT);
      }
      if (fault == Fault.BAD_BLOCKS_OF_ONE_MEMBER) {
        Systems.await("a replaces its store", () -> isReplaced(systems, "a"));
      } else {
        for (ActorSystem<Void> system : all) {
          Systems.await("the member reports damage", () -> reportsDamage(system));
        }
        setMode(systems, victims, READABLE);
      }

      for (ActorSystem<Void> system : all) {
        Systems.await("the damage is gone", () -> !reportsDamage(system));
        readFromOwnMember(system);
        await(member(system).backup(newBackup(directory), LIMIT));
      }
      assertThat(await(new Diary(all.get(0), "1").append("!"))).isEqualTo("stored twice!");
      System.out.println(
          "replaced: " + ids.stream().filter(id -> isReplaced(systems, id)).toList());
    }
  }

  private static List<ActorSystem<Void>> start(Systems systems, List<String> ids) {
    return ids.stream().map(id -> systems.start(id, SETTINGS)).toList();
  }

  private static Path newBackup(Path directory) throws IOException {
    return Files.createTempDirectory(directory, "backups").resolve("journal.backup");
  }

  private static boolean reportsDamage(ActorSystem<?> system) {
    RaftStatus status = member(system).why().toCompletableFuture().join().status();
    return (status.reason() + status.stopped()).contains("counts as damaged");
  }

  private static boolean isReplaced(Systems systems, String id) {
    return Files.exists(store(systems, id).resolve("damaged-1-format"));
  }

  private static void setMode(Systems systems, List<String> ids, int mode) throws IOException {
    List<Path> tables = new ArrayList<>();
    for (String id : ids) {
      try (Stream<Path> files = Files.walk(store(systems, id))) {
        files.filter(file -> file.toString().matches(".*/commit-\\d+/.*sst")).forEach(tables::add);
      }
    }
    for (Path table : tables) {
      Files.setAttribute(table, "unix:mode", mode);
    }
  }

  private static Path store(Systems systems, String id) {
    return systems.data(id).resolve("group-journal/store");
  }
}
