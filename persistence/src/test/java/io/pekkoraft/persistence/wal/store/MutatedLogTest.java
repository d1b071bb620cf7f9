package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.Allocation;
import io.pekkoraft.persistence.Figures;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.TracedStorage;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.ReadOnlyStorage;
import io.pekkoraft.persistence.wal.recovery.OpeningProgress;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Reads randomly mutated write-ahead logs. In half of them the checksums are recomputed, so that
 * the mutation is not simply caught by a checksum. Use {@code -Draft.mutations=100000} for a longer
 * run.
 */
@Tag("sweep")
class MutatedLogTest {
  private static final int MUTATIONS = Integer.getInteger("raft.mutations", 8000);

  /**
   * The number of warm-up reads. They are not measured, so that the memory used for class loading
   * is not counted.
   */
  private static final int WARM_UP = 500;

  /** The allowance for fixed allocations, such as names, the index, messages and stack traces. */
  private static final long BASE = 256 << 10;

  private boolean warmedUp;
  private int refused;
  private int beyondSalvage;
  private long maxAllocated;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void a_mutated_log_is_read_or_cleanly_rejected_with_bounded_allocation() throws IOException {
    TracedStorage storage = TracedStorage.empty();
    WalWorkload.run(storage, 7, 90);
    Map<String, byte[]> files = storage.durable();
    assertThat(files).hasSizeGreaterThan(2);
    assertThat(files.values()).as("a recycled segment").anyMatch(SegmentFormat::isRecycled);
    Random random = new Random(42);
    for (int i = -WARM_UP; i < MUTATIONS; i++) {
      Map<String, byte[]> mutated = Mutations.mutate(files, random);
      if (i == 0) {
        refused = 0;
        beyondSalvage = 0;
        maxAllocated = 0;
        warmedUp = true;
      }
      read(i % 2 == 0 ? mutated : ChecksumRepair.reseal(mutated));
    }
    Figures.write(
        "Mutated logs",
        Figures.line("logs read", MUTATIONS),
        Figures.line("rejected with a specific error", refused),
        Figures.line(
            "bytes of one log", files.values().stream().mapToLong(bytes -> bytes.length).sum()),
        Figures.line("logs from which nothing can be salvaged", beyondSalvage),
        Figures.line("bytes allocated to read it or to salvage it, at most", maxAllocated));
    assertThat(refused).isBetween(MUTATIONS / 4, MUTATIONS - 1);
  }

  private void read(Map<String, byte[]> files) throws IOException {
    boolean opens = false;
    try {
      opens = measured(files, WalRecovery::recover) != null;
    } catch (WalException named) {
      refused++;
    }
    try {
      RecoveredWal unused = measured(files, MutatedLogTest::salvage);
    } catch (WalException named) {
      beyondSalvage++;
    }
    if (opens) {
      readAll(files);
    }
  }

  private static @Nullable RecoveredWal salvage(Storage storage) throws IOException {
    return WalRecovery.recoverOrSalvage(storage, new OpeningProgress());
  }

  /** Recovers a log, either strictly or by salvaging the intact records of a damaged one. */
  private interface Reading {
    @Nullable RecoveredWal of(Storage storage) throws IOException;
  }

  /** Runs the recovery, and checks that its total allocation is bounded. */
  private @Nullable RecoveredWal measured(Map<String, byte[]> files, Reading reading)
      throws IOException {
    ReadOnlyStorage storage = new ReadOnlyStorage(TracedStorage.of(files));
    long size = files.values().stream().mapToLong(bytes -> bytes.length).sum();
    Allocation allocation = new Allocation();
    try {
      return reading.of(storage);
    } finally {
      long allocated = allocation.bytes();
      maxAllocated = Math.max(maxAllocated, allocated);
      if (warmedUp) {
        assertThat(allocated).isLessThanOrEqualTo(2 * size + BASE);
      }
    }
  }

  /** Checks that a log can be replayed and written after it has opened without an error. */
  private static void readAll(Map<String, byte[]> files) throws IOException {
    SteppedStore store = SteppedStore.open(TracedStorage.of(files).provider());
    try {
      for (String id : new String[] {"a", "b", "quiet", "large"}) {
        store.replay(id);
      }
      LogFixture.Result result = new LogFixture.Result();
      store.store().write(List.of(LogFixture.event("new", 1, "x")), result);
      store.run();
      assertThat(result.isDone()).isTrue();
    } catch (WalException named) {
      // A WalException is acceptable here. A mutated record may contradict the log's index, or may
      // have the highest possible sequence number, after which nothing can be written.
      assertThat(named).isNotNull();
    }
  }
}
