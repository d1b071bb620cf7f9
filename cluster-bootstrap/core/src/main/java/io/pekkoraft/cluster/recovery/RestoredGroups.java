package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.backup.StoredBackup;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/**
 * Writes groups from their backups into a new data directory.
 *
 * <p>A group that is restored under another cluster name gets an incarnation that is unrelated to
 * the one in its backup. Clients do not know the cluster name, so they would otherwise assume that
 * the copy has replaced the group that was backed up.
 */
public final class RestoredGroups {
  private RestoredGroups() {}

  /**
   * Writes the initial data of each group's only member. Blocks.
   *
   * @param replaced the groups in the old data directory, which the new directory replaces
   * @param invited as for {@link RecoveredGroup#write}
   */
  public static void write(
      Collection<StoredBackup> backups,
      DataDirectory data,
      OfflineLog log,
      List<GroupIdentity> replaced,
      Instant time,
      List<NodeId> invited)
      throws IOException {
    for (StoredBackup backup : backups) {
      GroupIdentity before = backup.header().group();
      GroupDirectory directory = data.group(before.group());
      NodeState state = state(directory, backup);
      long term = RecoveredGroup.termAfter(backup.header().last().term());
      String cluster = data.owner().cluster();
      long incarnation =
          cluster.equals(before.cluster())
              ? before.incarnation()
              : GroupIdentity.copiedTo(cluster, before.incarnation());
      GroupIdentity restored =
          RecoveredGroup.identity(
              new GroupIdentity(cluster, before.group(), incarnation), term, time);
      RecoveredGroup.write(directory, log, above(restored, replaced, time), state, term, invited);
    }
  }

  /** Returns an identity that supersedes the replaced groups, even if the clock was set back. */
  private static GroupIdentity above(
      GroupIdentity restored, List<GroupIdentity> replaced, Instant time) {
    return replaced.stream()
        .reduce(
            restored,
            (one, other) ->
                one.equals(other) || one.isReplacedBy(other) ? other.successor(time, false) : one);
  }

  private static NodeState state(GroupDirectory directory, StoredBackup backup) throws IOException {
    BackupHeader header = backup.header();
    Configuration alone =
        new Configuration(
            List.of(
                new Member(directory.identity().node(), directory.identity().incarnation(), "")));
    try (SnapshotFiles files = SnapshotFiles.open(DirectoryStorage.open(directory.snapshots()));
        InputStream bytes = interruptible(BackupFile.openState(backup.file()))) {

      SnapshotFile file =
          files.copyFrom(bytes, header.last().index(), header.length(), header.contentHash());
      NodeState state = new NodeState(alone);
      state.apply(
          new RaftEvent.SnapshotInstalled(
              new SnapshotDescriptor(
                  header.last(),
                  header.chainHash(),
                  alone,
                  file.name(),
                  file.length(),
                  file.contentHash())));
      return state;
    }
  }

  private static InputStream interruptible(InputStream state) {
    return new FilterInputStream(state) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        DirectoryRewrite.requireUninterrupted();
        return super.read(into, offset, length);
      }
    };
  }
}
