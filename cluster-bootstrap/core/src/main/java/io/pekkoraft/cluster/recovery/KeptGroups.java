package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.IdentityFile;
import io.pekkoraft.cluster.directory.IncarnationsFile;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.VolumeSwap;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.InodeMark;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.snapshot.SnapshotInspection;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Preserves a node's other groups when only some groups are restored or recovered. All groups share
 * one write-ahead log, so the whole data directory is rewritten. The new directory has the same
 * node id and incarnation as the old one. Immutable files are hard-linked, and take no extra space.
 * All methods block.
 */
public final class KeptGroups {
  private final Survivor node;
  private final Set<String> replaced;

  /**
   * @param replaced the names of the groups that are not kept
   * @throws OperatorException if the directory is damaged, or belongs to a witness
   */
  public KeptGroups(Survivor node, Set<String> replaced) throws IOException {
    this.node = node;
    this.replaced = replaced;
    if (node.owner().witness()) {
      throw OperatorException.refused(
          "'%s' is a witness and cannot lead: name the directory of a full member"
              .formatted(node.owner().id()));
    }
    try (DirectoryStorage log =
        DirectoryStorage.openExisting(node.path().resolve(StoreDirectories.JOURNAL))) {
      LogInspection.of(log).verify();
      IdentityFile.read(DurableText.read(node.files(), DataDirectory.IDENTITY));
      IncarnationsFile.read(node.files());
    } catch (WalException | NoSuchFileException | IllegalArgumentException damaged) {
      throw OperatorException.refused(
          "%s is damaged, so its other groups cannot be kept (%s). Use the directory of another node, or start this node first, so that its groups repair themselves"
              .formatted(node.path(), damaged.getMessage()));
    }
  }

  /**
   * Returns the other nodes that this one knows. Any of them may have a copy of a replaced group.
   */
  public List<NodeId> otherNodes() {
    return node.parts().stream()
        .filter(part -> !part.former())
        .flatMap(part -> part.state().configuration().members().stream())
        .map(Member::id)
        .filter(id -> !id.equals(node.owner().id()))
        .distinct()
        .sorted()
        .limit(Limits.MAX_MEMBERS - 1)
        .toList();
  }

  /**
   * Writes the new data directory.
   *
   * @param groups writes the restored or recovered groups
   */
  public void write(Path into, DirectoryRewrite.Content groups) throws IOException {
    LocalNode owner = node.owner();
    DirectoryRewrite.write(
        into,
        owner.cluster(),
        owner.id(),
        owner::incarnation,
        (data, log) -> {
          groups.write(data, log);
          Predicate<String> isKept =
              id ->
                  !JournalSettings.isOfGroup(id) || !replaced.contains(JournalSettings.groupOf(id));
          log.copyFrom(node.path().resolve(StoreDirectories.JOURNAL), isKept);
          keepDescriptors(node.path(), data.path(), isKept);
          copyFiles(data);
        });
  }

  private void copyFiles(DataDirectory data) throws IOException {
    Map<String, Long> incarnations = IncarnationsFile.read(node.files());
    incarnations.keySet().removeAll(replaced);
    if (!incarnations.isEmpty()) {
      IncarnationsFile.write(data.files(), incarnations);
    }
    List<Path> children;
    try (Stream<Path> listed = Files.list(node.path())) {
      children = listed.toList();
    }
    for (Path child : children) {
      String name = String.valueOf(child.getFileName());
      Path to = data.path().resolve(name);
      if (Files.exists(to)
          || data.path().startsWith(child)
          || name.equals(IncarnationsFile.NAME)
          || name.equals(StoreDirectories.DESCRIPTORS)
          // The mark goes along only if the kept groups have to stay in doubt.
          || (name.equals(InodeMark.NAME) && !InodeMark.isCopy(node.path()))
          || VolumeSwap.isBesideContent(child)
          || replaced.stream().anyMatch(group -> DataDirectory.isOfGroup(name, group))) {
        continue;
      }
      if (Files.isDirectory(child)) {
        SurvivingStore.copyTree(child, to);
      } else {
        SurvivingStore.copyFile(child, to);
      }
    }
  }

  /** Copies the snapshot-store files of the selected persistence ids into a new data directory. */
  public static void keepDescriptors(Path data, Path into, Predicate<String> ids)
      throws IOException {
    Path from = data.resolve(StoreDirectories.DESCRIPTORS);
    if (Files.exists(from)) {
      Path to = into.resolve(StoreDirectories.DESCRIPTORS);
      DirectoryStorage.createDirectory(to);
      try (DirectoryStorage files = DirectoryStorage.openExisting(from)) {
        for (SnapshotInspection.Snapshot snapshot : SnapshotInspection.inspect(files)) {
          if (snapshot.isUsable() && ids.test(snapshot.persistenceId())) {
            LostGroup.keep(from, to, snapshot.file());
          }
        }
      }
    }
  }
}
