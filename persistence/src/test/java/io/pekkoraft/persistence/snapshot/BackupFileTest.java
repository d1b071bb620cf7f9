package io.pekkoraft.persistence.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.persistence.file.DurableText;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
  private static final byte[] STATE = "all keys and values".getBytes(UTF_8);
  private static final BackupHeader HEADER =
      new BackupHeader(
          new GroupIdentity("demo", "kv", 0x5f3c1d0a77e2b941L),
          new LogPosition(3, 1234),
          -2,
          Instant.parse("2026-01-31T02:00:00Z"),
          STATE.length,
          HexFormat.of().formatHex(SnapshotFiles.sha256().digest(STATE)));

  /** Format 1 as specified in {@code docs/internals/format.md}. It must never change. */
  private static final String FIRST_FORMAT =
      """
      pekko-raft backup, format 1
      cluster = demo
      group = kv
      incarnation = 5f3c1d0a77e2b941
      index = 1234
      term = 3
      chain-hash = fffffffffffffffe
      time = 2026-01-31T02:00:00Z
      length = 19
      sha-256 = d4cc4292ed10cee9941b10229aced25d30da97f59af08a983a04df26303c7433
      crc32c = 1555afbc
      all keys and values\
      """;

  @TempDir Path directory;

  private static byte[] bytes() throws IOException {
    try (InputStream backup = BackupFile.of(HEADER, new ByteArrayInputStream(STATE))) {
      return backup.readAllBytes();
    }
  }

  private Path file(byte[] content) throws IOException {
    return Files.write(directory.resolve("kv.backup"), content);
  }

  @Test
  void a_backup_has_the_documented_format_and_survives_a_round_trip() throws IOException {
    assertThat(new String(bytes(), UTF_8)).isEqualTo(FIRST_FORMAT);
    Path file = directory.resolve("kv.backup");
    assertThat(BackupFile.save(new ByteArrayInputStream(bytes()), file)).isEqualTo(HEADER);
    assertThat(BackupFile.verify(file)).isEqualTo(HEADER);
    assertThat(BackupFile.header(file)).isEqualTo(HEADER);
    try (InputStream state = BackupFile.openState(file)) {
      assertThat(state.readAllBytes()).isEqualTo(STATE);
    }
  }

  @Test
  void truncated_corrupt_and_foreign_files_are_rejected() throws IOException {
    byte[] whole = bytes();
    for (int length = 0; length < whole.length; length++) {
      Path cut = file(Arrays.copyOf(whole, length));
      assertThatThrownBy(() -> BackupFile.verify(cut))
          .isInstanceOf(SnapshotDamagedException.class)
          .hasMessageStartingWith(cut.toString());
    }
    for (int at = 0; at < whole.length; at++) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      Path damaged = file(changed);
      assertThatThrownBy(() -> BackupFile.verify(damaged))
          .isInstanceOf(SnapshotDamagedException.class);
    }
    Path longer = file(Arrays.copyOf(whole, whole.length + 1));
    assertThatThrownBy(() -> BackupFile.verify(longer)).hasMessageContaining("is damaged");
    Path cut = file(Arrays.copyOf(whole, whole.length - 9));
    assertThatThrownBy(() -> BackupFile.verify(cut))
        .hasMessageEndingWith("kv.backup is cut off: it has 10 of 19 bytes");
    Path foreign = file(new byte[10_000]);
    assertThatThrownBy(() -> BackupFile.verify(foreign))
        .hasMessageEndingWith("is not a backup file");
    assertThatThrownBy(() -> BackupFile.verify(directory.resolve("none")))
        .hasMessageStartingWith("there is no file");
  }

  @Test
  void a_newer_format_is_reported_with_its_version() throws IOException {
    String text = DurableText.withChecksum("pekko-raft backup, format 3\nanything = new\n");
    Path later = file(text.getBytes(UTF_8));
    assertThatThrownBy(() -> BackupFile.verify(later))
        .hasMessageEndingWith(
            "has format 3, and this version reads up to format 2: use a newer version of"
                + " pekko-raft");
  }

  /**
   * Returns a stream of the given bytes. The stream runs {@code written} when it reaches its end.
   */
  private static InputStream followedBy(byte[] bytes, Runnable written) {
    return new FilterInputStream(new ByteArrayInputStream(bytes)) {
      @Override
      public int readNBytes(byte[] into, int offset, int length) throws IOException {
        if (available() == 0) {
          written.run();
        }
        return super.readNBytes(into, offset, length);
      }
    };
  }

  @Test
  void concurrent_backups_to_one_name_do_not_share_a_temporary_file() throws Exception {
    Path file = directory.resolve("kv.backup");
    Semaphore secondHasWritten = new Semaphore(0);
    Semaphore firstHasEnded = new Semaphore(0);
    InputStream second =
        followedBy(
            bytes(),
            () -> {
              secondHasWritten.release();
              firstHasEnded.acquireUninterruptibly();
            });
    FutureTask<BackupHeader> saving = new FutureTask<>(() -> BackupFile.save(second, file));
    InputStream first =
        followedBy(
            bytes(),
            () -> {
              new Thread(saving).start();
              secondHasWritten.acquireUninterruptibly();
            });
    try {
      assertThatThrownBy(() -> BackupFile.save(first, file)).hasMessageContaining("another backup");
    } finally {
      firstHasEnded.release();
    }
    assertThat(saving.get()).isEqualTo(BackupFile.verify(file));
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).containsExactly(file);
    }
  }

  @Test
  void a_file_that_takes_the_target_name_during_the_backup_is_not_overwritten() throws IOException {
    Path other = Files.writeString(directory.resolve("other"), "mine");
    Path file = directory.resolve("kv.backup");
    InputStream backup = followedBy(bytes(), () -> other.toFile().renameTo(file.toFile()));
    assertThatThrownBy(() -> BackupFile.save(backup, file)).hasMessageEndingWith("exists already");
    assertThat(file).hasContent("mine");
  }

  @Test
  void a_backup_is_saved_atomically() throws IOException {
    Path file = directory.resolve("kv.backup");
    byte[] half = Arrays.copyOf(bytes(), bytes().length - 1);
    assertThatThrownBy(() -> BackupFile.save(new ByteArrayInputStream(half), file))
        .hasMessageContaining("kv.backup is cut off");
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).isEmpty();
    }
    BackupFile.save(new ByteArrayInputStream(bytes()), file);
    assertThatThrownBy(() -> BackupFile.save(new ByteArrayInputStream(bytes()), file))
        .hasMessageEndingWith("kv.backup exists already");
    assertThat(BackupFile.verify(file)).isEqualTo(HEADER);
    Path nowhere = directory.resolve("none").resolve("kv.backup");
    assertThatThrownBy(() -> BackupFile.save(new ByteArrayInputStream(bytes()), nowhere))
        .hasMessageStartingWith("there is no directory");
  }
}
