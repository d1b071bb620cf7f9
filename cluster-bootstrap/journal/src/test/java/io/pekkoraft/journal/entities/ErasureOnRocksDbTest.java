package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches the real files of three members for erased data. */
@Tag("slow")
class ErasureOnRocksDbTest {
  /** A random text, so that compression cannot hide it from the search. */
  private static final String EVENT = "Zq8Xw3Kv7Jp1Ym5T";

  private static final String STATE = "Hd4Rb9Nc2Lf6Gs0W";

  @Test
  void no_file_of_any_member_contains_the_erased_data(@TempDir Path directory) {
    List<String> nodes = List.of("a", "b", "c");
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      List<ActorSystem<Void>> all = nodes.stream().map(id -> systems.start(id, PATIENT)).toList();
      all.forEach(system -> await(RaftJournal.get(system).whenReady(LIMIT)));
      ActorSystem<?> a = all.get(0);
      makeLarge(a);
      await(new Diary(a, "kept").append("kept"));
      Diary diary = new Diary(a, "1", RetentionCriteria.snapshotEvery(1, 2));
      await(diary.append(EVENT));
      await(diary.append("more"));
      await(new Note(a, "1").append(STATE));
      for (ActorSystem<?> system : all) {
        await(RaftJournal.get(system).purge(LIMIT));
      }
      for (String id : nodes) {
        for (String text : List.of(EVENT, STATE)) {
          assertThat(DataFileSearch.find(systems.data(id), text))
              .anyMatch(file -> file.endsWith(".wal"))
              .anyMatch(file -> file.endsWith(".sst"));
        }
      }
      await(RaftJournal.get(a).members().get(0).backup(directory.resolve("old.backup"), LIMIT));

      Erasure erasure =
          await(
              JournalAdmin.get(all.get(1))
                  .erase(List.of("Diary|1", "Note|1"), LIMIT.multipliedBy(2)));

      assertThat(erasure.unfinished()).isEmpty();
      assertThat(erasure.cleanedNodes()).isEqualTo(nodes);
      assertThat(DataFileSearch.find(directory, EVENT)).containsExactly("old.backup");
      assertThat(DataFileSearch.find(directory, STATE)).containsExactly("old.backup");
      systems.kill("c");
      ActorSystem<?> c = systems.start("c", PATIENT);
      await(RaftJournal.get(c).whenReady(LIMIT));
      assertThat(await(new Diary(c, "kept").read())).isEqualTo("kept");
    }
  }

  @Test
  void an_erasure_reports_the_old_directory_that_a_restore_has_kept(@TempDir Path directory)
      throws IOException {
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      await(new Diary(a, "1").append(EVENT));
      Path backup = directory.resolve("old.backup");
      await(RaftJournal.get(a).members().get(0).backup(backup, LIMIT));
      systems.kill("a");
      BackedUpGroups.of(List.of(backup), why -> {})
          .restore(NodeId.of("a"), "", systems.data("a"), true, new Random(1)::nextLong);
      a = systems.start("a", PATIENT);
      await(RaftJournal.get(a).whenReady(LIMIT));

      Erasure erasure = await(JournalAdmin.get(a).erase(List.of("Diary|1"), LIMIT));
      assertThat(erasure.unfinished()).singleElement().asString().contains("a.kept-1");
      assertThat(DataFileSearch.find(systems.data("a"), EVENT)).isEmpty();

      Path old = systems.data("a").resolveSibling("a.old");
      Files.move(old.resolveSibling("a.kept-1"), old);
      assertThat(await(JournalAdmin.get(a).erase(List.of("Diary|1"), LIMIT)).unfinished())
          .singleElement()
          .asString()
          .contains("a.old");
      Files.move(old, directory.resolve("taken away"));
      assertThat(await(JournalAdmin.get(a).erase(List.of("Diary|1"), LIMIT)).unfinished())
          .isEmpty();
    }
  }

  /**
   * Grows the store, because members with a large store retain more of their log for lagging peers.
   * The erasure must remove the data from that retained log too.
   */
  private static void makeLarge(ActorSystem<?> system) {
    Random random = new Random(1);
    byte[] noise = new byte[600_000];
    for (int i = 0; i < 50; i++) {
      random.nextBytes(noise);
      await(new Diary(system, "large" + i).append(Base64.getEncoder().encodeToString(noise)));
    }
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(3, TimeUnit.MINUTES).join();
  }
}
