package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.persistence.Figures;
import io.pekkoraft.persistence.file.CrashImages;
import io.pekkoraft.persistence.file.TracedStorage.Call;
import io.pekkoraft.persistence.file.TracedStorage.Fate;
import io.pekkoraft.persistence.file.TracedStorage.Faults;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Simulates a power loss at every disk call, and checks each possible disk image. Use {@code
 * -Draft.crash.images=25000} for a longer run.
 */
class WalCrashPointTest {
  private static final int IMAGES = Integer.getInteger("raft.crash.images", 3000);
  private static final int MAX_WORKLOADS = 1000;

  private final CrashPoints points = new CrashPoints();

  /**
   * The main assertions are in {@link CrashPoints}, which opens each disk image and checks that it
   * contains the confirmed writes.
   */
  @Test
  void one_workload_keeps_its_confirmed_writes_at_every_crash_point() throws IOException {
    assertThat(points.imagesOf(1, Faults.NONE).distinct()).isGreaterThan(100);
  }

  @Test
  @Tag("sweep")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void every_crash_image_recovers_all_confirmed_writes() throws IOException {
    int distinct = 0;
    Map<CrashImages.Kind, Integer> counts = new EnumMap<>(CrashImages.Kind.class);
    long seed = 0;
    while (distinct < IMAGES && seed < MAX_WORKLOADS) {
      CrashImages images = points.imagesOf(++seed, Faults.NONE);
      distinct += images.distinct();
      images.counts().forEach((kind, count) -> counts.merge(kind, count, Integer::sum));
    }
    Figures.write(
        "Crash points of the log",
        Figures.line("workloads", seed),
        Figures.line("distinct images", distinct),
        "by kind = " + counts,
        Figures.line("with a recycled segment", points.recycled()),
        Figures.line("images of a second power loss while opening", points.nested()));
    assertThat(distinct).isGreaterThanOrEqualTo(IMAGES);
    assertThat(points.nested()).isPositive();
    assertThat(points.recycled()).isGreaterThan(IMAGES / 10);
  }

  private static Faults without(Call missing) {
    return (call, number) -> call == missing ? Fate.CLAIMED : Fate.DONE;
  }

  @Test
  void the_check_detects_a_disk_that_ignores_flushes() {
    assertThatThrownBy(() -> points.imagesOf(1, without(Call.FLUSH)))
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void the_check_detects_a_disk_that_ignores_directory_syncs() {
    assertThatThrownBy(() -> points.imagesOf(1, without(Call.SYNC_DIRECTORY)))
        .isInstanceOf(AssertionError.class);
  }
}
