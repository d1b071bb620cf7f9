package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.machine.SessionSnapshot;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.FileList;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Selects one backup of each group for a restore, and checks that they are consistent. */
public final class ChosenBackups {
  private final Map<String, StoredBackup> groups;

  /** The backup sets ({@link BackupSet}) from which backups were selected. */
  private final List<SetChoice.Chosen> sets;

  private final boolean isSelection;

  private ChosenBackups(
      Map<String, StoredBackup> groups, List<SetChoice.Chosen> sets, boolean isSelection) {
    this.groups = groups;
    this.sets = sets;
    this.isSelection = isSelection;
  }

  /**
   * See {@link io.pekkoraft.cluster.BackedUpGroups#of}.
   *
   * @param wanted the names of the groups. If none is named, all groups are selected
   */
  public static ChosenBackups of(List<Path> paths, Set<String> wanted, Consumer<String> unusable)
      throws IOException {
    Map<String, StoredBackup> groups = new TreeMap<>();
    List<SetChoice.Chosen> sets = new ArrayList<>();
    for (Path path : paths) {
      Optional<SetChoice.Chosen> chosen =
          Files.isDirectory(path) ? SetChoice.in(path, wanted, unusable) : Optional.empty();
      chosen.ifPresent(sets::add);
      for (StoredBackup backup :
          chosen.isPresent()
              ? chosen.get().backups()
              : Files.isDirectory(path)
                  ? FileChoice.newest(path, wanted, unusable)
                  : List.of(FileChoice.read(path))) {
        StoredBackup other = groups.put(backup.header().group().group(), backup);
        if (other != null) {
          throw OperatorException.refused(
              "%s and %s are backups of the same group: name one of them"
                  .formatted(other.file(), backup.file()));
        }
      }
    }
    for (String group : wanted) {
      if (!groups.containsKey(group)) {
        throw OperatorException.refused(
            "there is no intact backup of '%s' in %s".formatted(group, paths));
      }
    }
    groups.keySet().removeIf(group -> !wanted.isEmpty() && !wanted.contains(group));
    List<String> clusters =
        groups.values().stream().map(one -> one.header().group().cluster()).distinct().toList();
    if (clusters.size() != 1) {
      throw OperatorException.refused(
          clusters.isEmpty()
              ? "there is no intact backup (*" + StoredBackup.SUFFIX + ") in " + paths
              : "these are backups of several clusters: " + clusters);
    }
    List<String> missing = missingPartitions(groups);
    if (!missing.isEmpty() && wanted.isEmpty() && paths.stream().anyMatch(Files::isDirectory)) {
      throw OperatorException.refused(
          "there is no intact backup of the partitions %s, whose entities would have no history. To restore without these partitions, name the files of the other groups"
              .formatted(missing));
    }
    ChosenBackups found = new ChosenBackups(groups, sets, !wanted.isEmpty());
    if (sets.isEmpty() && paths.stream().anyMatch(Files::isDirectory) && found.mixesHistories()) {
      throw OperatorException.refused(
          "the newest backups of the journal's partitions are from before and after a restore or a recovery: %s. Name files that are all from before it, or all from after it"
              .formatted(found.partitions()));
    }
    return found;
  }

  /** Returns the backups of the journal's partitions, or none if it has only one partition. */
  private List<StoredBackup> partitions() {
    return groups.values().stream()
        .filter(ChosenBackups::mayBePartition)
        .filter(backup -> {
          PartitionNames names = PartitionNames.ofGroup(backup.group().group());
          return !groups.containsKey(names.group(names.count()));
        })
        .toList();
  }

  private boolean mixesHistories() {
    return partitions().stream()
            .map(backup ->
                backup.header().last().term() < GroupIdentity.TERMS
                    ? -1
                    : backup.group().beginning())
            .distinct()
            .count()
        > 1;
  }

  /** Returns a warning if the partitions may have been backed up at different points in time. */
  private Optional<String> mismatch() {
    List<StoredBackup> partitions = partitions();
    if (partitions.size() < 2 || areOfOneSet(partitions)) {
      return Optional.empty();
    }
    List<Instant> times = FileChoice.times(partitions);
    String apart =
        times.contains(BackupHeader.STALE)
            ? "some of them are possibly stale"
            : "their backups began up to %d s apart"
                .formatted(
                    Duration.between(Collections.min(times), Collections.max(times)).toSeconds());
    return Optional.of(
        "warning: the partitions were not backed up at the same point in time: %s%s. A projection that writes to other entities can miss events or handle them twice"
            .formatted(
                apart,
                mixesHistories()
                    ? ", and they are from before and after a restore or a recovery"
                    : ""));
  }

  private static boolean areOfOneSet(List<StoredBackup> backups) {
    return setOf(backups.get(0))
        .filter(BackupSet::isComplete)
        .filter(set -> backups.stream().allMatch(backup -> set.lists(backup.header())))
        .isPresent();
  }

  private static Optional<BackupSet> setOf(StoredBackup backup) {
    Path directory = Objects.requireNonNull(backup.file().toAbsolutePath().getParent());
    try {
      return Optional.of(BackupSet.read(directory)).filter(set -> set.lists(backup.header()));
    } catch (IOException noSet) {
      return Optional.empty();
    }
  }

  /**
   * Whether a backup may belong to a journal with several partitions. Only the manifest of a {@link
   * BackupSet} says so for certain. A backup outside a set is assumed to hold a partition if its
   * group is named like a partition, and its state is stored as a list of files, as the journal's
   * state is.
   */
  private static boolean mayBePartition(StoredBackup backup) {
    String name = backup.group().group();
    return PartitionNames.ofGroup(name).count() > 1
        && FileList.isList(backup.header().contentHash())
        && setOf(backup).map(set -> set.partitions().contains(name)).orElse(true);
  }

  private static List<String> missingPartitions(Map<String, StoredBackup> groups) {
    List<String> partitions =
        groups.values().stream()
            .filter(ChosenBackups::mayBePartition)
            .map(backup -> backup.group().group())
            .toList();
    return PartitionNames.missingSiblings(partitions).stream()
        .filter(group -> !groups.containsKey(group))
        .toList();
  }

  /** Describes the backups, with one line for each group and one for each problem. */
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
          .forEach(group ->
              lines.add(
                  "lost: all of the partition '"
                      + group
                      + "', which has no backup here. To go on without it, use raft recover"
                      + " --empty afterwards"));
    }
    sets.forEach(set -> set.warnings().forEach(note -> lines.add("warning: " + note)));
    mismatch().ifPresent(lines::add);
    return lines;
  }

  /** Returns the backups by the names of their groups. */
  public Map<String, StoredBackup> groups() {
    return groups;
  }

  /**
   * Whether the caller asked for particular groups, so that any others were left out on purpose.
   */
  public boolean isSelection() {
    return isSelection;
  }

  public String cluster() {
    return groups.values().iterator().next().group().cluster();
  }

  /** Returns the total size of the backed-up states, in bytes. */
  public long length() {
    return groups.values().stream().mapToLong(backup -> backup.header().length()).sum();
  }
}
