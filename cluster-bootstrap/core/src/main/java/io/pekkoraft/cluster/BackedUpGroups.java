package io.pekkoraft.cluster;

import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.SetChoice;
import io.pekkoraft.cluster.backup.StoredBackup;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.directory.LocalDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.recovery.FormedGroups;
import io.pekkoraft.cluster.recovery.KeptGroups;
import io.pekkoraft.cluster.recovery.RecoveredGroup;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.SessionSnapshot;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.InternalApi;

/**
 * Restores groups from a set of backups, or from files of {@link
 * io.pekkoraft.api.RaftGroup#backup}. Each restored group has one process as its only member, and
 * gets a new identity. The earlier members therefore do not belong to it and can never count
 * towards its majority.
 *
 * <pre>{@code
 * BackedUpGroups backups = BackedUpGroups.of(List.of(Path.of("backups")), System.err::println);
 * backups.restore(new NodeId("a"), "", Path.of("data"), false, new SecureRandom()::nextLong);
 * }</pre>
 *
 * <p>The methods of this class block.
 */
@ApiMayChange
public final class BackedUpGroups {
  /** By name. */
  private final Map<String, StoredBackup> groups;

  /** The sets that the backups were taken from. */
  private final List<BackupSet> sets;

  /** Whether other groups were left out on purpose. */
  private final boolean isSelection;

  private BackedUpGroups(
      Map<String, StoredBackup> groups, List<BackupSet> sets, boolean isSelection) {
    this.groups = groups;
    this.sets = sets;
    this.isSelection = isSelection;
  }

  /**
   * Reads and verifies backups.
   *
   * @param paths a set of backups, a directory, or one backup file for each group. From a
   *     directory, the newest complete and intact set is chosen. If it has no sets, the intact file
   *     with the most entries is chosen for each group
   * @param unusable receives the reason for each set or file in a directory that is skipped
   * @throws OperatorException if a named file or set cannot be used, if there is no backup, if a
   *     directory lacks a partition of the journal, or if a directory has backups of different
   *     histories
   */
  public static BackedUpGroups of(List<Path> paths, Consumer<String> unusable) throws IOException {
    return of(paths, Set.of(), unusable);
  }

  /**
   * Reads only the backups of some groups.
   *
   * @param wanted their names; empty for all
   */
  @InternalApi
  public static BackedUpGroups of(List<Path> paths, Set<String> wanted, Consumer<String> unusable)
      throws IOException {
    Map<String, StoredBackup> groups = new TreeMap<>();
    List<BackupSet> sets = new ArrayList<>();
    for (Path path : paths) {
      Optional<SetChoice.Chosen> chosen =
          Files.isDirectory(path) ? SetChoice.in(path, wanted, unusable) : Optional.empty();
      chosen.ifPresent(one -> sets.add(one.set()));
      for (StoredBackup backup :
          chosen.isPresent()
              ? chosen.get().backups()
              : Files.isDirectory(path) ? newest(path, wanted, unusable) : List.of(read(path))) {
        StoredBackup other = groups.put(backup.header().group().group(), backup);
        if (other != null) {
          throw OperatorException.refused(
              "%s and %s are of the same group: name one of them"
                  .formatted(other.file(), backup.file()));
        }
      }
    }
    for (String group : wanted) {
      if (!groups.containsKey(group)) {
        throw OperatorException.refused(
            "there is no whole backup of '%s' in %s".formatted(group, paths));
      }
    }
    groups.keySet().removeIf(group -> !wanted.isEmpty() && !wanted.contains(group));
    List<String> clusters =
        groups.values().stream().map(one -> one.header().group().cluster()).distinct().toList();
    if (clusters.size() != 1) {
      throw OperatorException.refused(
          clusters.isEmpty()
              ? "there is no whole backup (*" + StoredBackup.SUFFIX + ") in " + paths
              : "these are backups of several clusters: " + clusters);
    }
    List<String> missing = missingPartitions(groups);
    if (!missing.isEmpty() && wanted.isEmpty() && paths.stream().anyMatch(Files::isDirectory)) {
      throw OperatorException.refused(
          "there is no whole backup of the partitions %s, whose entities would have no history. To restore without them, name the files of the others"
              .formatted(missing));
    }
    BackedUpGroups found = new BackedUpGroups(groups, sets, !wanted.isEmpty());
    if (sets.isEmpty() && paths.stream().anyMatch(Files::isDirectory) && found.mixesHistories()) {
      throw OperatorException.refused(
          "the newest backups of the journal's partitions are from before and after a restore or a recovery: %s. Name files of one history"
              .formatted(found.partitions()));
    }
    return found;
  }

  /** Returns the backups of a journal that has several partitions. */
  private List<StoredBackup> partitions() {
    return groups.values().stream()
        .filter(backup -> FileList.isList(backup.header().contentHash()))
        .filter(
            backup -> {
              PartitionNames names = PartitionNames.ofGroup(backup.group().group());
              return names.count() > 1 && !groups.containsKey(names.group(names.count()));
            })
        .toList();
  }

  private boolean mixesHistories() {
    return partitions().stream()
            .map(
                backup ->
                    backup.header().last().term() < GroupIdentity.TERMS
                        ? -1
                        : backup.group().beginning())
            .distinct()
            .count()
        > 1;
  }

  /** Says why the partitions may not fit together. */
  private Optional<String> mismatch() {
    List<StoredBackup> partitions = partitions();
    if (partitions.size() < 2 || areOfOneSet(partitions)) {
      return Optional.empty();
    }
    List<Instant> times = times(partitions);
    String apart =
        times.contains(BackupHeader.STALE)
            ? "some of them are possibly stale"
            : "their backups began up to %d s apart"
                .formatted(
                    Duration.between(Collections.min(times), Collections.max(times)).toSeconds());
    return Optional.of(
        "warning: the partitions are not of one moment: %s%s. A projection that writes to other entities can miss events or handle them twice"
            .formatted(
                apart,
                mixesHistories()
                    ? ", and they are from before and after a restore or a recovery"
                    : ""));
  }

  private static boolean areOfOneSet(List<StoredBackup> backups) {
    try {
      BackupSet set =
          BackupSet.read(
              Objects.requireNonNull(backups.get(0).file().toAbsolutePath().getParent()));
      return set.isComplete() && backups.stream().allMatch(backup -> set.lists(backup.header()));
    } catch (IOException noSet) {
      return false;
    }
  }

  /**
   * The journal's backups are lists of files, so a stream is not a partition, whatever its name.
   */
  private static List<String> missingPartitions(Map<String, StoredBackup> groups) {
    List<String> withFiles =
        groups.values().stream()
            .filter(backup -> FileList.isList(backup.header().contentHash()))
            .map(backup -> backup.group().group())
            .toList();
    return PartitionNames.missingBeside(withFiles).stream()
        .filter(group -> !groups.containsKey(group))
        .toList();
  }

  private static StoredBackup read(Path file) {
    try {
      return new StoredBackup(file, BackupFile.verify(file));
    } catch (IOException damaged) {
      throw OperatorException.refused(String.valueOf(damaged.getMessage()));
    }
  }

  /** Returns the fullest whole backup of each group. */
  private static List<StoredBackup> newest(
      Path directory, Set<String> wanted, Consumer<String> unusable) throws IOException {
    Map<String, List<StoredBackup>> groups =
        StoredBackup.in(directory, name -> true, unusable).stream()
            .filter(one -> wanted.isEmpty() || wanted.contains(one.group().group()))
            .collect(
                Collectors.groupingBy(
                    one -> one.group().group(), TreeMap::new, Collectors.toList()));
    List<StoredBackup> newest = new ArrayList<>();
    for (List<StoredBackup> ofName : groups.values()) {
      List<StoredBackup> candidates = ofLatestIncarnation(directory, ofName, unusable);
      Optional<StoredBackup> whole = firstWhole(candidates, unusable);
      if (whole.isEmpty() && candidates.size() < ofName.size()) {
        throw OperatorException.refused(
            "no backup of %s in %s is whole. To go back to an earlier incarnation, name its file"
                .formatted(candidates.get(0).group(), directory));
      }
      if (whole.isEmpty() && FileList.isList(candidates.get(0).header().contentHash())) {
        throw OperatorException.refused(
            "no backup of %s in %s is whole. Incremental backups need their *.files directories. To restore without this group, name the files of the others"
                .formatted(candidates.get(0).group(), directory));
      }
      whole.ifPresent(newest::add);
    }
    return newest;
  }

  private static Optional<StoredBackup> firstWhole(
      List<StoredBackup> backups, Consumer<String> unusable) {
    for (StoredBackup backup : backups) {
      try {
        return Optional.of(read(backup.file()));
      } catch (OperatorException damaged) {
        unusable.accept(damaged.getMessage());
      }
    }
    return Optional.empty();
  }

  /**
   * Backups of several incarnations are accepted only if one of them replaced all the others, and
   * none of those was backed up after it.
   *
   * @param ofName the backups of all groups of one name, the fullest first
   */
  private static List<StoredBackup> ofLatestIncarnation(
      Path directory, List<StoredBackup> ofName, Consumer<String> unusable) {
    Collection<List<StoredBackup>> incarnations =
        ofName.stream()
            .collect(
                Collectors.groupingBy(StoredBackup::group, LinkedHashMap::new, Collectors.toList()))
            .values();
    for (List<StoredBackup> latest : incarnations) {
      List<List<StoredBackup>> others =
          incarnations.stream().filter(one -> !one.equals(latest)).toList();
      if (others.stream().allMatch(other -> precedes(other, latest))) {
        others.forEach(
            other ->
                unusable.accept(
                    "the backups from before a restore or recovery, of which the fullest is "
                        + other.get(0)));
        return latest;
      }
    }
    throw OperatorException.refused(
        directory
            + " has backups of different groups of one name, for example because an empty group"
            + " was formed after all disks were lost. Name the files that you mean, or move the"
            + " others away. The fullest of each: "
            + incarnations.stream().map(one -> one.get(0)).toList());
  }

  private static boolean precedes(List<StoredBackup> earlier, List<StoredBackup> later) {
    return earlier.get(0).group().isReplacedBy(later.get(0).group())
        && !Collections.max(times(earlier)).isAfter(Collections.min(times(later)));
  }

  private static List<Instant> times(List<StoredBackup> backups) {
    return backups.stream().map(one -> one.header().time()).toList();
  }

  /** Returns one line for each group that describes its backup, and lines for what is amiss. */
  public List<String> describe() throws IOException {
    List<String> lines = new ArrayList<>();
    for (StoredBackup backup : groups.values()) {
      BackupHeader header = backup.header();
      int version;
      try (InputStream state = BackupFile.openProtocolState(backup.file())) {
        version = SessionSnapshot.read(state).own().version();
      }
      lines.add(
          "group '%s' of %s, entries to %d, %d bytes%s: %s"
              .formatted(
                  header.group().group(),
                  header.when(),
                  header.last().index(),
                  header.length(),
                  version == 1 ? "" : ", version " + version + " of its state machine",
                  backup.file()));
    }
    if (!isSelection) {
      missingPartitions(groups)
          .forEach(
              group ->
                  lines.add(
                      "lost: all of the partition '"
                          + group
                          + "', which has no backup here. To go on without it, use raft recover"
                          + " --empty afterwards"));
    }
    sets.forEach(set -> set.notes().forEach(note -> lines.add("warning: " + note)));
    mismatch().ifPresent(lines::add);
    return lines;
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
   * The directory becomes usable only when it is complete.
   *
   * @param node the {@code pekko-raft.node.id} of that process
   * @param cluster its {@code pekko-raft.node.cluster}, or an empty string for the cluster name in
   *     the backups. A group with another cluster name is independent of the original group, which
   *     may keep running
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
   * Restores the groups with an explicit time of day. If a group is restored or recovered twice,
   * the one with the later time replaces the other.
   */
  public void restore(
      NodeId node, String cluster, Path into, boolean replaces, LongSupplier random, Instant time)
      throws IOException {
    Path path = LocalDirectory.requireUnambiguous(into);
    DirectoryRewrite directory = new DirectoryRewrite(path);
    if (!Files.exists(path)) {
      directory.replace(fresh -> write(node, cluster, fresh, List.of(), random, time));
      return;
    }
    if (DirectoryRewrite.isEmpty(path)) { // it may be a volume
      write(node, cluster, path, List.of(), random, time);
      return;
    }
    if (DirectoryRewrite.isUnfinished(path)) {
      throw DirectoryRewrite.leftOver(path);
    }
    if (!replaces) {
      throw OperatorException.refused(
          path
              + " is not empty. With --replace a new data directory takes its place, and it is kept"
              + " as "
              + directory.kept());
    }
    if (isSelection) {
      replaceSome(node, cluster, path, time);
      return;
    }
    DirectoryStorage present;
    try {
      present = DirectoryStorage.openExisting(path);
    } catch (DirectoryInUseException used) {
      throw OperatorException.refused(path + " is in use: stop that process first");
    }
    try {
      directory.requireMovable();
      List<GroupIdentity> replaced = FormedGroups.in(path);
      directory.replace(fresh -> write(node, cluster, fresh, replaced, random, time));
    } finally {
      present.close();
    }
  }

  /** The node's other groups keep their data. */
  private void replaceSome(NodeId node, String cluster, Path path, Instant time)
      throws IOException {
    DirectoryRewrite directory = new DirectoryRewrite(path);
    try (Survivor present =
        Survivor.open(
            path,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8))) {
      LocalNode owner = present.owner();
      String name = cluster.isEmpty() ? clusterOfBackups() : cluster;
      if (!owner.id().equals(node) || !owner.cluster().equals(name)) {
        throw OperatorException.refused(
            "%s belongs to '%s' of the cluster '%s', not to '%s' of '%s'"
                .formatted(path, owner.id(), owner.cluster(), node, name));
      }
      directory.requireMovable();
      DirectoryRewrite.requireRoom(path, length());
      KeptGroups kept = new KeptGroups(present, groups.keySet());
      List<GroupIdentity> replaced = FormedGroups.in(path);
      directory.replace(
          fresh ->
              kept.write(
                  fresh, (data, log) -> writeGroups(data, log, replaced, time, kept.otherNodes())));
    }
  }

  private String clusterOfBackups() {
    return groups.values().iterator().next().group().cluster();
  }

  private long length() {
    return groups.values().stream().mapToLong(backup -> backup.header().length()).sum();
  }

  private void write(
      NodeId node,
      String cluster,
      Path into,
      List<GroupIdentity> replaced,
      LongSupplier random,
      Instant time)
      throws IOException {
    String name = cluster.isEmpty() ? clusterOfBackups() : NameRules.check("cluster name", cluster);
    DirectoryRewrite.requireRoom(into, length());
    DirectoryRewrite.write(
        into, name, node, random, (data, log) -> writeGroups(data, log, replaced, time, List.of()));
  }

  private void writeGroups(
      DataDirectory data,
      OfflineLog log,
      List<GroupIdentity> replaced,
      Instant time,
      List<NodeId> invited)
      throws IOException {
    for (StoredBackup backup : groups.values()) {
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

  /** The groups of the replaced directory have to give way even if the clock was set back. */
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
        InputStream bytes = BackupFile.openState(backup.file())) {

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
}
