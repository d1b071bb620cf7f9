package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a segment file that was extended beyond 2 GiB, so that its length does not fit into an
 * {@code int}.
 */
class LongSegmentTest {
  @TempDir Path directory;

  @Test
  void an_oversized_segment_file_stays_readable() throws IOException {
    SteppedStore store = open();
    store.store().write(List.of(LogFixture.event("a", 1, "one")), new LogFixture.Result());
    store.run();
    store.store().close();
    Path newest = directory.resolve(SegmentFormat.fileName(1));
    try (RandomAccessFile file = new RandomAccessFile(newest.toFile(), "rw")) {
      file.setLength(3L << 30); // sparse, so it takes no space
    }
    SteppedStore again = open();
    assertThat(again.replay("a")).containsExactly("1 one");
    again.store().close();
  }

  private SteppedStore open() throws IOException {
    return SteppedStore.open(ignored -> new DirectoryStorageProvider().open(directory));
  }
}
