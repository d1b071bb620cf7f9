package io.pekkoraft.persistence.wal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.file.CrashImages;
import io.pekkoraft.persistence.file.TracedStorage;
import io.pekkoraft.persistence.file.TracedStorage.Faults;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import io.pekkoraft.persistence.wal.inspection.ReadOnlyStorage;
import io.pekkoraft.persistence.wal.recovery.RecoveredWal;
import io.pekkoraft.persistence.wal.recovery.WalRecovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs random workloads, and opens and checks every disk image that a power loss could leave. */
final class CrashPoints {
  private static final int STEPS = 90;

  /** Every n-th image also gets a second power loss during recovery. */
  private static final int NESTED_EVERY = 100;

  private int shown;
  private int recycled;
  private int nested;

  /** Returns the number of images in which a segment reuses the file of an older one. */
  int recycled() {
    return recycled;
  }

  /** Returns the number of images from a second power loss during recovery. */
  int nested() {
    return nested;
  }

  /**
   * Runs a workload, and checks the images at all its crash points, which are the moments between
   * two calls that modify the disk.
   *
   * @throws AssertionError if an image lacks confirmed data, or has data that was never written
   */
  CrashImages imagesOf(long seed, Faults faults) throws IOException {
    TracedStorage storage = TracedStorage.empty().with(faults);
    WalHistory history = WalWorkload.run(storage, seed, STEPS);
    CrashImages images =
        CrashImages.of(storage).randomSubsets(4).seed(seed).expectations(history::confirmedAt);
    images.forEach(image -> verify(image, history, seed));
    return images;
  }

  private void verify(CrashImages.Image image, WalHistory history, long seed) {
    try {
      recycled += hasRecycled(image.files()) ? 1 : 0;
      TracedStorage first = TracedStorage.of(image.files());
      verifyOpened(first, history, image.crashPoint());
      if (++shown % NESTED_EVERY == 0) {
        CrashImages whileOpening = CrashImages.of(first).randomSubsets(2);
        whileOpening.forEach(again -> {
          nested++;
          verifyNested(again.files(), history, image.crashPoint());
        });
      }
    } catch (IOException | RuntimeException | AssertionError failure) {
      throw new AssertionError(
          "workload %s, crash point %s, %s, files %s"
              .formatted(seed, image.crashPoint(), image.kind(), image.files().keySet()),
          failure);
    }
  }

  private static boolean hasRecycled(Map<String, byte[]> files) {
    return files.entrySet().stream()
        .filter(file -> SegmentFormat.isSegment(file.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(
            bytes -> bytes.length >= SegmentFormat.HEADER_BYTES && SegmentFormat.isRecycled(bytes));
  }

  private static void verifyNested(Map<String, byte[]> files, WalHistory history, int crashPoint) {
    try {
      history.verify(SteppedStore.open(TracedStorage.of(files).provider()), crashPoint);
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }

  /**
   * Checks that the image recovers correctly, recovers identically a second time, and accepts
   * writes.
   */
  private static void verifyOpened(TracedStorage first, WalHistory history, int crashPoint)
      throws IOException {
    // A power loss must not look like damage, so the strict recovery, which refuses a damaged log,
    // has to succeed.
    RecoveredWal unused = WalRecovery.recover(new ReadOnlyStorage(first));
    SteppedStore opened = SteppedStore.open(first.provider());
    history.verify(opened, crashPoint);
    String seen = history.describe(opened);

    TracedStorage second = TracedStorage.of(first.durable());
    SteppedStore again = SteppedStore.open(second.provider());
    assertThat(history.describe(again)).isEqualTo(seen);
    assertThat(CrashImages.sameFiles(second.content(), first.durable())).isTrue();

    for (String id : history.ids()) {
      long highest = again.store().highest(id);
      if (highest > 0) {
        assertThat(write(again, id, highest)).isInstanceOf(DuplicateSequenceNumberException.class);
      }
      assertThat(write(again, id, highest + 1)).isNull();
      assertThat(again.replay(id)).last().isEqualTo(highest + 1 + " goes on");
    }
  }

  private static @Nullable Throwable write(SteppedStore store, String id, long sequenceNr) {
    LogFixture.Result result = new LogFixture.Result();
    store.store().write(List.of(LogFixture.event(id, sequenceNr, "goes on")), result);
    store.run();
    assertThat(result.isDone()).isTrue();
    return result.failure();
  }
}
