package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.LIMIT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A purge removes the store files that backups and snapshot transfers have left behind. */
@Tag("slow")
class PurgeTest {
  private static final String STORE_FILE = "glob:**/file-*";

  @Test
  void a_purge_deletes_the_files_of_a_backup_once_its_stream_is_closed(@TempDir Path directory)
      throws Exception {
    try (Systems systems = new Systems(directory, "a")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      Path snapshots = systems.data("a").resolve("group-journal/snapshots");
      await(new Diary(a, "1").append("stored"));

      try (InputStream backup = await(member(a).backup(LIMIT))) {
        assertThatThrownBy(() -> await(RaftJournal.get(a).purge(Duration.ofSeconds(10))))
            .hasCauseInstanceOf(TimeoutException.class);
        assertThat(snapshots).isDirectoryContaining(STORE_FILE);
        assertThat(backup.transferTo(OutputStream.nullOutputStream())).isPositive();
      }
      await(RaftJournal.get(a).purge(LIMIT));

      assertThat(snapshots).isDirectoryNotContaining(STORE_FILE);
      assertThat(await(member(a).backup(directory.resolve("next.backup"), LIMIT))).isPositive();
    }
  }

  @Test
  void a_purge_deletes_the_files_of_a_transfer_on_the_sender_and_the_receiver(
      @TempDir Path directory) throws Exception {
    try (Systems systems = new Systems(directory, "a", "b")) {
      ActorSystem<?> a = systems.start("a", PATIENT);
      ActorSystem<?> b = systems.start("b", PATIENT);
      await(new Diary(b, "1").append("stored"));
      await(member(b).snapshot(LIMIT));
      systems.kill("b");
      Files.move(systems.data("b").resolve("group-journal/store"), directory.resolve("lost"));
      b = systems.start("b", PATIENT);
      await(RaftJournal.get(b).whenReady(LIMIT));

      await(RaftJournal.get(a).purge(LIMIT));
      await(RaftJournal.get(b).purge(LIMIT));

      assertThat(systems.data("a").resolve("group-journal/snapshots"))
          .isDirectoryNotContaining(STORE_FILE);
      assertThat(systems.data("b").resolve("group-journal/snapshots"))
          .isDirectoryNotContaining(STORE_FILE);
      systems.kill("b");
      assertThat(await(new Diary(systems.start("b", PATIENT), "1").read())).isEqualTo("stored");
    }
  }

  private static RaftMember member(ActorSystem<?> system) {
    return RaftJournal.get(system).member().orElseThrow();
  }

  private static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(2 * LIMIT.toSeconds(), SECONDS);
  }
}
