package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.directory.DirectoryTree;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.PosixSupport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listing of the backup sets in a directory. Their names contain a sequence number, so their
 * order does not depend on clocks. All methods block.
 */
public final class BackupSets {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSets.class);
  private static final Pattern NAME = Pattern.compile("set-(\\d{6,18})-\\d{8}T\\d{6}Z(-manual)?");
  private static final String MANUAL = "-manual";
  private static final Comparator<Path> NEWEST_FIRST =
      Comparator.comparingLong(BackupSets::number)
          .thenComparing(Comparator.naturalOrder())
          .reversed();

  private final Path directory;
  private final List<Path> all = new ArrayList<>();
  private final List<BackupSet> finished = new ArrayList<>();
  private final List<Path> unfinished = new ArrayList<>();
  private final Map<Path, String> unreadable = new TreeMap<>(NEWEST_FIRST);

  private BackupSets(Path directory) {
    this.directory = directory;
  }

  public static BackupSets in(Path directory) throws IOException {
    BackupSets sets = new BackupSets(directory);
    try (Stream<Path> files = Files.list(directory)) {
      files
          .filter(file -> number(file) >= 0 && Files.isDirectory(file))
          .sorted(NEWEST_FIRST)
          .forEach(sets.all::add);
    }
    for (Path set : sets.all) {
      try {
        sets.finished.add(BackupSet.read(set));
      } catch (NoSuchFileException noManifest) {
        sets.unfinished.add(set);
      } catch (AccessDeniedException denied) {
        sets.unreadable.put(
            set, set + " cannot be read by this user. Run the command as its owner, or as root");
      } catch (IOException damaged) {
        sets.unreadable.put(set, Steps.text(damaged));
      }
    }
    return sets;
  }

  /** Returns the sequence number of a set, or -1 if the path is not named like a set. */
  static long number(Path set) {
    Matcher name = NAME.matcher(String.valueOf(set.getFileName()));
    return name.matches() ? Long.parseLong(name.group(1)) : -1;
  }

  static boolean isManual(Path set) {
    return set.toString().endsWith(MANUAL);
  }

  /** Returns the sets whose manifest can be read, the newest first. */
  public List<BackupSet> finished() {
    return finished;
  }

  /** Returns the error for each set with an unreadable manifest, the newest first. */
  public Map<Path, String> unreadable() {
    return unreadable;
  }

  /** Returns the directories without a manifest. */
  List<Path> unfinished() {
    return unfinished;
  }

  /** Returns the paths at which earlier sets may have a backup of the group, the newest first. */
  List<Path> filesOf(String group) {
    return all.stream().map(set -> BackupSet.file(set, group)).toList();
  }

  /** Creates the directory of the next set. */
  public Path begin(Instant time, boolean isManual) throws IOException {
    long next = all.isEmpty() ? 1 : number(all.get(0)) + 1;
    Path set =
        directory.resolve(
            String.format(
                Locale.ROOT,
                "set-%06d-%s%s",
                next,
                StoredBackup.TIME.format(time),
                isManual ? MANUAL : ""));
    Files.createDirectory(set, PosixSupport.attributes(set, "rwx------"));
    DirectoryStorage.sync(directory);
    return set;
  }

  /**
   * Checks that the running groups continue the history of the backups in this directory, because a
   * restore would treat the next set as a newer version of those backups. The check fails if a
   * backup belongs to another cluster, or is foreign to a running group (see {@code isForeign}).
   *
   * @param present the running groups, by name
   * @param partitions the names of the journal's partitions. Only these groups are checked for
   *     foreign backups. If there are no partitions, all groups are checked
   */
  public void requireSameHistory(Map<String, GroupIdentity> present, Set<String> partitions)
      throws IOException {
    Map<GroupIdentity, Path> stored = new LinkedHashMap<>();
    finished.forEach(set ->
        set.groups().values().forEach(entry -> stored.putIfAbsent(entry.group(), set.directory())));
    StoredBackup.in(directory, name -> true, why -> {})
        .forEach(backup -> stored.putIfAbsent(backup.group(), backup.file()));
    Optional<String> cluster = present.values().stream().map(GroupIdentity::cluster).findFirst();
    for (Map.Entry<GroupIdentity, Path> each : stored.entrySet()) {
      GroupIdentity other = each.getKey();
      if (cluster.isPresent() && !cluster.get().equals(other.cluster())) {
        throw new IOException(
            "it has the backups of the cluster '%s': give '%s' another directory"
                .formatted(other.cluster(), cluster.get()));
      }
      if ((partitions.isEmpty() || partitions.contains(other.group()))
          && isForeign(other, present)) {
        throw new IOException(
            "the running group is %s, but the directory has backups of another group of this name, such as %s in %s. If the running group was formed or started by mistake, stop it and restore those backups. Otherwise move them to another directory"
                .formatted(present.get(other.group()), other, each.getValue()));
      }
    }
  }

  /**
   * Whether a backed-up group has the name of a running group, but is neither that group nor one of
   * its predecessors. It was then formed separately, or comes from a later restore or recovery.
   */
  private static boolean isForeign(GroupIdentity stored, Map<String, GroupIdentity> present) {
    GroupIdentity own = present.get(stored.group());
    return own != null && !stored.equals(own) && !stored.isReplacedBy(own);
  }

  /**
   * Deletes old sets of the same kind as the new one, manual or scheduled. Sets from another epoch
   * of the journal are kept. If a group was formed again, the last set that has its old data is
   * kept too.
   *
   * @param keep the number of complete sets to keep. Incomplete sets are kept only if they are
   *     newer than all complete ones, and the same limit applies to them
   * @return warnings for the operator
   */
  public List<String> deleteOld(BackupSet written, int keep) {
    Map<String, GroupIdentity> present = new TreeMap<>();
    written.groups().forEach((name, entry) -> present.put(name, entry.group()));
    List<String> warnings = new ArrayList<>();
    Set<GroupIdentity> spared = new HashSet<>();
    int complete = written.isComplete() ? 1 : 0;
    int incomplete = 1 - complete;
    for (BackupSet set : finished) {
      boolean isSpared = false;
      for (BackupSet.Entry entry : set.groups().values()) {
        if (isForeign(entry.group(), present) && spared.add(entry.group())) {
          isSpared = true;
          warnings.add(
              "%s has the last backup of a group '%s' whose history differs from that of the running group with the same name. Restore that backup, or move the set to another directory"
                  .formatted(set.directory(), entry.group().group()));
        }
      }
      if (isManual(set.directory()) != isManual(written.directory())
          || !isOfSameJournal(set, written)) {
        continue;
      }
      boolean isKept =
          set.isComplete() ? ++complete <= keep : complete == 0 && ++incomplete <= keep;
      if (!isKept && !isSpared) {
        delete(set.directory());
      }
    }
    return warnings;
  }

  private static boolean isOfSameJournal(BackupSet set, BackupSet written) {
    return set.groups().values().stream()
        .filter(entry -> entry.isPartition() || set.partitions().isEmpty())
        .allMatch(entry -> {
          BackupSet.Entry now = written.groups().get(entry.group().group());
          return now == null ? !entry.isPartition() : now.group().equals(entry.group());
        });
  }

  /**
   * Deletes the unfinished sets of earlier runs of the same kind, manual or scheduled.
   *
   * @param isWritten whether this run succeeded. If not, the newest unfinished set is kept, because
   *     another run may still be writing it and may succeed
   */
  public void deleteUnfinished(Path own, boolean isWritten) {
    unfinished.stream()
        .filter(set ->
            isManual(set) == isManual(own) && Files.notExists(set.resolve(BackupSet.MANIFEST)))
        .skip(isWritten ? 0 : 1)
        .forEach(BackupSets::delete);
  }

  /**
   * Deletes a set. The manifest is deleted first, so that a partly deleted set counts as unfinished
   * after a crash. A failure is only logged.
   */
  public static void delete(Path set) {
    try {
      if (Files.deleteIfExists(set.resolve(BackupSet.MANIFEST))) {
        DirectoryStorage.sync(set);
      }
      DirectoryTree.deleteLocal(set);
    } catch (IOException | UncheckedIOException failed) {
      LOG.warn("{} could not be deleted: {}", set, failed.toString());
    }
  }
}
