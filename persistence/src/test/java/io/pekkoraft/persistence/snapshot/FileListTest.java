package io.pekkoraft.persistence.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.persistence.file.CrashImages;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.MemoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.file.TracedStorage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots that consist of a list of files: how they are written, transferred, deleted and
 * backed up.
 */
@Tag("slow")
class FileListTest {
  private static final int LARGE = 300_000;
  private static final int PART = 7_001;
  private static final byte[] PROTOCOL = {1, 2, 3};

  @TempDir Path root;
  private SnapshotFiles source;
  private SnapshotFiles target;
  private Path a;
  private Path b;
  private Path c;
  private final ByteArrayOutputStream hashed = new ByteArrayOutputStream();

  @BeforeEach
  void open() throws IOException {
    source = SnapshotFiles.open(DirectoryStorage.open(root.resolve("source")));
    target = SnapshotFiles.open(DirectoryStorage.open(root.resolve("target")));
    a = file("a", LARGE);
    b = file("b", LARGE);
    c = file("c", LARGE);
  }

  @AfterEach
  void close() throws IOException {
    source.close();
    target.close();
  }

  private Path file(String name, int length) throws IOException {
    byte[] bytes = new byte[length];
    new SplittableRandom(name.hashCode()).nextBytes(bytes);
    return Files.write(root.resolve(name), bytes);
  }

  private SnapshotFile snapshot(long index, Path... files) throws IOException {
    return source.createList(index, PROTOCOL, Stream.of(files).map(StateFile::of).toList(), hashed);
  }

  /**
   * Transfers the snapshot to the target. Returns null if the transfer is not complete after {@code
   * limit} bytes.
   */
  private @Nullable SnapshotFile transfer(
      long index, SnapshotFile snapshot, long limit, Path... reusable) throws IOException {
    SnapshotPartReader reader = source.partReader();
    try (FileListReceiver receiver =
        target.receiveList(index, snapshot.length(), snapshot.contentHash(), List.of(reusable))) {
      SnapshotFile complete = null;
      for (long sent = 0; complete == null && sent < limit; sent += PART) {
        complete =
            receiver.accept(
                receiver.position(), reader.read(snapshot.name(), receiver.position(), PART));
      }
      return complete;
    }
  }

  private static void assertHolds(SnapshotFiles files, SnapshotFile snapshot, Path... expected)
      throws IOException {
    try (ListedState state = (ListedState) files.openToRestore(snapshot)) {
      assertThat(state.readAllBytes()).isEqualTo(PROTOCOL);
      assertThat(state.files()).hasSameSizeAs(expected);
      for (int i = 0; i < expected.length; i++) {
        assertThat(expected[i]).hasFileName(state.files().get(i).name());
        try (InputStream in = state.files().get(i).open()) {
          assertThat(in.readAllBytes()).isEqualTo(Files.readAllBytes(expected[i]));
        }
      }
    }
  }

  private Path stored(String directory, Path content) throws IOException {
    return root.resolve(directory)
        .resolve(
            "file-"
                + HexFormat.of()
                    .formatHex(SnapshotFiles.sha256().digest(Files.readAllBytes(content))));
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
  }

  private InputStream backupOf(SnapshotFile snapshot) throws IOException {
    return BackupFile.of(
        new BackupHeader(
            new GroupIdentity("c", "g", 1),
            new LogPosition(1, 1),
            0,
            Instant.EPOCH,
            snapshot.length(),
            snapshot.contentHash()),
        source.openVerified(snapshot));
  }

  private Path incremental(String name, SnapshotFile snapshot) throws IOException {
    try (InputStream in = backupOf(snapshot)) {
      BackupFile.saveIncrementally(in, root.resolve(name));
    }
    return root.resolve(name);
  }

  private SnapshotFile restore(Path backup) throws IOException {
    BackupHeader header = BackupFile.verify(backup);
    try (InputStream in = BackupFile.openState(backup)) {
      return target.copyFrom(in, 1, header.length(), header.contentHash());
    }
  }

  @Test
  void a_file_that_is_in_two_snapshots_is_hard_linked_and_hashed_only_once() throws IOException {
    snapshot(1, a, b);
    assertHolds(source, snapshot(2, a, b, c), a, b, c);
    assertThat(hashed.size()).isEqualTo(3 * LARGE);
    assertThat(Files.isSameFile(a, stored("source", a))).isTrue();
  }

  @Test
  void empty_lists_empty_files_and_duplicate_files_are_transferred() throws IOException {
    Path[] odd = {
      file("first", 0),
      a,
      Files.copy(a, root.resolve("twin")),
      file("chunk", SnapshotTrailer.CHUNK),
      file("last", 0)
    };
    for (Path[] files : List.of(odd, new Path[0])) {
      SnapshotFile snapshot = snapshot(1, files);
      assertThat(transfer(1, snapshot, 2 * LARGE)).isEqualTo(snapshot);
      assertHolds(target, snapshot, files);
      assertHolds(target, restore(incremental("backup" + files.length, snapshot)), files);
    }
  }

  @Test
  void file_names_that_are_paths_or_duplicates_are_refused() {
    for (String name : List.of("", "..", "x/y", "a")) {
      List<StateFile> files = List.of(StateFile.of(a), StateFile.of(name, PROTOCOL));
      assertThatThrownBy(() -> source.createList(1, PROTOCOL, files, hashed))
          .hasMessageContaining("cannot name a file");
    }
  }

  @Test
  void files_from_an_interrupted_transfer_are_reused_for_the_next_snapshot() throws IOException {
    assertThat(transfer(5, snapshot(5, a, b, c), 2 * LARGE + 2 * PART)).isNull();
    target.close();
    target = SnapshotFiles.open(DirectoryStorage.open(root.resolve("target")));
    target.deleteBefore(3);

    SnapshotFile next = snapshot(6, b, c);
    assertThat(transfer(6, next, LARGE + 2 * PART)).isEqualTo(next);
    assertHolds(target, next, b, c);
    assertThat(stored("target", a)).doesNotExist();
  }

  @Test
  void only_intact_local_files_are_reused() throws IOException {
    Path intact = Files.copy(a, root.resolve("own-a"));
    Path damaged = Files.copy(b, root.resolve("own-b"));
    damage(damaged);
    SnapshotFile snapshot = snapshot(1, a, b);

    assertThat(transfer(1, snapshot, LARGE + 2 * PART, damaged, root.resolve("gone"), intact))
        .isEqualTo(snapshot);
    assertHolds(target, snapshot, a, b);
    assertThat(Files.isSameFile(intact, stored("target", a))).isTrue();
  }

  @Test
  void a_received_snapshot_with_any_changed_byte_is_rejected() throws IOException {
    SnapshotFile snapshot = snapshot(1, file("small", 9));
    for (int i = 0; i < snapshot.length(); i++) {
      byte[] range = source.readPart(snapshot.name(), 0, PART);
      range[i] ^= 1;
      assertThatThrownBy(() ->
              target.copyFrom(
                  new ByteArrayInputStream(range), 1, snapshot.length(), snapshot.contentHash()))
          .isInstanceOf(SnapshotDamagedException.class);
    }
  }

  @Test
  void a_damaged_file_is_reported_and_neither_restored_nor_sent() throws IOException {
    SnapshotFile snapshot = snapshot(1, a, b);
    transfer(1, snapshot, 3 * LARGE);
    assertThat(SnapshotFileInspection.inspect(target.storage()))
        .allMatch(
            file -> file.defect() == null && file.kind() != SnapshotFileInspection.Kind.FOREIGN);
    damage(stored("target", b));
    damage(b);

    assertThat(SnapshotFileInspection.inspect(target.storage(), snapshot.name()).defect())
        .contains("missing or damaged");
    assertThatThrownBy(() -> target.openToRestore(snapshot))
        .isInstanceOf(SnapshotDamagedException.class);
    assertThatThrownBy(() -> source.readPart(snapshot.name(), snapshot.length() - 1, 1))
        .isInstanceOf(SnapshotDamagedException.class);
  }

  @Test
  void a_file_stays_as_long_as_a_snapshot_or_a_reader_needs_it() throws IOException {
    SnapshotFile old = snapshot(1, a, b);
    SnapshotFile next = snapshot(2, b, c);
    try (InputStream reader = source.openVerified(old)) {
      source.deleteBefore(2, 1, Set.of());
      assertThat(reader.transferTo(OutputStream.nullOutputStream())).isEqualTo(old.length());
    }
    source.deleteBefore(2, 1, Set.of());
    assertThat(stored("source", a)).doesNotExist();
    assertHolds(source, next, b, c);
  }

  @Test
  void a_completed_snapshot_has_all_its_files_after_any_power_loss() throws IOException {
    Path[] files = {file("x", 700), file("y", 900)};
    SnapshotFile snapshot = snapshot(1, files);
    byte[] range = source.readPart(snapshot.name(), 0, PART);
    TracedStorage disk = TracedStorage.empty();
    SnapshotFiles.open(disk)
        .copyFrom(new ByteArrayInputStream(range), 1, range.length, snapshot.contentHash());
    int confirmed = disk.position();

    CrashImages images =
        CrashImages.of(disk).randomSubsets(8).seed(1).expectations(at -> at >= confirmed ? 1 : 0);
    images.forEach(image -> {
      try (SnapshotFiles after = SnapshotFiles.open(TracedStorage.of(image.files()))) {
        if (image.crashPoint() < confirmed && !image.files().containsKey(snapshot.name())) {
          after.copyFrom(new ByteArrayInputStream(range), 1, range.length, snapshot.contentHash());
        }
        assertHolds(after, snapshot, files);
      } catch (IOException e) {
        throw new AssertionError("crash point " + image.crashPoint(), e);
      }
    });
    assertThat(images.distinct()).isGreaterThan(10);
  }

  @Test
  void incremental_backups_share_intact_files_and_can_be_deleted_independently()
      throws IOException {
    Path first = incremental("1", snapshot(1, a, b));
    damage(stored("1.files", b));
    assertThatThrownBy(() -> BackupFile.verify(first)).isInstanceOf(SnapshotDamagedException.class);
    Path second = incremental("2", snapshot(2, a, b, c));
    assertThat(Files.isSameFile(stored("1.files", a), stored("2.files", a))).isTrue();
    assertThat(Files.isSameFile(a, stored("2.files", a))).isFalse();

    BackupFile.delete(first);

    assertThat(root)
        .isDirectoryNotContaining(path -> String.valueOf(path.getFileName()).startsWith("1"));
    assertHolds(target, restore(second), a, b, c);
  }

  @Test
  void only_the_files_of_unfinished_backups_are_cleaned_up() throws IOException {
    SnapshotFile snapshot = snapshot(1, a);
    Files.move(incremental("1", snapshot), root.resolve("1.77.part"));
    Path moved = Files.move(incremental("2", snapshot), root.resolve("moved"));
    Path whole = incremental("3", snapshot);
    Files.createFile(root.resolve("3.78.part"));

    BackupFile.deleteUnfinished(root, "[123]");

    assertThat(root.resolve("1.files")).doesNotExist();
    assertThatThrownBy(() -> incremental("2", snapshot))
        .hasMessageEndingWith("2.files exists already");
    assertThatThrownBy(() -> BackupFile.verify(moved))
        .hasMessageContaining("put its directory moved.files beside it");
    assertHolds(target, restore(whole), a);
  }

  @Test
  void a_full_backup_is_a_single_file() throws IOException {
    Path backup = root.resolve("single");
    try (InputStream in = backupOf(snapshot(1, a, b))) {
      BackupFile.save(in, backup);
    }
    assertThat(root.resolve("single.files")).doesNotExist();
    assertHolds(target, restore(backup), a, b);
    damage(backup);
    assertThatThrownBy(() -> BackupFile.verify(backup))
        .isInstanceOf(SnapshotDamagedException.class);
  }

  @Test
  void a_reader_that_was_never_closed_does_not_keep_files_for_ever() throws IOException {
    assertThat(source.openVerified(snapshot(1, a)).read()).isZero();
    for (int i = 0; i < 10 && Files.exists(stored("source", a)); i++) {
      System.gc();
      source.deleteBefore(2);
    }
    assertThat(stored("source", a)).doesNotExist();
  }

  @Test
  void a_file_with_an_unreadable_sector_is_fetched_again() throws IOException {
    SnapshotFile snapshot = snapshot(1, a);
    TracedStorage disk = TracedStorage.empty();
    target.close();
    target = SnapshotFiles.open(disk);
    transfer(1, snapshot, 2 * LARGE);
    disk.delete(snapshot.name());
    AtomicInteger reads = new AtomicInteger(); // the list is read first, and then the file
    disk.with((call, number) ->
        call == TracedStorage.Call.READ && reads.incrementAndGet() == 2
            ? TracedStorage.Fate.FAILED
            : TracedStorage.Fate.DONE);

    assertThat(transfer(1, snapshot, 2 * LARGE)).isEqualTo(snapshot);
    assertHolds(target, snapshot, a);
  }

  @Test
  void a_backup_that_cannot_be_deleted_does_not_hold_up_later_ones() throws IOException {
    Path first = incremental("1", snapshot(1, a));
    Path foreign = Files.createDirectories(root.resolve("1.files/@eaDir/index"));
    assertThatThrownBy(() -> BackupFile.delete(first)).isInstanceOf(IOException.class);

    BackupFile.deleteUnfinished(root, "1"); // every scheduled backup starts with this call

    assertThat(foreign).exists();
    assertThat(stored("1.files", a)).doesNotExist();
  }

  @Test
  void files_that_are_reported_as_deleted_do_not_reappear_after_a_power_loss() throws IOException {
    MemoryStorage disk = new MemoryStorage();
    try (SnapshotFiles files = SnapshotFiles.open(disk)) {
      files.createList(1, PROTOCOL, List.of(StateFile.of(a)), hashed);
      assertThat(files.hasFilesOfListsBefore(2)).isTrue();

      files.deleteBefore(2);

      assertThat(files.hasFilesOfListsBefore(2)).isFalse();
      assertThat(disk.durable().keySet()).isEmpty();
    }
  }
}
