package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.recovery.OpeningProgress;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A power loss during a write discards only the incomplete last batch. */
class WalTornBatchTest {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final String SEGMENT = SegmentFormat.fileName(1);

  /** The files before and after the last batch was written, and that batch's position. */
  private record LastBatch(Map<String, byte[]> without, Map<String, byte[]> with, int at, int end) {
    static LastBatch of(String payload) {
      LogFixture log = new LogFixture();
      log.write("a", 1, "one");
      log.write("b", 1, "other");
      log.write("a", 2, "two");
      Map<String, byte[]> without = log.storage.durable();
      int at = end(without);
      log.write("a", 3, payload);
      Map<String, byte[]> with = log.storage.durable();
      return new LastBatch(without, with, at, end(with));
    }

    private static int end(Map<String, byte[]> files) {
      byte[] segment = segment(files);
      int end = segment.length;
      while (segment[end - 1] == 0) {
        end--;
      }
      return end;
    }

    Map<String, byte[]> cutAt(int cut) {
      Map<String, byte[]> files = new HashMap<>(without);
      byte[] segment = segment(without).clone();
      System.arraycopy(segment(with), at, segment, at, cut - at);
      files.put(SEGMENT, segment);
      return files;
    }

    int sectors() {
      return (end - at) / SECTOR;
    }

    /**
     * Returns the files after a torn write: sector i of the batch is on disk only if bit i of
     * {@code kept} is set.
     */
    Map<String, byte[]> withSectors(long kept) {
      Map<String, byte[]> files = new HashMap<>(without);
      byte[] segment = segment(without).clone();
      for (int i = 0; i < sectors(); i++) {
        if ((kept >> i & 1) != 0) {
          System.arraycopy(segment(with), at + i * SECTOR, segment, at + i * SECTOR, SECTOR);
        }
      }
      files.put(SEGMENT, segment);
      return files;
    }
  }

  private static byte[] segment(Map<String, byte[]> files) {
    return Objects.requireNonNull(files.get(SEGMENT));
  }

  @Test
  void a_last_batch_that_is_torn_at_any_byte_is_discarded() {
    String payload = "p".repeat(1200);
    LastBatch batch = LastBatch.of(payload);
    assertThat(batch.sectors()).isGreaterThanOrEqualTo(3);

    for (int cut = batch.at(); cut < batch.end(); cut++) {
      LogFixture reopened = LogFixture.reopened(batch.cutAt(cut));
      assertThat(reopened.replay("a")).as("cut at %s", cut).containsExactly("1 one", "2 two");
      assertThat(reopened.replay("b")).containsExactly("1 other");
    }
    assertThat(LogFixture.reopened(batch.cutAt(batch.end())).replay("a"))
        .containsExactly("1 one", "2 two", "3 " + payload);
  }

  @ParameterizedTest
  @ValueSource(strings = {"x", "\0"})
  void a_last_batch_that_loses_any_of_its_sectors_is_discarded_unless_they_held_only_zeros(
      String filling) {
    String payload = filling.repeat(3000);
    LastBatch batch = LastBatch.of(payload);
    long all = (1L << batch.sectors()) - 1;

    for (long kept = 0; kept < all; kept++) {
      Map<String, byte[]> torn = batch.withSectors(kept);
      // If only all-zero sectors are lost, the batch is still intact.
      boolean isIntact = Arrays.equals(segment(torn), segment(batch.with()));
      assertThat(LogFixture.reopened(torn).replay("a"))
          .as("kept sectors %s", Long.toBinaryString(kept))
          .isEqualTo(
              isIntact ? List.of("1 one", "2 two", "3 " + payload) : List.of("1 one", "2 two"));
    }
  }

  @Test
  void a_torn_batch_is_wiped_so_that_its_remains_never_come_back() {
    LastBatch batch = LastBatch.of("p".repeat(3000));
    // Without the wiping, the surviving sectors of the torn batch would lie behind the next batch
    // that is written. The first mask leaves a gap between the new batch and those sectors, and the
    // second mask leaves none.
    for (long kept : new long[] {~1L & ~4L, ~1L}) {
      LogFixture first = LogFixture.reopened(batch.withSectors(kept));
      assertThat(first.write("a", 3, "another three").succeeded()).isTrue();

      LogFixture second = LogFixture.reopened(first.storage.durable());
      assertThat(second.replay("a")).containsExactly("1 one", "2 two", "3 another three");
    }
  }

  @Test
  void recovery_makes_an_unflushed_last_batch_durable() {
    LogFixture log = new LogFixture();
    log.write("a", 1, "one");
    Map<String, byte[]> killed = new HashMap<>();
    log.storage.beforeFlush(() -> killed.putAll(log.storage.content()));
    log.write("a", 2, "in memory only");

    // Only the process was killed, so the next process still reads the unflushed data.
    LogFixture next = LogFixture.reopened(killed);
    assertThat(next.storage.calls()).contains("flush " + SEGMENT);
    assertThat(next.replay("a")).containsExactly("1 one", "2 in memory only");
  }

  /**
   * A seal is the empty batch that ends a segment. The process is killed between writing a seal and
   * flushing it. A later start that finds a batch in the next segment assumes that the seal was
   * durable, and treats a missing seal as damage. So recovery has to flush the seal before it
   * writes such a batch.
   */
  @Test
  void recovery_makes_an_unflushed_seal_durable() throws IOException {
    MemoryStorage storage = new MemoryStorage();
    LogFixture killed = new LogFixture(storage);
    storage.beforeFlush(() -> {
      if (endsWithASeal(segment(storage.content()))) {
        throw new IllegalStateException("killed");
      }
    });
    List<String> confirmed = new ArrayList<>();
    int number = 1;
    while (killed.write("a", number, "one of many".repeat(90)).succeeded()) {
      confirmed.add(number++ + " " + "one of many".repeat(90));
      assertThat(number).isLessThan(100);
    }
    assertThat(killed.store.ended()).hasRootCauseMessage("killed");
    assertThat(endsWithASeal(segment(storage.durable()))).isFalse();

    storage.beforeFlush(() -> {});
    LogFixture next = new LogFixture(storage);
    assertThat(next.write("a", number, "behind the seal").succeeded()).isTrue();
    confirmed.add(number + " behind the seal");
    Map<String, byte[]> files = storage.durable();
    RecoveredWal read =
        WalRecovery.recoverOrSalvage(MemoryStorage.of(files), new OpeningProgress());
    assertThat(Objects.requireNonNull(read).isSalvaged())
        .as("whether the log was treated as damaged")
        .isFalse();
    assertThat(LogFixture.reopened(files).replay("a")).isEqualTo(confirmed);
  }

  private static boolean endsWithASeal(byte[] segment) {
    for (int at = SECTOR; at + SECTOR <= segment.length; at += SECTOR) {
      if (BatchHeader.isIntact(segment, at)
          && BatchHeader.decode(segment, at).kind() == BatchHeader.SEAL) {
        return true;
      }
    }
    return false;
  }
}
