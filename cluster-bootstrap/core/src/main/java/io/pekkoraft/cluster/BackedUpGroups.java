package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.cluster.backup.ChosenBackups;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.LocalDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.directory.VolumeSwap;
import io.pekkoraft.cluster.recovery.FormedGroups;
import io.pekkoraft.cluster.recovery.KeptGroups;
import io.pekkoraft.cluster.recovery.RecoveredGroup;
import io.pekkoraft.cluster.recovery.RestoredGroups;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.annotation.InternalApi;

/**
 * Restores groups from a set of backups, or from files written by {@link
 * io.pekkoraft.api.RaftGroup#backup}. Each restored group has one process as its only member, and
 * gets a new identity. The earlier members therefore do not belong to the restored group and can
 * never count towards its majority.
 *
 * <pre>{@code
 * BackedUpGroups backups = BackedUpGroups.of(List.of(Path.of("backups")), System.err::println);
 * backups.restore(new NodeId("a"), "", Path.of("data"), false, new SecureRandom()::nextLong);
 * }</pre>
 *
 * <p>The methods of this class block.
 */
@StableApi
public final class BackedUpGroups {
  private final ChosenBackups backups;

  private BackedUpGroups(ChosenBackups backups) {
    this.backups = backups;
  }

  /**
   * Reads and verifies backups.
   *
   * @param paths a set of backups, a directory, or one backup file for each group. From a
   *     directory, the newest complete and intact set is chosen. If the directory has no sets, the
   *     intact file with the most entries is chosen for each group
   * @param unusable receives the reason whenever a set or file in a directory is skipped
   * @throws OperatorException if a named file or set cannot be used, if there is no backup, if a
   *     directory lacks a partition of the journal, or if the newest backups of the partitions in a
   *     directory are from different epochs
   */
  public static BackedUpGroups of(List<Path> paths, Consumer<String> unusable) throws IOException {
    return of(paths, Set.of(), unusable);
  }

  /**
   * Reads only the backups of some groups.
   *
   * @param wanted the names of the groups. If none is named, the backups of all groups are read
   */
  @InternalApi
  public static BackedUpGroups of(List<Path> paths, Set<String> wanted, Consumer<String> unusable)
      throws IOException {
    return new BackedUpGroups(ChosenBackups.of(paths, wanted, unusable));
  }

  /** Describes the backups, with one line for each group and one for each problem. */
  public List<String> describe() throws IOException {
    return backups.describe();
  }

  /**
   * Returns the path to which {@link #restore} would move the present data directory, or an empty
   * result if that directory is missing or empty.
   */
  public static Optional<Path> kept(Path into) throws IOException {
    return DirectoryRewrite.isEmpty(LocalDirectory.requireUnambiguous(into))
        ? Optional.empty()
        : Optional.of(new DirectoryRewrite(into).kept());
  }

  /**
   * Writes the data directory for the process that will be the only member of the restored groups.
   * The directory becomes usable only when it is complete. Until its first confirmed write, the
   * process refuses to take part if it finds a node with writes that the backups lack.
   *
   * @param node the {@code pekko-raft.node.id} of that process
   * @param cluster the {@code pekko-raft.node.cluster} of that process, or an empty string to keep
   *     the cluster name from the backups. A group with another cluster name is independent of the
   *     original group, which may keep running
   * @param into the data directory
   * @param replaces whether to replace an existing data directory, which is then kept under another
   *     name
   * @param random the source of random numbers for the new identities
   * @throws OperatorException if a data directory exists and {@code replaces} is false
   */
  public void restore(NodeId node, String cluster, Path into, boolean replaces, LongSupplier random)
      throws IOException {
    restore(node, cluster, into, replaces, random, RecoveredGroup.now());
  }

  /**
   * Restores the groups, and records the given time as the time of the restore. If a group is
   * restored or recovered twice, the resulting group with the later time replaces the other one.
   */
  public void restore(
      NodeId node, String cluster, Path into, boolean replaces, LongSupplier random, Instant time)
      throws IOException {
    Path path = LocalDirectory.requireUnambiguous(into);
    try {
      VolumeSwap.finishInterrupted(path);
      restoreInto(node, cluster, path, replaces, random, time);
    } catch (DirectoryInUseException used) {
      throw OperatorException.refused(path + " is in use: stop that process first");
    }
  }

  private void restoreInto(
      NodeId node, String cluster, Path path, boolean replaces, LongSupplier random, Instant time)
      throws IOException {
    DirectoryRewrite directory = new DirectoryRewrite(path);
    if (!Files.exists(path)) {
      directory.replace(fresh -> write(node, cluster, fresh, List.of(), random, time));
      return;
    }
    if (DirectoryRewrite.isEmpty(path)) { // written in place, because it may be a mount point
      write(node, cluster, path, List.of(), random, time);
      return;
    }
    if (DirectoryRewrite.isUnfinished(path)) {
      throw DirectoryRewrite.leftOver(path);
    }
    if (!replaces) {
      throw OperatorException.refused(
          path
              + " is not empty. With --replace a new data directory is written. The present"
              + " directory is then moved aside, and it is kept as "
              + directory.kept());
    }
    if (backups.isSelection()) {
      replaceSome(node, cluster, path, time);
      return;
    }
    DirectoryStorage present = DirectoryStorage.openExisting(path);
    try (present) {
      List<GroupIdentity> replaced = FormedGroups.in(path);
      directory.replace(fresh -> write(node, cluster, fresh, replaced, random, time));
    }
  }

  /** Replaces only the selected groups. The node's other groups keep their data. */
  private void replaceSome(NodeId node, String cluster, Path path, Instant time)
      throws IOException {
    DirectoryRewrite directory = new DirectoryRewrite(path);
    try (Survivor present =
        Survivor.open(
            path,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))) {
      LocalNode owner = present.owner();
      String name = cluster.isEmpty() ? backups.cluster() : cluster;
      if (!owner.id().equals(node) || !owner.cluster().equals(name)) {
        throw OperatorException.refused(
            "%s belongs to '%s' of the cluster '%s', not to '%s' of '%s'"
                .formatted(path, owner.id(), owner.cluster(), node, name));
      }
      DirectoryRewrite.requireRoom(path, backups.length());
      KeptGroups kept = new KeptGroups(present, backups.groups().keySet());
      List<GroupIdentity> replaced = FormedGroups.in(path);
      directory.replace(fresh ->
          kept.write(
              fresh,
              (data, log) ->
                  RestoredGroups.write(
                      backups.groups().values(), data, log, replaced, time, kept.otherNodes())));
    }
  }

  private void write(
      NodeId node,
      String cluster,
      Path into,
      List<GroupIdentity> replaced,
      LongSupplier random,
      Instant time)
      throws IOException {
    String name = cluster.isEmpty() ? backups.cluster() : NameRules.check("cluster name", cluster);
    DirectoryRewrite.requireRoom(into, backups.length());
    DirectoryRewrite.write(
        into,
        name,
        node,
        random,
        (data, log) -> {
          RestoredGroups.write(backups.groups().values(), data, log, replaced, time, List.of());
          RestoreMark.set(data);
        });
  }
}
