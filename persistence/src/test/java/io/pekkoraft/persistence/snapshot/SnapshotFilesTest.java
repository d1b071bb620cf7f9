package io.pekkoraft.persistence.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.TracedStorage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
  private static final byte[] STATE = "the whole state".getBytes(StandardCharsets.UTF_8);

  @TempDir Path temp;

  private @Nullable SnapshotFiles opened;

  /** Reopens the directory, as a restart would. */
  private SnapshotFiles open() throws IOException {
    if (opened != null) {
      opened.close();
    }
    opened = SnapshotFiles.open(DirectoryStorage.open(temp.resolve("snapshots")));
    return opened;
  }

  @AfterEach
  void close() throws IOException {
    if (opened != null) {
      opened.close();
    }
  }

  private static SnapshotFile write(SnapshotFiles files, long index) throws IOException {
    try (SnapshotWriter writer = files.create(index)) {
      writer.stream().write(STATE);
      return writer.commit();
    }
  }

  @Test
  void a_verdict_is_stored_as_documented_and_a_damaged_one_still_counts() throws IOException {
    StoredVerdict verdict = new StoredVerdict(26, List.of(NodeId.of("a"), NodeId.of("b")), -2, 0);
    open().storeVerdict(verdict);
    open().deleteBefore(100);
    Path file = temp.resolve("snapshots/CONTRADICTED");
    assertThat(Files.readString(file))
        .startsWith(
            """
            pekko-raft verdict, format 1
            index = 000000000000001a
            majority = a
            majority = b
            own = 00000000fffffffe
            theirs = 0000000000000000
            """);
    assertThat(open().verdictAtStart()).isEqualTo(verdict);

    Files.writeString(file, "");
    assertThat(open().verdictAtStart()).isEqualTo(new StoredVerdict(1, List.of(), null, null));

    open().storeVerdict(null);
    assertThat(open().verdictAtStart()).isNull();
  }

  @Test
  void a_large_file_is_flushed_while_it_grows() throws IOException {
    TracedStorage disk = TracedStorage.empty();
    try (SnapshotFiles files = SnapshotFiles.open(disk);
        SnapshotWriter writer = files.create(1)) {
      disk.syncDirectory();
      writer.stream().write(new byte[(5 << 20) / 2]);
      assertThat(disk.durable().values()).extracting(file -> file.length).containsExactly(2 << 20);
    }
  }

  private static byte[] read(SnapshotFiles files, SnapshotFile file) throws IOException {
    try (InputStream in = files.openVerified(file)) {
      return in.readAllBytes();
    }
  }

  @Test
  void a_committed_snapshot_survives_a_restart() throws IOException {
    SnapshotFile file = write(open(), 7);
    assertThat(read(open(), file)).isEqualTo(STATE);
    assertThat(file.length()).isEqualTo(STATE.length);
  }

  /**
   * The golden file was written by an earlier version of the library, whose snapshot files had no
   * checksum trailer at their end.
   */
  @Test
  void a_file_without_a_trailer_can_be_read_and_sent_and_its_damage_is_detected()
      throws IOException {
    byte[] content = golden("state-machine-snapshot-v0.golden");
    String hash = "7b7ad981b252d98836d74f0476a371e5307ed1854651ab9d896c41c526cc486d";
    SnapshotFile old =
        new SnapshotFile("snapshot-0000000000000000042-7b7ad981b252d988", content.length, hash);
    open();
    Path path = temp.resolve("snapshots").resolve(old.name());
    Files.write(path, content);
    SnapshotFiles files = open();
    assertThat(read(files, old)).isEqualTo(content);
    assertThat(files.readPart(old.name(), 1800, 1000))
        .isEqualTo(Arrays.copyOfRange(content, 1800, content.length));
    assertThat(files.readPart(old.name(), content.length, 1000)).isEmpty();

    content[1000] ^= 1;
    Files.write(path, content);
    assertThatThrownBy(() -> files.openVerified(old))
        .isInstanceOf(SnapshotDamagedException.class)
        .hasMessageContaining("damaged");
  }

  private static byte[] golden(String name) throws IOException {
    try (InputStream in = SnapshotFilesTest.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }

  @Test
  void an_uncommitted_snapshot_is_deleted_on_restart() throws IOException {
    SnapshotWriter writer = open().create(7);
    writer.stream().write(STATE);
    writer.stream().flush();
    open();
    try (var left = Files.list(temp.resolve("snapshots"))) {
      assertThat(left).noneMatch(path -> path.toString().contains("temporary"));
    }
  }

  @Test
  void a_flipped_bit_is_detected_when_the_file_is_opened() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    Path path = temp.resolve("snapshots").resolve(file.name());
    byte[] bytes = Files.readAllBytes(path);
    bytes[3] ^= 1;
    Files.write(path, bytes);
    assertThatThrownBy(() -> files.openVerified(file))
        .isInstanceOf(SnapshotDamagedException.class)
        .hasMessageContaining("damaged");
  }

  @Test
  void a_file_of_a_newer_version_is_rejected_and_left_unchanged() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    Path path = temp.resolve("snapshots").resolve(file.name());
    byte[] bytes = Files.readAllBytes(path);
    int trailer = bytes.length - 28;
    bytes[trailer + 11] = 3;
    int content = STATE.length;
    int crc = SnapshotTrailer.crc(bytes, content, bytes.length - 4 - content);
    ByteBuffer.wrap(bytes).putInt(bytes.length - 4, crc);
    Files.write(path, bytes);
    assertThatThrownBy(() -> files.openVerified(file))
        .isInstanceOf(UnsupportedSnapshotVersionException.class)
        .hasMessageContaining(file.name() + ": format version 3, this library reads up to");
    assertThat(path).hasBinaryContent(bytes);
  }

  @Test
  void the_requested_number_of_old_snapshots_is_kept() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile oldest = write(files, 7);
    SnapshotFile older = write(files, 8);
    SnapshotFile newest = write(files, 9);
    files.deleteBefore(9, 1, Set.of());
    assertThat(files.readPart(oldest.name(), 0, 10)).isEmpty();
    assertThat(files.readPart(older.name(), 0, 10)).isNotEmpty();
    assertThat(files.readPart(newest.name(), 0, 10)).isNotEmpty();
  }

  @Test
  void a_missing_file_is_reported() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    files.deleteBefore(8);
    assertThatThrownBy(() -> files.openVerified(file))
        .isInstanceOf(SnapshotDamagedException.class)
        .hasMessageContaining("missing");
    assertThat(files.readPart(file.name(), 0, 10)).isEmpty();
  }

  @Test
  void a_snapshot_is_transferred_in_parts() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    SnapshotFiles other = SnapshotFiles.open(DirectoryStorage.open(temp.resolve("other")));
    try (SnapshotWriter receiver = other.receive(7, file.length(), file.contentHash())) {
      for (long at = 0; at < file.length(); at = receiver.length()) {
        receiver.stream().write(files.readPart(file.name(), at, 4));
      }
      SnapshotFile received = receiver.commit(file.length(), file.contentHash());
      assertThat(read(other, received)).isEqualTo(STATE);
    }
  }

  @Test
  void a_transfer_resumes_after_a_restart_unless_the_snapshot_differs() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    Path directory = temp.resolve("other");
    try (SnapshotFiles before = SnapshotFiles.open(DirectoryStorage.open(directory))) {
      SnapshotWriter receiver = before.receive(7, file.length(), file.contentHash());
      receiver.stream().write(STATE, 0, 5);
      receiver.leave();
    }
    try (SnapshotFiles after = SnapshotFiles.open(DirectoryStorage.open(directory));
        SnapshotWriter receiver = after.receive(7, file.length(), file.contentHash())) {
      assertThat(receiver.length()).isEqualTo(5);
      receiver.stream().write(STATE, 5, STATE.length - 5);
      assertThat(read(after, receiver.commit(file.length(), file.contentHash()))).isEqualTo(STATE);
      after.receive(7, file.length(), file.contentHash()).leave();
      try (SnapshotWriter other = after.receive(8, file.length(), file.contentHash())) {
        assertThat(other.length()).isZero();
        assertThat(directory.toFile().list((in, name) -> name.startsWith("temporary"))).hasSize(1);
      }
    }
  }

  @Test
  void a_received_snapshot_with_the_wrong_hash_is_rejected() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile file = write(files, 7);
    try (SnapshotWriter receiver = files.receive(7, file.length(), file.contentHash())) {
      receiver.stream().write(new byte[STATE.length]);
      assertThatThrownBy(() -> receiver.commit(file.length(), file.contentHash()))
          .isInstanceOf(SnapshotDamagedException.class)
          .hasMessageContaining("announced");
    }
  }

  @Test
  void a_file_name_that_points_outside_the_directory_is_refused() throws IOException {
    SnapshotFiles files = open();
    assertThatThrownBy(() -> files.readPart("../secret", 0, 10))
        .isInstanceOf(SnapshotDamagedException.class);
    assertThatThrownBy(() -> files.readPart("snapshot-/../../secret", 0, 10))
        .isInstanceOf(SnapshotDamagedException.class);
  }

  @Test
  void files_are_private_and_a_symbolic_link_is_refused() throws IOException {
    SnapshotFile file = write(open(), 7);
    Path directory = temp.resolve("snapshots");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(directory.resolve(file.name()))))
        .isEqualTo("rw-------");
    Path link = Files.createSymbolicLink(temp.resolve("link"), directory);
    assertThatThrownBy(() -> SnapshotFiles.open(DirectoryStorage.open(link)))
        .hasMessageContaining("symbolic link");
  }

  @Test
  void only_snapshots_below_the_given_log_index_are_deleted() throws IOException {
    SnapshotFiles files = open();
    SnapshotFile old = write(files, 9);
    SnapshotFile kept = write(files, 10);
    SnapshotFile later = write(files, 100);
    files.deleteBefore(10);
    assertThat(files.readPart(old.name(), 0, 1)).isEmpty();
    assertThat(files.readPart(kept.name(), 0, 1)).hasSize(1);
    assertThat(files.readPart(later.name(), 0, 1)).hasSize(1);
  }
}
