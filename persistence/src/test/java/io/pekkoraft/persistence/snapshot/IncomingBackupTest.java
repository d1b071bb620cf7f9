package io.pekkoraft.persistence.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a backup that is fetched in parts. Only the files that earlier backups lack are downloaded,
 * and an incomplete backup is deleted.
 */
class IncomingBackupTest {
  private static final int LARGE = IncomingBackup.PART_BYTES + 1000;
  private static final GroupIdentity GROUP = new GroupIdentity("c", "journal", 1);

  @TempDir Path member;
  @TempDir Path backups;

  private static StateFile table(String name, int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return StateFile.of(name, bytes);
  }

  /**
   * Fetches a backup and returns how many bytes were transferred. Each part is requested twice, as
   * if the first reply had been lost.
   */
  private long fetch(String name, UnaryOperator<byte[]> network, StateFile... tables)
      throws IOException {
    long fetched = 0;
    try (SnapshotFiles files = SnapshotFiles.open(DirectoryStorage.open(member.resolve(name)))) {
      SnapshotFile list =
          files.createList(1, new byte[0], List.of(tables), OutputStream.nullOutputStream());
      BackupHeader header =
          new BackupHeader(
              GROUP, new LogPosition(1, 1), 0, Instant.EPOCH, list.length(), list.contentHash());
      try (OutgoingBackup source =
              new OutgoingBackup(BackupFile.of(header, files.openVerified(list)));
          IncomingBackup incoming =
              new IncomingBackup(backups.resolve(name), List.of(backups.resolve("first")))) {
        for (IncomingBackup.Wanted next; (next = incoming.next()) != null; ) {
          byte[] part = source.read(next.offset(), next.length());
          assertThat(source.read(next.offset(), next.length())).isEqualTo(part);
          incoming.add(network.apply(part.clone()));
          fetched += part.length;
        }
      }
      assertThat(BackupFile.verify(backups.resolve(name))).isEqualTo(header);
    }
    return fetched;
  }

  @Test
  void only_new_and_damaged_files_are_fetched() throws IOException {
    StateFile old = table("old", 1, LARGE);
    assertThat(
            fetch(
                "first",
                part -> part,
                table("empty", 0, 0),
                table("small", 2, 9),
                old,
                table("same", 1, LARGE)))
        .isBetween((long) LARGE, LARGE + 10_000L);
    assertThat(fetch("second", part -> part, old, table("new", 3, 20_000)))
        .isBetween(20_000L, 30_000L);

    try (Stream<Path> shared = Files.list(backups.resolve("first.files"))) {
      for (Path file : shared.toList()) {
        Files.write(file, new byte[(int) Files.size(file)]);
      }
    }
    assertThat(fetch("third", part -> part, old)).isGreaterThan(LARGE);
  }

  @Test
  void a_corrupt_or_truncated_transfer_leaves_no_files() {
    UnaryOperator<byte[]> damaging =
        part -> {
          part[0] ^= (byte) (part.length == IncomingBackup.PART_BYTES ? 1 : 0);
          return part;
        };
    assertThatThrownBy(() -> fetch("one", damaging, table("table", 1, LARGE)))
        .isInstanceOf(SnapshotDamagedException.class);
    assertThatThrownBy(() ->
            fetch(
                "two", part -> part.length == 1000 ? new byte[0] : part, table("table", 1, LARGE)))
        .hasMessageContaining("cut off");
    assertThat(backups).isEmptyDirectory();
  }
}
