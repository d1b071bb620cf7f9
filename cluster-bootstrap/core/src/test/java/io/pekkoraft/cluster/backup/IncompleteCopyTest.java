package io.pekkoraft.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StateFile;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.testing.Program;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a restore detects missing backups, and that it raises no false alarms. */
class IncompleteCopyTest {
  @TempDir Path backups;
  @TempDir Path elsewhere;

  /**
   * An incremental backup keeps its data in a *.backup.files directory. A script that copies only
   * the *.backup files misses that directory.
   */
  @Test
  void a_restore_fails_if_an_incremental_backup_lacks_its_files() throws IOException {
    Path whole = backUp("kv");
    backUp("journal");
    Files.move(backups.resolve("journal.backup.files"), elsewhere.resolve("left"));

    assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
        .hasMessageContainingAll("journal", "*.files");
    assertThat(BackedUpGroups.of(List.of(whole), why -> {}).describe()).hasSize(1);
  }

  @Test
  void groups_that_are_numbered_from_one_are_not_treated_as_partitions() throws IOException {
    backUp("orders-1-of-2");
    backUp("orders-2-of-2");

    assertThat(BackedUpGroups.of(List.of(backups), why -> {}).describe()).hasSize(2);
  }

  @Test
  void a_group_whose_snapshot_is_a_stream_is_not_treated_as_a_partition() throws Exception {
    byte[] state = new byte[9];
    String hash = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(state));
    GroupIdentity group = new GroupIdentity("c", "orders-0-of-2", 1);
    BackupHeader header =
        new BackupHeader(group, new LogPosition(1, 1), 0, Instant.EPOCH, state.length, hash);
    BackupFile.save(
        BackupFile.of(header, new ByteArrayInputStream(state)), backups.resolve("orders.backup"));

    assertThat(BackedUpGroups.of(List.of(backups), why -> {}).describe()).hasSize(1);
  }

  @Test
  void the_manifest_of_a_backup_set_says_which_groups_are_partitions() throws IOException {
    Path file = backUp("orders-0-of-2");

    writeManifest(file, false);
    assertThat(BackedUpGroups.of(List.of(backups), why -> {}).describe()).hasSize(1);
    assertThat(BackedUpGroups.of(List.of(file), why -> {}).describe()).hasSize(1);

    writeManifest(file, true);
    assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
        .hasMessageContaining("[orders-1-of-2]");
  }

  @Test
  void a_restore_does_not_silently_fall_back_to_an_earlier_epoch() throws IOException {
    backUp("kv");
    backUp(new GroupIdentity("c", "kv", (1L << 32) + 1), "later");
    Files.move(backups.resolve("later.backup.files"), elsewhere.resolve("left"));

    assertThatThrownBy(() -> BackedUpGroups.of(List.of(backups), why -> {}))
        .hasMessageContaining("To go back to an earlier epoch, name its file");
  }

  /** A child process that chooses a backup from each directory. */
  static final class Chooser {
    private Chooser() {}

    public static void main(String[] directories) throws IOException {
      for (String directory : directories) {
        try {
          BackedUpGroups.of(List.of(Path.of(directory)), why -> {});
        } catch (OperatorException refused) {
          System.out.println(refused.getMessage());
        }
      }
    }
  }

  @Test
  @Tag("extended")
  @Tag("machine")
  @EnabledIfSystemProperty(named = "user.name", matches = "root")
  void a_restore_reports_backups_that_the_user_cannot_read_instead_of_skipping_them()
      throws IOException {
    Path older = BackupSets.in(backups).begin(Instant.EPOCH, false);
    writeManifest(backUp(new GroupIdentity("c", "kv", 1), older.getFileName() + "/kv"), false);
    Path newer = BackupSets.in(backups).begin(Instant.EPOCH, true);
    Path singles = Files.createDirectory(backups.resolve("singles"));
    backUp(new GroupIdentity("c", "kv", 1), "singles/older");
    Path single = backUp(new GroupIdentity("c", "kv", 1), "singles/newer");
    Files.setPosixFilePermissions(newer, Set.of());
    Files.setPosixFilePermissions(single, Set.of());

    String refusals =
        Program.java(Chooser.class)
            .with(backups, newer, singles)
            .under(List.of("setpriv", "--inh-caps=-all", "--bounding-set=-all"))
            .output();

    assertThat(refusals.lines())
        .filteredOn(line -> line.contains("cannot be read by this user"))
        .hasSize(3);
  }

  private void writeManifest(Path file, boolean isPartition) throws IOException {
    var entry = BackupSet.Entry.of(BackupFile.header(file), NodeId.of("a"), isPartition);
    new BackupSet(
            Objects.requireNonNull(file.getParent()),
            Instant.EPOCH,
            true,
            Map.of(entry.group().group(), entry),
            List.of())
        .writeManifest();
  }

  private Path backUp(String group) throws IOException {
    return backUp(new GroupIdentity("c", group, 1), group);
  }

  private Path backUp(GroupIdentity group, String name) throws IOException {
    Path file = backups.resolve(name + ".backup");
    try (SnapshotFiles files = SnapshotFiles.open(DirectoryStorage.open(elsewhere))) {
      SnapshotFile list =
          files.createList(
              1,
              new byte[0],
              List.of(StateFile.of("table", new byte[9])),
              OutputStream.nullOutputStream());
      BackupHeader header =
          new BackupHeader(
              group, new LogPosition(1, 1), 0, Instant.EPOCH, list.length(), list.contentHash());
      try (InputStream in = BackupFile.of(header, files.openVerified(list))) {
        BackupFile.saveIncrementally(in, file);
      }
    }
    return file;
  }
}
