package io.pekkoraft.persistence.wal.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.ByteFields;
import io.pekkoraft.persistence.wal.format.LogEnd;
import io.pekkoraft.persistence.wal.format.ReadBuffer;
import io.pekkoraft.persistence.wal.format.RecordFormat;
import io.pekkoraft.persistence.wal.format.SectorStamps;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.recovery.SegmentSalvage;
import io.pekkoraft.persistence.wal.recovery.SegmentScanner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests recycled segments. When the log drops a segment, it keeps the file as a <em>spare</em>, and
 * reuses it for a later segment. Although the file still has its old content, the log must be able
 * to distinguish torn writes from damage. To recognize the old content, the new segment stores a
 * checksum of each old sector, called a <em>stamp</em>.
 */
@Tag("slow")
class WalRecycleTest {
  private static final int SECTOR = BatchHeader.SECTOR;
  private static final int EMPTY_RECORD = RecordFormat.encodedLength(LogFixture.event("a", 1, ""));

  /** The payload patterns of the events. */
  enum Filling {
    /** No two sectors are equal. */
    DIFFERENT,
    /** Most new sectors equal the old sectors that they overwrite. */
    CONSTANT,
    ZEROS,
    /** A random mix of the three patterns above. */
    MIXED,
    /** The last sector of each batch contains only padding and the end marker. */
    SECTOR_ALIGNED;

    String text(int number) {
      return switch (this) {
        case DIFFERENT -> different(number);
        case CONSTANT -> "x".repeat(3000);
        case ZEROS -> "\0".repeat(3000);
        case MIXED ->
            List.of(DIFFERENT, CONSTANT, ZEROS).get(new Random(number).nextInt(3)).text(number);
        case SECTOR_ALIGNED -> "x".repeat(5 * SECTOR - BatchHeader.BYTES - EMPTY_RECORD);
      };
    }

    private static String different(int number) {
      StringBuilder text = new StringBuilder();
      new Random(number).ints(3000, 32, 127).forEach(text::appendCodePoint);
      return text.toString();
    }
  }

  @Test
  void a_dropped_segment_is_recycled() throws IOException {
    RecycledLog recycled = RecycledLog.of(Filling.DIFFERENT::text);
    recycled.log.storage.calls().clear();
    for (int i = 0; i < 100; i++) {
      recycled.write();
      assertThat(recycled.log.storage.list().stream().filter(SegmentFormat::isTemporary))
          .hasSizeLessThanOrEqualTo(2);
    }
    assertThat(recycled.log.storage.calls())
        .anyMatch(call -> call.matches("rename [0-9a-f]{16}\\.wal"))
        .as("no file was deleted, so the segments have reused old files")
        .noneMatch(call -> call.startsWith("delete"));
    List<String> events = recycled.log.replay("a");
    LogFixture reopened = LogFixture.reopened(recycled.files());
    assertThat(reopened.replay("a")).isEqualTo(events).isNotEmpty();
    assertThat(reopened.storage.list()).noneMatch(SegmentFormat::isTemporary);
  }

  @Test
  void a_spare_file_is_durably_renamed_before_it_is_overwritten() throws IOException {
    List<String> calls = RecycledLog.of(Filling.DIFFERENT::text).log.storage.calls();
    int spared = 0;
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).matches("rename .*\\.wal\\.tmp")) {
        assertThat(calls.get(i + 1)).isEqualTo("sync");
        spared++;
      }
    }
    assertThat(spared).isGreaterThan(3);
  }

  @Test
  void a_stale_batch_after_the_last_one_is_treated_as_the_end_of_the_log() throws IOException {
    RecycledLog recycled = RecycledLog.of(Filling.DIFFERENT::text);
    byte[] segment = RecycledLog.bytes(recycled.files(), recycled.newest());
    int end = RecycledLog.end(recycled.files(), recycled.newest());
    assertThat(BatchHeader.isIntact(segment, end)).isTrue();
    assertThat(BatchHeader.decode(segment, end).segment())
        .isLessThan(SegmentFormat.number(recycled.newest()));

    LogFixture reopened = LogFixture.reopened(recycled.files());
    assertThat(reopened.store.lost()).isEmpty();
    assertThat(reopened.replay("a")).isEqualTo(recycled.log.replay("a"));
  }

  @ParameterizedTest
  @EnumSource
  void a_last_batch_that_loses_any_of_its_sectors_is_discarded_and_not_reported_as_damage(
      Filling filling) throws IOException {
    RecycledLog recycled = RecycledLog.of(filling::text);
    for (int round = 0; round < 3; round++) {
      RecycledLog.Last last = recycled.writeLast();
      String text = filling.text(recycled.highest());
      int whole = assertCutOffOrWhole(last, recycled.highest() + " " + text);
      // If a sector already had the content that was written to it, the batch is intact whether or
      // not that sector's write reached the disk.
      int alike = last.header().zeroSectors() + last.header().stampedSectors();
      if (filling != Filling.MIXED) {
        assertThat(whole).isEqualTo(1 << alike);
        assertThat(alike > 0).isEqualTo(filling != Filling.DIFFERENT);
      }
    }
  }

  /**
   * Simulates torn writes: for every subset of the last batch's sectors, reopens a log in which
   * only that subset has reached the disk. Returns the number of subsets that leave the batch
   * intact.
   */
  private static int assertCutOffOrWhole(RecycledLog.Last last, String newest) {
    List<String> without = LogFixture.reopened(last.without()).replay("a");
    List<String> with = new ArrayList<>(without);
    with.add(newest);
    int whole = 0;
    for (long kept = 0; kept < 1L << last.sectors(); kept++) {
      LogFixture reopened = LogFixture.reopened(last.withSectors(kept));
      assertThat(reopened.store.lost()).as("kept %s", kept).isEmpty();
      boolean arrived = arrived(last, kept);
      whole += arrived ? 1 : 0;
      List<String> expected = arrived ? with : without;
      assertThat(reopened.replay("a").equals(expected)).as("kept %s", kept).isTrue();
      assertThat(reopened.write("b", 1, "next").succeeded()).isTrue();
      LogFixture again = LogFixture.reopened(reopened.storage.durable());
      assertThat(again.replay("a").equals(expected)).as("kept %s", kept).isTrue();
      assertThat(again.replay("b")).hasSize(1);
    }
    return whole;
  }

  /** Recovery wipes a torn batch, which leaves zeros in the middle of the file's old content. */
  @ParameterizedTest
  @EnumSource
  void a_torn_batch_is_tolerated_where_an_earlier_torn_batch_was_wiped(Filling filling)
      throws IOException {
    RecycledLog recycled = RecycledLog.of(filling::text);
    RecycledLog.Last torn = recycled.writeLast();
    Map<String, byte[]> wiped = LogFixture.reopened(torn.withSectors(0b1011)).storage.durable();
    assertThat(RecycledLog.end(wiped, torn.name()))
        .as("the end, after the empty batch that recovery has written")
        .isEqualTo(torn.at() + SECTOR);

    LogFixture log = LogFixture.reopened(wiped);
    String text = filling.text(recycled.highest());
    assertThat(log.write("a", recycled.highest(), text).succeeded()).isTrue();
    Map<String, byte[]> with = log.storage.durable();
    RecycledLog.Last last =
        new RecycledLog.Last(torn.name(), wiped, with, torn.at() + SECTOR, torn.end() + SECTOR);
    int whole = assertCutOffOrWhole(last, recycled.highest() + " " + text);
    assertThat(whole).isPositive();
  }

  private static boolean arrived(RecycledLog.Last last, long kept) {
    for (int i = 0; i < last.sectors(); i++) {
      boolean there =
          (kept >> i & 1) != 0
              || Arrays.equals(last.sector(last.with(), i), last.sector(last.without(), i));
      if (!there) {
        return false;
      }
    }
    return true;
  }

  @ParameterizedTest
  @EnumSource
  void a_damaged_sector_of_the_last_batch_is_not_mistaken_for_a_torn_write(Filling filling)
      throws IOException {
    RecycledLog recycled = RecycledLog.of(filling::text);
    RecycledLog.Last last = recycled.writeLast();
    for (int i = 0; i < last.sectors(); i++) {
      byte[] noise = new byte[SECTOR];
      new Random(i).nextBytes(noise);
      LogFixture reopened = LogFixture.reopened(last.withSector(i, noise));
      assertThat(reopened.store.lost()).as("sector %s", i).contains("a");

      byte[] flipped = last.sector(last.with(), i);
      flipped[100] ^= 4;
      reopened = LogFixture.reopened(last.withSector(i, flipped));
      if (reopened.store.lost().isEmpty()) {
        assertThat(i)
            .as("only a flip in the padding may go unnoticed")
            .isEqualTo(last.sectors() - 1);
        assertThat(reopened.replay("a")).isEqualTo(recycled.log.replay("a"));
      }
    }
  }

  @Test
  void a_corrupt_sector_directly_after_the_last_batch_is_reported_as_damage() throws IOException {
    RecycledLog recycled = RecycledLog.of(Filling.DIFFERENT::text);
    Map<String, byte[]> files = new HashMap<>(recycled.files());
    byte[] segment = RecycledLog.bytes(files, recycled.newest()).clone();
    segment[RecycledLog.end(files, recycled.newest()) + 200] ^= 1;
    files.put(recycled.newest(), segment);
    assertThat(LogFixture.reopened(files).store.lost()).contains("a");
  }

  /**
   * The old and the new sector hold the same number of complete records, so only the stamp shows
   * that the old records are stale.
   */
  @Test
  void stale_records_are_never_salvaged() throws IOException {
    int perBatch = 20;
    int inSector = 4;
    int overhead = RecordFormat.encodedLength(LogFixture.event("a", 1, ""));
    int length = SECTOR / inSector;
    int firstLength = (SECTOR - BatchHeader.BYTES) % length + length;
    RecycledLog recycled =
        RecycledLog.of(
            number -> {
              int record = number % perBatch == 1 ? firstLength : length;
              return "0".repeat(record - overhead - 6) + "%06d".formatted(number);
            },
            perBatch);
    RecycledLog.Last last = recycled.writeLast();
    recycled.write();
    assertThat(recycled.newest()).isEqualTo(last.name());
    // The disk loses an acknowledged write, which exposes the old sector with its valid records.
    Map<String, byte[]> files = new HashMap<>(recycled.files());
    byte[] segment = RecycledLog.bytes(files, last.name()).clone();
    System.arraycopy(last.sector(last.without(), 2), 0, segment, last.at() + 2 * SECTOR, SECTOR);
    files.put(last.name(), segment);
    assertThat(wholeRecords(last.sector(last.without(), 2))).isEqualTo(inSector);
    assertThat(salvagedEvents(files, last.name()))
        .hasSizeGreaterThan(perBatch - 2 * inSector)
        .as("no sequence number comes from the old sector")
        .isSorted();

    assertThat(LogFixture.reopened(files).store.lost()).containsExactly("", "a");
  }

  /** Returns the sequence numbers that a salvage finds in a segment. */
  private static List<Long> salvagedEvents(Map<String, byte[]> files, String name)
      throws IOException {
    List<Long> numbers = new ArrayList<>();
    SegmentSalvage.Visitor visitor =
        new SegmentSalvage.Visitor() {
          @Override
          public void batch(BatchHeader header, LogEnd end, boolean whole) {}

          @Override
          public void record(byte[] bytes, int at, int offset) {
            if (RecordFormat.type(bytes, at) == RecordFormat.EVENT) {
              numbers.add(RecordFormat.sequenceNr(bytes, at));
            }
          }

          @Override
          public void gap() {}
        };
    SegmentScanner scanner =
        new SegmentScanner(
            MemoryStorage.of(files).open(name),
            SegmentFormat.number(name),
            RecycledLog.storeTag(files),
            new ReadBuffer());
    SegmentSalvage.salvage(scanner, true, visitor);
    return numbers;
  }

  private static int wholeRecords(byte[] sector) {
    int found = 0;
    for (int at = 0; at < SECTOR - RecordFormat.HEADER_BYTES; at++) {
      if (RecordFormat.isPlausible(sector, at, SECTOR)
          && RecordFormat.defect(sector, at, SECTOR) == null) {
        found++;
      }
    }
    return found;
  }

  /**
   * The payloads are built so that each sector ends with the CRC-32C of its other bytes. All such
   * sectors have the same CRC-32C, so that checksum cannot distinguish an old sector from a new
   * one.
   */
  @Test
  void payloads_with_embedded_checksums_are_not_mixed_with_stale_data() throws IOException {
    RecycledLog recycled = RecycledLog.of(WalRecycleTest::withChecksums);
    List<String> before = recycled.log.replay("a");
    RecycledLog.Last last = recycled.writeLast();
    assertThat(last.header().stampedSectors()).isEqualTo(2);
    for (long kept = 0; kept < (1L << last.sectors()) - 1; kept++) {
      LogFixture reopened = LogFixture.reopened(last.withSectors(kept));
      // The batch was not acknowledged, so it may be discarded or reported as lost.
      if (reopened.store.lost().isEmpty()) {
        assertThat(reopened.replay("a")).as("kept %s", kept).isEqualTo(before);
      }
    }
  }

  private static String withChecksums(int number) {
    int start = EMPTY_RECORD - 4 + BatchHeader.BYTES;
    byte[] text = new byte[3 * SECTOR - start + 300];
    Random random = new Random(number);
    for (int at = 0; at < text.length; at++) {
      text[at] = (byte) random.nextInt(128);
    }
    for (int at = SECTOR - start; at + SECTOR <= text.length; at += SECTOR) {
      sealWithAscii(text, at);
    }
    return new String(text, ISO_8859_1);
  }

  /** Ends a sector with its own checksum, and varies the content until that checksum is ASCII. */
  private static void sealWithAscii(byte[] text, int at) {
    for (int attempt = 0; ; attempt++) {
      text[at] = (byte) (attempt & 127);
      text[at + 1] = (byte) (attempt >> 7 & 127);
      CRC32C crc = new CRC32C();
      crc.update(text, at, SECTOR - 4);
      int value = (int) crc.getValue();
      if ((value & 0x80808080) == 0) {
        for (int i = 0; i < 4; i++) {
          text[at + SECTOR - 4 + i] = (byte) (value >> (8 * i));
        }
        return;
      }
    }
  }

  @Test
  void damaged_stamps_are_reported_only_in_the_newest_segment() throws IOException {
    RecycledLog recycled = RecycledLog.of(Filling.DIFFERENT::text);
    for (String name : recycled.segments()) {
      if (!SegmentFormat.isRecycled(RecycledLog.bytes(recycled.files(), name))) {
        continue;
      }
      Map<String, byte[]> files = new HashMap<>(recycled.files());
      byte[] segment = RecycledLog.bytes(files, name).clone();
      segment[SegmentFormat.HEADER_BYTES + 40] ^= 1;
      files.put(name, segment);
      LogFixture reopened = LogFixture.reopened(files);
      if (name.equals(recycled.newest())) {
        assertThat(reopened.store.lost()).contains("a");
        reopened.run();
        assertThat(reopened.storage.list()).contains(name + ".damaged");
      } else {
        assertThat(reopened.store.lost()).isEmpty();
        assertThat(reopened.replay("a")).isEqualTo(recycled.log.replay("a"));
      }
    }
  }

  @Test
  void damaged_stamps_are_detected_even_if_zeros_follow_the_last_batch() throws IOException {
    RecycledLog.Last torn = RecycledLog.of(Filling.DIFFERENT::text).writeLast();
    Map<String, byte[]> wiped =
        new HashMap<>(LogFixture.reopened(torn.withSectors(0b1011)).storage.durable());
    byte[] segment = RecycledLog.bytes(wiped, torn.name()).clone();
    int end = RecycledLog.end(wiped, torn.name());
    assertThat(ByteFields.allZero(segment, end, end + SECTOR)).isTrue();
    segment[SegmentFormat.HEADER_BYTES + 40] ^= 1;
    wiped.put(torn.name(), segment);

    LogFixture reopened = LogFixture.reopened(wiped);
    reopened.run();
    assertThat(reopened.storage.list()).contains(torn.name() + ".damaged");
    assertThat(reopened.write("b", 1, "x").succeeded()).isTrue();
  }

  @Test
  void a_damaged_header_of_a_recycled_segment_loses_no_events() throws IOException {
    RecycledLog recycled = RecycledLog.of(Filling.DIFFERENT::text);
    Map<String, byte[]> files = new HashMap<>(recycled.files());
    byte[] segment = RecycledLog.bytes(files, recycled.newest()).clone();
    segment[40] ^= 1;
    files.put(recycled.newest(), segment);
    LogFixture reopened = LogFixture.reopened(files);
    assertThat(reopened.store.lost()).isEmpty();
    assertThat(reopened.replay("a")).isEqualTo(recycled.log.replay("a"));
  }

  /**
   * Writes until the next segment exists, and injects a fault whenever the background tasks run.
   * Returns whether that segment is a recycled one.
   */
  private static boolean nextIsRecycled(RecycledLog recycled, Runnable arm, Runnable disarm)
      throws IOException {
    String newest = recycled.newest();
    recycled.log.deleteTo("a", recycled.highest() - 1);
    assertThat(recycled.log.storage.list()).anyMatch(SegmentFormat::isTemporary);
    for (int i = 0; recycled.newest().equals(newest) && i < 40; i++) {
      recycled.log.submit("b" + i, 1, "x".repeat(1000));
      recycled.log.runWriterOnly();
      arm.run();
      recycled.log.run();
      disarm.run();
    }
    return SegmentFormat.isRecycled(RecycledLog.bytes(recycled.files(), recycled.newest()));
  }

  @Test
  void an_unwritable_spare_is_replaced_by_a_new_file() throws IOException {
    RecycledLog writes = RecycledLog.of(Filling.DIFFERENT::text);
    assertThat(
            nextIsRecycled(
                writes,
                () -> writes.log.storage.failWriteAfter(0),
                () -> writes.log.storage.failWriteAfter(Integer.MAX_VALUE)))
        .isFalse();
    assertThat(writes.log.store.ended()).isNull();
    assertThat(writes.log.storage.list()).noneMatch(SegmentFormat::isTemporary);
    assertThat(writes.log.write("c", 1, "x").succeeded()).isTrue();
    RecycledLog sound = RecycledLog.of(Filling.DIFFERENT::text);
    assertThat(nextIsRecycled(sound, () -> {}, () -> {})).isTrue();
  }

  @Test
  void an_unreadable_spare_is_replaced_by_a_new_file() throws IOException {
    WalSettings settings = LogFixture.settings();
    UUID store = new UUID(1, 2);
    for (boolean fails : new boolean[] {true, false}) {
      MemoryStorage storage = new MemoryStorage();
      SegmentFiles.create(storage, store, 1, settings.segmentSize());
      SegmentSupply supply = new SegmentSupply(settings, storage);
      supply.reclaim(1);
      storage.failReadAfter(fails ? 0 : Integer.MAX_VALUE);
      supply.make(store, 2, settings.segmentSize(), settings.segmentSize());
      assertThat(storage.list()).containsExactly(SegmentFormat.fileName(2));
      byte[] made = RecycledLog.bytes(storage.durable(), SegmentFormat.fileName(2));
      assertThat(SegmentFormat.isRecycled(made)).isEqualTo(!fails);
    }
  }

  /**
   * The log normally computes the stamps of a file while it writes to the file. After a failed
   * write, it has to read the file to compute them. This test covers both cases.
   */
  @ParameterizedTest
  @EnumSource
  void the_stamps_match_the_content_of_the_file(Filling filling) throws IOException {
    RecycledLog recycled = RecycledLog.of(filling::text);
    Set<String> compared = new HashSet<>();
    for (int i = 0; i < 150; i++) {
      if (i % 50 < 25) {
        // The failing write is short, so it may fit at the end of a segment, where no later batch
        // overwrites its remains.
        recycled.log.storage.failWriteAfter(0);
        String text = filling.text(i).substring(0, 1000);
        assertThat(recycled.log.write("b", i + 1, text).succeeded()).isFalse();
      }
      recycled.write();
      String newest = recycled.newest();
      if (!recycled.hasBatch(newest)) {
        byte[] segment = RecycledLog.bytes(recycled.files(), newest);
        StorageFile file = recycled.log.storage.open(newest);
        long number = SegmentFormat.number(newest);
        byte[] read = SectorStamps.stamp(file, number, segment.length, null);
        int from = SegmentFormat.HEADER_BYTES;
        assertThat(Arrays.equals(read, from, read.length, segment, from, read.length)).isTrue();
        compared.add(newest);
      }
    }
    assertThat(compared).hasSizeGreaterThan(5);
  }
}
