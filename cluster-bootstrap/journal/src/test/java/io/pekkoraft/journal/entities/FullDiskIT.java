package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.LIMIT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.await;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.member;
import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.ready;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.persistence.wal.WalStores;
import io.pekkoraft.testing.Program;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.Recovery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a one-member journal whose RocksDB store is on a small file system that fills up. The test
 * mounts that file system, so run it as root: {@code mvn -pl cluster-bootstrap -am verify
 * -Dtest=None -Dit.test=FullDiskIT}.
 */
@Tag("extended")
@Tag("machine")
class FullDiskIT {
  private static final String SETTINGS =
      PATIENT
          + """
          pekko-raft.election-timeout = 500 ms
          pekko-raft.persistence.journal { segment-size = 2 MiB, free-space-reserve = 1 MiB }
          """;

  /** Turns off the low-space check, which would reject writes before they reach the full disk. */
  private static final String NEVER_LOW =
      "pekko-raft.persistence.journal { free-space-reserve = 0, free-space-margin = 0 }\n";

  @TempDir Path mount;
  private final SplittableRandom random = new SplittableRandom(1);

  @BeforeEach
  void mount() {
    Program.of(List.of("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", mount.toString()))
        .output();
  }

  @AfterEach
  void unmount() {
    Program.of(List.of("umount", mount.toString())).output();
  }

  @Test
  void the_member_resumes_after_its_store_or_its_log_has_run_out_of_space() throws Exception {
    try (Systems systems = new Systems(mount, "a")) {
      ActorSystem<?> a = ready(systems.start("a", SETTINGS + NEVER_LOW));
      await(new Diary(a, "1").append("committed"));
      await(member(a).snapshot(LIMIT));
      await(new Diary(a, "1").append(" logged"));

      Path other = fill();
      assertThatThrownBy(() -> await(member(a).snapshot(LIMIT))).hasMessageContaining("is full");
      await(new Diary(a, "2").append("waits in the heap"));
      CompletableFuture<String> read = new Diary(a, "2").read().toCompletableFuture();
      Systems.await("the member stops applying", () -> reason(a).contains("goes on by itself"));
      Files.delete(other);
      assertThat(await(read)).isEqualTo("waits in the heap");
      await(member(a).snapshot(LIMIT));

      fill();
      List<String> texts = List.of(noise(), noise(), noise(), noise(), noise(), noise(), noise());
      var written = texts.stream().map(text -> new Diary(a, idOf(text)).append(text)).toList();
      Systems.await("the log waits", () -> reason(a).contains("has not finished a write"));
      Files.delete(other);
      for (int i = 0; i < texts.size(); i++) {
        assertThat(await(written.get(i))).isEqualTo(texts.get(i));
      }
      await(RaftJournal.get(a).purge(LIMIT));

      systems.kill("a");
      ActorSystem<?> again = ready(systems.start("a", SETTINGS));
      assertThat(await(new Diary(again, "1").read())).isEqualTo("committed logged");
      for (String text : texts) {
        assertThat(await(new Diary(again, idOf(text)).read())).isEqualTo(text);
      }

      fill();
      Systems.await("the disk is low", () -> reason(again).contains("low on space"));
      Files.delete(other);
    }
  }

  @Test
  void a_process_that_starts_on_a_full_disk_resumes_when_space_is_freed() throws Exception {
    Path other = Files.write(mount.resolve("other"), new byte[63 << 20]);
    try (Systems systems = new Systems(mount, "a")) {
      ActorSystem<?> a = systems.start("a", SETTINGS);
      Systems.await("the log waits", WalStores.get(a.classicSystem())::waitsForRoom);
      assertThat(reason(a)).contains("is starting", "low on space");

      Files.delete(other);
      assertThat(await(new Diary(ready(a), "1").append("x"))).isEqualTo("x");
    }
  }

  @Test
  void a_journal_that_has_filled_its_disk_resumes_after_a_deletion_and_a_purge() throws Exception {
    Program.of("mount", "-o", "remount,size=512m", mount).output();
    try (Systems systems = new Systems(mount, "a")) {
      ActorSystem<?> a =
          ready(
              systems.start(
                  "a", PATIENT + "pekko-raft.persistence.journal.free-space-reserve = 16 MiB"));
      await(new Diary(a, "1").append("kept"));
      ClassicEntity filler = new ClassicEntity(a);
      assertThat(filler.nextNote()).isEqualTo("recovered");
      String note;
      do {
        byte[] event = new byte[500_000];
        random.nextBytes(event);
        filler.run(actor -> actor.write(event));
        Waiting.letPass(Duration.ofMillis(10)); // slows the writes to suit the small disk
        note = filler.nextNote();
      } while (note.startsWith("stored"));
      assertThat(note).startsWith("failed");
      assertThat(reason(a)).contains("low on space");
      assertThat(await(new Diary(a, "1").read())).isEqualTo("kept");

      ClassicEntity eraser = new ClassicEntity(a, Recovery.none());
      assertThat(eraser.nextNote()).isEqualTo("recovered");
      eraser.run(actor -> actor.deleteMessages(actor.lastSequenceNr()));
      assertThat(eraser.nextNote()).isEqualTo("deleted");
      await(RaftJournal.get(a).purge(LIMIT));

      Systems.await("a write is accepted", () -> isWritten(new Diary(a, "1"), " and more"));
      assertThat(await(new Diary(a, "1").read())).isEqualTo("kept and more");
      assertThat(Files.getFileStore(mount).getUsableSpace()).isGreaterThan(400L << 20);
    }
  }

  private static boolean isWritten(Diary diary, String event) {
    CompletableFuture<String> text = diary.append(event);
    Systems.await("an answer", () -> text.isDone() || diary.isStopped());
    return text.isDone();
  }

  private String noise() {
    byte[] bytes = new byte[400_000];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String idOf(String text) {
    return text.substring(0, 16);
  }

  private static String reason(ActorSystem<?> system) {
    return member(system).why().toCompletableFuture().join().status().reason();
  }

  private Path fill() {
    Path file = mount.resolve("other");
    assertThatThrownBy(
            () -> {
              try (OutputStream out = Files.newOutputStream(file)) {
                while (true) {
                  out.write(new byte[4096]);
                }
              }
            })
        .isInstanceOf(IOException.class);
    return file;
  }
}
