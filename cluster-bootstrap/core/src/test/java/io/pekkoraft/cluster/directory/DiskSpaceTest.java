package io.pekkoraft.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  private final Volume volume = new Volume();
  private final DiskSpace space =
      new DiskSpace(
          volume,
          ConfigFactory.parseString(
              "pekko-raft.persistence.journal { free-space-reserve = 256 MiB, free-space-margin = 4"
                  + " GiB }"),
          () -> 0);

  @Test
  void a_volume_is_low_when_its_free_space_is_below_the_reserve_plus_a_tenth_of_its_size() {
    volume.total = 10_000 * MIB;

    assertThat(isLowWith(1256 * MIB)).isFalse();
    assertThat(isLowWith(1256 * MIB - 1)).isTrue();
  }

  @Test
  void a_small_volume_is_low_when_it_lacks_the_gibibyte_that_purging_the_journal_needs() {
    volume.total = 4 * GIB;

    assertThat(isLowWith(GIB)).isFalse();
    assertThat(isLowWith(GIB - 1)).isTrue();
  }

  @Test
  void a_tiny_volume_is_low_when_half_of_it_is_used() {
    volume.total = 1000 * MIB;

    assertThat(isLowWith(500 * MIB)).isFalse();
    assertThat(isLowWith(500 * MIB - 1)).isTrue();
  }

  @Test
  void a_large_volume_is_low_when_its_free_space_is_below_the_reserve_plus_four_gibibytes() {
    volume.total = 1000 * GIB;

    assertThat(isLowWith(4 * GIB + 256 * MIB)).isFalse();
    assertThat(isLowWith(4 * GIB + 256 * MIB - 1)).isTrue();
  }

  @Test
  void a_low_volume_stays_low_until_the_reserve_plus_125_percent_of_the_margin_is_free() {
    volume.total = 10_000 * MIB;
    assertThat(isLowWith(0)).isTrue();

    assertThat(isLowWith(1506 * MIB - 1)).isTrue();
    assertThat(isLowWith(1506 * MIB)).isFalse();
    assertThat(isLowWith(1256 * MIB)).isFalse();
  }

  private boolean isLowWith(long freeBytes) {
    volume.free = freeBytes;
    return space.isLow();
  }

  /** A storage stub with a size, but no files. */
  private static final class Volume implements Storage {
    long total;
    long free;

    @Override
    public long usableBytes() {
      return free;
    }

    @Override
    public long totalBytes() {
      return total;
    }

    @Override
    public List<String> list() {
      return List.of();
    }

    @Override
    public StorageFile create(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StorageFile open(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StorageFile openForReading(String name) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void rename(String from, String to) {}

    @Override
    public void delete(String name) {}

    @Override
    public void syncDirectory() {}

    @Override
    public String describe() {
      return "volume";
    }

    @Override
    public void close() {}
  }
}
