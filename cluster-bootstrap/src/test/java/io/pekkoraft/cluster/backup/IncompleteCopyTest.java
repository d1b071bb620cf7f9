package io.pekkoraft.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that copies only *.backup leaves the files of incremental backups behind. */
class IncompleteCopyTest {
  @TempDir Path backups;
  @TempDir Path elsewhere;

  @Test
  void a_restore_does_not_leave_that_group_out() throws IOException {
    Path whole = backUp("kv");
    backUp("journal");
    Files.move(backups.resolve("journal.backup.files"), elsewhere.resolve("left"));

    assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
        .hasMessageContainingAll("journal", "*.files");
    assertThat(BackedUpGroups.of(List.of(whole), why -> {}).describe()).hasSize(1);
  }

  private Path backUp(String group) throws IOException {
    Path file = backups.resolve(group + ".backup");
    try (SnapshotFiles files = SnapshotFiles.open(DirectoryStorage.open(elsewhere))) {
      SnapshotFile list =
          files.createList(
              1,
              new byte[0],
              List.of(StateFile.of("table", new byte[9])),
              OutputStream.nullOutputStream());
      BackupHeader header =
          new BackupHeader(
              new GroupIdentity("c", group, 1),
              new LogPosition(1, 1),
              0,
              Instant.EPOCH,
              list.length(),
              list.contentHash());
      try (InputStream in = BackupFile.of(header, files.openVerified(list))) {
        BackupFile.saveIncrementally(in, file);
      }
    }
    return file;
  }
}
