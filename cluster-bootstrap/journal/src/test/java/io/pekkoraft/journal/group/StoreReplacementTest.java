package io.pekkoraft.journal.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.DurableState;
import io.pekkoraft.journal.machine.JournalMachine;
import io.pekkoraft.journal.store.DamagedFiles;
import io.pekkoraft.journal.store.RocksStore;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.Applier;
import io.pekkoraft.machine.SnapshotFileAccess;
import io.pekkoraft.machine.StateLostException;
import io.pekkoraft.machine.Witness;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A damaged store is set aside only when a snapshot can replace it, because it may be the best
 * remaining copy.
 */
class StoreReplacementTest {

  @Test
  void a_damaged_store_stays_if_the_snapshot_cannot_be_read(@TempDir Path directory)
      throws IOException {
    Files.createDirectory(directory.resolve("commit-1")); // lacks its files
    var settings = new RocksStore.Settings(1 << 20, 1 << 20, Duration.ofDays(1));
    var members = new Configuration(List.of(new Member(NodeId.of("a"), 1, "")));
    var snapshot = new SnapshotDescriptor(new LogPosition(1, 5), 7, members, "file", 9, "00");
    try (MemberStore store =
        new MemberStore(
            reads -> RocksStore.open(directory, settings, reads),
            () -> DamagedFiles.setAside(directory),
            bytes -> {})) {
      Applier applier = withUnreadableSnapshots(new JournalMachine(store));
      applier.restore(snapshot);
      assertThat(store.damage()).isNotNull();

      NodeCommand report = applier.restore(snapshot);

      assertThat(directory).isDirectoryNotContaining("glob:**/damaged-*");
      assertThat(((NodeCommand.StateMachineFailed) report).cause())
          .isInstanceOf(StateLostException.class);
    }
  }

  private static Applier withUnreadableSnapshots(JournalMachine journal) {
    Witness adapter =
        new Witness() {
          @Override
          public DurableState store() {
            return journal;
          }
        };
    SnapshotFileAccess files =
        new SnapshotFileAccess() {
          @Override
          public SnapshotFile write(long index, Content state) {
            throw new AssertionError("nothing is written");
          }

          @Override
          public InputStream open(SnapshotFile file) throws IOException {
            throw new IOException("unreadable");
          }
        };
    return new Applier(adapter, files, new GroupIdentity("c", "g", 1));
  }
}
