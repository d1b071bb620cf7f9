package io.pekkoraft.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.JournalRefusedException.Reason;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a member refuses to use its own journal, which stores its log, if an event in the
 * journal is corrupt.
 */
@Tag("slow")
class DamagedJournalTest {
  @TempDir Path directory;

  @Test
  void a_corrupt_event_fails_recovery_and_the_error_names_the_persistence_id() throws Exception {
    RandomJournal journal = new RandomJournal(3);
    List<LogBatch> batches =
        List.of(journal.next(), journal.next(), journal.next(), journal.next());
    ActorSystem first = OurStores.system(directory);
    RecordingListener writing = new RecordingListener();
    PersistentJournal opened = open(first, writing);
    assertThat(writing.next()).isInstanceOf(RecoveredLog.class);
    for (int i = 0; i < batches.size(); i++) {
      opened.write(i, batches.get(i));
      assertThat(writing.next()).isEqualTo((long) i);
    }
    TestKit.shutdownActorSystem(first);
    damageEvent(3);

    ActorSystem second = OurStores.system(directory);
    try {
      RecordingListener refused = new RecordingListener();
      PersistentJournal unused = open(second, refused);
      assertThat(unused).isNotNull();
      assertThat(refused.next())
          .isInstanceOfSatisfying(
              JournalRefusedException.class,
              refusal -> assertThat(refusal.reason()).isEqualTo(Reason.NEEDS_REPAIR))
          .asString()
          .contains("NEEDS_REPAIR", "persistence id [pekko-raft|shop|orders|a] may be lost");
    } finally {
      TestKit.shutdownActorSystem(second);
    }
  }

  /**
   * A leader reads old entries from the journal to send them to a lagging follower. If a failed
   * read were ignored, an idle leader would never notice the damage, and the follower would keep
   * waiting.
   */
  @Test
  void damage_found_during_a_read_fails_the_journal() throws Exception {
    ActorSystem system = OurStores.system(directory);
    try {
      RecordingListener node = new RecordingListener();
      PersistentJournal opened = open(system, node);
      assertThat(node.next()).isInstanceOf(RecoveredLog.class);
      LogEntry entry =
          LogEntry.following(ChainHash.EMPTY, 1, 1, LogEntry.Kind.COMMAND, new byte[1]);
      opened.write(1, new LogBatch(new HardState(1, null), null, 0, List.of(entry)));
      assertThat(node.next()).isEqualTo(1L);
      damageEvent(2);

      opened.read(1, 1000);

      assertThat(node.next())
          .isInstanceOfSatisfying(
              JournalRefusedException.class,
              refusal -> assertThat(refusal.reason()).isEqualTo(Reason.NEEDS_REPAIR));
    } finally {
      TestKit.shutdownActorSystem(system);
    }
  }

  /** Flips a bit in the record of an event. */
  private void damageEvent(int number) throws IOException {
    Path segment = directory.resolve("log").resolve("0000000000000001.wal");
    byte[] bytes = Files.readAllBytes(segment);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int at = 0;
    for (int i = 0; i < number; i++) {
      at = text.indexOf("pekko-raft|shop|orders|a", at + 1);
    }
    at += 24 + 4; // skips the persistence id and the manifest, to reach the writer's UUID
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(at);
      file.write(bytes[at] ^ 1);
    }
  }

  private static PersistentJournal open(ActorSystem system, RecordingListener node) {
    return PersistentJournal.open(
        system, "journal", "pekko.actor.default-dispatcher", OurStores.settings(true), node);
  }
}
