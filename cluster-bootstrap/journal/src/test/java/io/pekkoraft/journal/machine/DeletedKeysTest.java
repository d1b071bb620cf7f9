package io.pekkoraft.journal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.journal.store.StoreView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests paging through an index in which RocksDB still holds the tombstones of deleted keys. */
@Tag("slow")
class DeletedKeysTest {
  private static final int KEYS = 5000;
  private static final int LIMIT = 100;
  private static final long FIRST = 1L << 60;

  @ParameterizedTest
  @CsvSource({"1, 2000", "1024, 2000", "1000000007, 5000", "1024, 30", "1024, 9999"})
  void a_page_scans_a_bounded_number_of_tombstones_and_misses_no_live_key(
      long spacing, int keepEvery, @TempDir Path directory) throws IOException {
    try (RocksStore store =
        RocksStore.open(directory, new RocksStore.Settings(1 << 20, 8 << 20, Duration.ofDays(7)))) {
      List<Long> kept = new ArrayList<>();
      for (int i = 1; i <= KEYS; i++) {
        long stamp = FIRST + i * spacing;
        byte[] key = StoreKeys.numbered(StoreKeys.IDS, stamp);
        if (i % keepEvery == 0) {
          store.put(key, key);
          kept.add(stamp);
        } else {
          store.delete(key);
        }
      }
      try (StoreView view = store.capture()) {
        assertThat(readAll(view, spacing)).isEqualTo(kept);
      }
      assertThat(readAll(store, spacing)).isEqualTo(kept);
    }
  }

  private static List<Long> readAll(StoreView view, long spacing) {
    List<Long> found = new ArrayList<>();
    long after = 0;
    for (int pages = 0; pages < 200; pages++) {
      byte[] bytes =
          new StampScan(view, FIRST + KEYS * spacing, LIMIT)
              .page(
                  StoreKeys.IDS,
                  new PageQuery.Window(after, Long.MAX_VALUE, 256),
                  (stamp, reference) -> true,
                  (stamp, value, out) -> out.putLong(stamp));
      JournalPage<Long> page = JournalPage.decode(bytes, FieldInput::getLong, 0, 0);
      found.addAll(page.items());
      assertThat((page.next() - Math.max(after, FIRST)) / spacing).isLessThanOrEqualTo(3 * LIMIT);
      if (page.atEnd()) {
        return found;
      }
      after = page.next();
    }
    throw new AssertionError("the pages make too little progress");
  }
}
