package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.LIMIT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.member;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.readFromOwnMember;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A store shares RocksDB table files with the snapshot from which it was restored, so a damaged
 * file affects both.
 */
@Tag("slow")
class DamagedSharedTableTest {

  @Test
  void a_member_fetches_the_history_again_after_its_damaged_store_was_moved_away(
      @TempDir Path directory) throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      Diary diary = new Diary(ready(b), "1");
      await(diary.append("stored"));
      await(member(b).snapshot(LIMIT));
      await(diary.append(" logged"));
      readFromOwnMember(a);
      systems.kill("b");
      Path store = systems.data("b").resolve("group-journal/store");
      Files.move(store, directory.resolve("lost"));
      readFromOwnMember(systems.start("b", PATIENT));
      systems.kill("b");

      try (var files = Files.newDirectoryStream(store.resolveSibling("snapshots"), "file-*")) {
        for (Path file : files) {
          if ((int) Files.getAttribute(file, "unix:nlink") > 1) {
            Files.write(file, new byte[(int) Files.size(file)]);
          }
        }
      }
      Files.move(store, directory.resolve("damaged"));

      b = systems.start("b", PATIENT);
      readFromOwnMember(b);
      assertThat(await(new Diary(b, "1").read())).isEqualTo("stored logged");
    }
  }
}
