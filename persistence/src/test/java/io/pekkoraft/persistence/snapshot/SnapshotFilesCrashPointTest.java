package io.pekkoraft.persistence.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.persistence.Figures;
import io.pekkoraft.persistence.file.CrashImages;
import io.pekkoraft.persistence.file.TracedStorage;
import io.pekkoraft.persistence.file.TracedStorage.Call;
import io.pekkoraft.persistence.file.TracedStorage.Fate;
import io.pekkoraft.persistence.file.TracedStorage.Faults;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Simulates a power loss at every disk call while a state machine's snapshots are written, received
 * and deleted.
 */
class SnapshotFilesCrashPointTest {
  private static final int SNAPSHOTS = 9;

  /** A committed snapshot, with its position in the trace of disk calls. */
  private record Published(int position, long index, SnapshotFile file) {}

  /**
   * A request to delete the snapshots whose log index is below {@code before}, with the request's
   * position in the trace of disk calls.
   */
  private record Deletion(int position, long before) {}

  private final List<Published> published = new ArrayList<>();
  private final List<Deletion> deletions = new ArrayList<>();

  private static byte[] state(long index) {
    return ("state " + index + " ").repeat((int) (60 * index)).getBytes(UTF_8);
  }

  private static String hash(byte[] bytes) {
    MessageDigest digest = SnapshotFiles.sha256();
    return HexFormat.of().formatHex(digest.digest(bytes));
  }

  private TracedStorage runWorkload(Faults faults) throws IOException {
    TracedStorage storage = TracedStorage.empty().with(faults);
    SnapshotFiles files = SnapshotFiles.open(storage);
    for (long index = 1; index <= SNAPSHOTS; index++) {
      SnapshotFile file = index % 2 == 0 ? received(files, index) : written(files, index);
      published.add(new Published(storage.position(), index, file));
      if (index % 3 == 0) {
        deletions.add(new Deletion(storage.position(), index));
        files.deleteBefore(index);
      }
    }
    return storage;
  }

  private static SnapshotFile written(SnapshotFiles files, long index) throws IOException {
    try (SnapshotWriter writer = files.create(index)) {
      writer.stream().write(state(index));
      return writer.commit();
    }
  }

  private static SnapshotFile received(SnapshotFiles files, long index) throws IOException {
    byte[] state = state(index);
    try (SnapshotWriter writer = files.receive(index, state.length, hash(state))) {
      writer.stream().write(state, 0, state.length / 2);
      writer.stream().flush();
      writer.stream().write(state, state.length / 2, state.length - state.length / 2);
      return writer.commit(state.length, hash(state));
    }
  }

  private CrashImages images(TracedStorage storage) {
    return CrashImages.of(storage).randomSubsets(8).seed(1).expectations(this::knownAt);
  }

  private int knownAt(int crashPoint) {
    return (int)
        (published.stream().filter(one -> one.position() <= crashPoint).count()
            + deletions.stream().filter(one -> one.position() <= crashPoint).count());
  }

  /**
   * Checks that all committed snapshots exist, and that every snapshot file except the temporary
   * ones is intact.
   */
  private void verify(CrashImages.Image image) {
    long needed =
        deletions.stream()
            .filter(one -> one.position() <= image.crashPoint())
            .mapToLong(Deletion::before)
            .max()
            .orElse(0);
    try {
      TracedStorage storage = TracedStorage.of(image.files());
      SnapshotFiles opened = SnapshotFiles.open(storage);
      for (Published one : published) {
        boolean confirmed = one.position() <= image.crashPoint() && one.index() >= needed;
        if (confirmed || image.files().containsKey(one.file().name())) {
          try (InputStream in = opened.openVerified(one.file())) {
            assertThat(in.readAllBytes()).isEqualTo(state(one.index()));
          }
        }
      }
      SnapshotFile next = written(opened, SNAPSHOTS + 1);
      assertThat(opened.openVerified(next).readAllBytes()).isEqualTo(state(SNAPSHOTS + 1));
      opened.deleteBefore(SNAPSHOTS + 1);
      assertThat(storage.list()).noneMatch(name -> name.startsWith(SnapshotFiles.TEMPORARY));
    } catch (IOException failure) {
      throw new AssertionError("crash point " + image.crashPoint(), failure);
    }
  }

  @Test
  void a_confirmed_snapshot_survives_any_power_loss() throws IOException {
    CrashImages images = images(runWorkload(Faults.NONE));
    images.forEach(this::verify);
    Figures.write(
        "Crash points of snapshots of state machines",
        Figures.line("distinct images", images.distinct()),
        "by kind = " + images.counts());
    assertThat(images.distinct()).isGreaterThan(100);
  }

  @Test
  void the_check_detects_a_disk_that_ignores_flushes() throws IOException {
    for (Call missing : List.of(Call.FLUSH, Call.SYNC_DIRECTORY)) {
      published.clear();
      deletions.clear();
      TracedStorage storage =
          runWorkload((call, number) -> call == missing ? Fate.CLAIMED : Fate.DONE);
      List<Throwable> noticed = new ArrayList<>();
      images(storage)
          .forEach(image -> {
            try {
              verify(image);
            } catch (AssertionError caught) {
              noticed.add(caught);
            }
          });
      assertThat(noticed).as("without %s", missing).isNotEmpty();
    }
  }
}
