package io.pekkoraft.cluster;

import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.LocalDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.PartitionNames;
import io.pekkoraft.cluster.directory.RestoreMark;
import io.pekkoraft.cluster.recovery.EmptiedGroup;
import io.pekkoraft.cluster.recovery.KeptGroups;
import io.pekkoraft.cluster.recovery.LostGroup;
import io.pekkoraft.cluster.recovery.RecoveredGroup;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Recovers the groups of a process after they have lost their majority. Each group is rebuilt from
 * its newest surviving log, with this process as its only member. The rebuilt group gets a new
 * identity, so that the earlier members can never count towards its majority.
 *
 * <p>The new data directory is written separately, and the files of the old one do not change.
 */
@InternalApi
public final class LostMajority implements AutoCloseable {
  private final List<Survivor> survivors;
  private final List<LostGroup> groups;
  private final List<EmptiedGroup> emptied = new ArrayList<>();
  private final PrintStream err;

  /**
   * The groups that stay as they are when only some are recovered. Null if all groups are
   * recovered.
   */
  private final @Nullable KeptGroups kept;

  private LostMajority(
      List<Survivor> survivors, Set<String> wanted, boolean empties, PrintStream err)
      throws IOException {
    this.survivors = survivors;
    this.err = err;
    Map<String, List<Part>> parts = parts(survivors, err);
    this.kept = wanted.isEmpty() ? null : new KeptGroups(survivors.get(0), wanted);
    for (String name : wanted) {
      if (empties) {
        requireLost(name, parts, survivors);
        emptied.add(new EmptiedGroup(survivors.get(0).owner().cluster(), name, parts));
      } else if (!parts.containsKey(name)) {
        throw OperatorException.refused(
            "nothing is left of '%s' in these directories, which have the groups %s. Name a directory that has the group, restore it from a backup, or accept its loss with --empty"
                .formatted(name, parts.keySet()));
      }
    }
    parts.keySet().removeIf(name -> !wanted.isEmpty() && !wanted.contains(name));
    this.groups = empties ? List.of() : groups(parts, survivors, !wanted.isEmpty());
  }

  /**
   * Reads and verifies the surviving data. Blocks.
   *
   * @param directories the data directories of stopped processes, or copies of them. The first
   *     directory belongs to the process that will be the only member
   * @param err receives a line about any data that cannot be used
   * @throws OperatorException if the groups cannot or need not be recovered
   */
  public static LostMajority of(List<Path> directories, PrintStream err) throws IOException {
    return of(directories, Set.of(), false, err);
  }

  /**
   * Prepares the recovery of selected groups. The others keep their data and their members.
   *
   * @param groups the names of the groups. If none is named, all groups are recovered
   * @param empties whether the named groups start again without any data
   */
  public static LostMajority of(
      List<Path> directories, Set<String> groups, boolean empties, PrintStream err)
      throws IOException {
    List<Survivor> survivors = new ArrayList<>();
    try {
      for (Path directory : directories) {
        requireDistinct(directory, survivors);
        survivors.add(Survivor.open(directory, err));
      }
      return new LostMajority(survivors, groups, empties, err);
    } catch (IOException | RuntimeException refused) {
      closeAll(survivors);
      throw refused;
    }
  }

  /**
   * Rejects a directory that is named twice. Otherwise opening it the second time would fail as if
   * a running process had locked it.
   */
  private static void requireDistinct(Path directory, List<Survivor> survivors) throws IOException {
    for (Survivor survivor : survivors) {
      if (Files.exists(directory) && Files.isSameFile(directory, survivor.path())) {
        throw OperatorException.refused(directory + " is named twice");
      }
    }
  }

  /** Returns the surviving data, by group name. */
  private static Map<String, List<Part>> parts(List<Survivor> survivors, PrintStream err)
      throws IOException {
    LocalNode first = survivors.get(0).owner();
    if (first.witness()) {
      throw OperatorException.refused(
          "'%s' is a witness and cannot lead: name the directory of a full member first"
              .formatted(first.id()));
    }
    Map<String, List<Part>> parts = new TreeMap<>();
    for (Survivor survivor : survivors) {
      if (!survivor.owner().cluster().equals(first.cluster())) {
        throw OperatorException.refused(
            "%s belongs to the cluster '%s', not to '%s'"
                .formatted(survivor.path(), survivor.owner().cluster(), first.cluster()));
      }
      for (Part part : survivor.parts()) {
        parts.computeIfAbsent(part.group().group(), name -> new ArrayList<>()).add(part);
      }
    }
    for (List<Part> ofGroup : parts.values()) {
      for (Survivor survivor : survivors) {
        Part files = survivor.snapshotsOnly(ofGroup, err);
        if (files != null) {
          ofGroup.add(files);
        }
      }
    }
    return parts;
  }

  /**
   * Rejects a group that still has a majority, so that an operator who names the wrong group cannot
   * destroy its data.
   */
  private static void requireLost(
      String name, Map<String, List<Part>> parts, List<Survivor> survivors) {
    boolean canElect;
    try {
      canElect =
          parts.containsKey(name)
              && LostGroup.withBestStore(Objects.requireNonNull(parts.get(name)), survivors)
                  .canElect();
    } catch (OperatorException unusable) {
      canElect = false;
    }
    if (canElect) {
      throw OperatorException.refused(
          "'%s' has not lost its majority: start the processes of these directories"
              .formatted(name));
    }
  }

  /**
   * @param areNamed whether the operator selected the groups. If so, each must have lost its
   *     majority
   */
  private static List<LostGroup> groups(
      Map<String, List<Part>> parts, List<Survivor> survivors, boolean areNamed) {
    if (areNamed) {
      parts.keySet().forEach(name -> requireLost(name, parts, survivors));
    }
    List<LostGroup> groups =
        parts.values().stream()
            .map(ofGroup -> LostGroup.withBestStore(ofGroup, survivors))
            .toList();
    if (groups.isEmpty()) {
      throw OperatorException.refused("nothing is left of any group in " + survivors.get(0).path());
    }
    if (groups.stream().allMatch(LostGroup::canElect)) {
      throw OperatorException.refused(
          "no majority is lost: start the processes of these directories, and they go on by"
              + " themselves. If one of them is an older copy, do not start it: repeat this command"
              + " without it");
    }
    return groups;
  }

  /** Returns a report of the surviving data of each group, and of the data that may be lost. */
  public List<String> describe() {
    List<String> lines = new ArrayList<>();
    groups.forEach(group -> lines.addAll(group.describe()));
    emptied.forEach(group -> lines.addAll(group.describe()));
    if (kept != null) {
      return lines;
    }
    List<String> names = groups.stream().map(LostGroup::name).toList();
    for (String name : names) {
      String whole = name.substring(0, Math.max(0, name.lastIndexOf('-')));
      if (name.equals(PartitionNames.placementGroupOf(whole))
          && names.stream()
              .noneMatch(other -> PartitionNames.ofGroup(other).whole().equals(whole))) {
        lines.add(
            "lost: all partitions of '"
                + whole
                + "'. Name directories that have them too. Otherwise restore them afterwards with"
                + " --group, or give them up with --empty");
      }
    }
    for (String group : missingPartitions(names)) {
      lines.add(
          "lost: all of the partition '"
              + group
              + "'. Name a directory that has it too. Otherwise restore it afterwards with --group,"
              + " or give it up with --empty");
    }
    return lines;
  }

  /**
   * Returns the journal partitions that no survivor has. An application's group may be named like a
   * partition, so a name counts as a partition only if a survivor has a store or a placement group
   * of that journal.
   */
  private List<String> missingPartitions(List<String> names) {
    Set<String> journals =
        names.stream()
            .filter(name -> survivors.stream().anyMatch(survivor -> survivor.hasStoreOf(name)))
            .map(name -> PartitionNames.ofGroup(name).whole())
            .collect(Collectors.toSet());
    return PartitionNames.missingSiblings(names).stream()
        .filter(missing -> {
          String whole = PartitionNames.ofGroup(missing).whole();
          return journals.contains(whole) || names.contains(PartitionNames.placementGroupOf(whole));
        })
        .toList();
  }

  /** Returns the id of the node that will be the only member. */
  public String node() {
    return survivors.get(0).owner().id().value();
  }

  /** Returns the current data directory of {@link #node}. */
  public Path directory() {
    return survivors.get(0).path();
  }

  /**
   * Returns the path to which {@link #recoverInPlace(LongSupplier)} moves the current data
   * directory.
   */
  public Path kept() throws IOException {
    return inPlace().kept();
  }

  /**
   * Checks the target of {@link #recoverInto} in advance.
   *
   * @throws OperatorException if the new data directory cannot be written there
   */
  public static void requireEmpty(Path into) throws IOException {
    DirectoryRewrite.requireEmpty(LocalDirectory.requireUnambiguous(into));
  }

  private DirectoryRewrite inPlace() throws IOException {
    return new DirectoryRewrite(directory());
  }

  /** Replaces the data directory with a new one, and moves the old one aside. Blocks. */
  public void recoverInPlace(LongSupplier random) throws IOException {
    recoverInPlace(random, RecoveredGroup.now());
  }

  /**
   * Recovers the groups, and records the given time as the time of the recovery. If a group is
   * recovered twice, the resulting group with the later time replaces the other one.
   */
  public void recoverInPlace(LongSupplier random, Instant time) throws IOException {
    inPlace().replace(into -> recoverInto(into, random, time));
  }

  /**
   * Writes the new data directory. Blocks.
   *
   * @param into a directory that is empty or does not exist yet
   */
  public void recoverInto(Path into, LongSupplier random) throws IOException {
    recoverInto(into, random, RecoveredGroup.now());
  }

  /**
   * Recovers the groups, and records the given time as the time of the recovery. If a group is
   * recovered twice, the resulting group with the later time replaces the other one.
   */
  public void recoverInto(Path into, LongSupplier random, Instant time) throws IOException {
    List<NodeId> invited = kept == null ? List.of() : kept.otherNodes();
    DirectoryRewrite.Content recovered =
        (data, log) -> {
          for (LostGroup group : groups) {
            group.recover(data.group(group.name()), log, time, invited);
            group.keepStore(survivors, data.group(group.name()));
          }
          for (EmptiedGroup group : emptied) {
            group.write(data, log, random, time, invited);
          }
        };
    if (kept != null) {
      kept.write(into, recovered);
      return;
    }
    LocalNode self = survivors.get(0).owner();
    DirectoryRewrite.write(
        into,
        self.cluster(),
        self.id(),
        random,
        (data, log) -> {
          recovered.write(data, log);
          copyApplicationData(data.path(), log);
          RestoreMark.set(data);
        });
  }

  /** Copies the data of the application's own persistent actors, if any use this node's storage. */
  private void copyApplicationData(Path into, OfflineLog log) throws IOException {
    Path journal = directory().resolve(StoreDirectories.JOURNAL);
    if (Files.exists(journal)) {
      try {
        log.copyFrom(journal, id -> !JournalSettings.isOfGroup(id));
      } catch (WalDamagedException nothingLeft) {
        err.println(
            journal
                + " cannot be read: events of the application's own persistent actors are lost, if"
                + " it had any. "
                + nothingLeft.getMessage());
      }
    }
    KeptGroups.keepDescriptors(directory(), into, id -> !JournalSettings.isOfGroup(id));
  }

  private static void closeAll(List<Survivor> survivors) throws IOException {
    for (Survivor survivor : survivors) {
      survivor.close();
    }
  }

  @Override
  public void close() throws IOException {
    closeAll(survivors);
  }
}
