package io.pekkoraft.cluster.backup;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Selects and verifies the {@link BackupSet} to restore from a directory. The sets in a directory
 * are numbered in the order in which they were begun. All methods block.
 */
public final class SetChoice {
  /**
   * Two sets that begin within this time of each other may be numbered out of order, for example
   * when the schedule moves to another process. That is tolerated, because each set still contains
   * all writes that were confirmed before it began.
   */
  private static final Duration OVERLAP = Duration.ofMinutes(1);

  private SetChoice() {}

  /** The selected set, the requested backups in it, and warnings for the operator. */
  public record Chosen(BackupSet set, List<StoredBackup> backups, List<String> warnings) {}

  /**
   * Returns the directory itself if it is a set, and otherwise the newest complete and intact set
   * in it. A set is complete if it has all partitions of the journal, and finished once its
   * manifest is written. The result is empty if the directory contains no finished set.
   *
   * @param groups the groups whose backups are needed. If none is named, all are needed
   * @param passedOver receives the reason whenever a set is skipped
   * @throws OperatorException if no set is usable, or if the choice is ambiguous
   */
  public static Optional<Chosen> in(Path directory, Set<String> groups, Consumer<String> passedOver)
      throws IOException {
    FileChoice.requirePermission(directory.resolve(BackupSet.MANIFEST));
    if (Files.exists(directory.resolve(BackupSet.MANIFEST))) {
      try {
        return Optional.of(verify(BackupSet.read(directory), groups, List.of()));
      } catch (IOException damaged) {
        throw OperatorException.refused(
            Steps.text(damaged) + ". Name another set, or individual files from this set");
      }
    }
    if (BackupSets.number(directory.toAbsolutePath().normalize()) >= 0) {
      throw OperatorException.refused(
          directory
              + " has no "
              + BackupSet.MANIFEST
              + ", so this set was never finished, or not all of it was copied. Name another set");
    }
    BackupSets sets = BackupSets.in(directory);
    if (sets.finished().isEmpty() && sets.unreadable().isEmpty()) {
      sets.unfinished().forEach(set -> passedOver.accept(set + " is unfinished"));
      return Optional.empty();
    }
    Deque<Map.Entry<Path, String>> unreadable = new ArrayDeque<>(sets.unreadable().entrySet());
    for (BackupSet set : sets.finished()) {
      while (!unreadable.isEmpty()
          && BackupSets.number(unreadable.element().getKey())
              >= BackupSets.number(set.directory())) {
        FileChoice.requirePermission(unreadable.element().getKey().resolve(BackupSet.MANIFEST));
        passedOver.accept(unreadable.remove().getValue());
      }
      if (!set.isComplete()) {
        passedOver.accept(set.directory() + " is incomplete: " + String.join("; ", set.notes()));
        continue;
      }
      requireLatestHistory(directory, set, sets);
      List<BackupSet> fuller = fullerThan(set, sets);
      try {
        return Optional.of(verify(set, groups, fuller));
      } catch (IOException damaged) {
        passedOver.accept(set.directory() + " is not intact: " + Steps.text(damaged));
      }
    }
    unreadable.forEach(each -> passedOver.accept(each.getValue()));
    throw OperatorException.refused(
        "no set in %s is complete and intact. To restore what is left, name an incomplete set, or single files"
            .formatted(directory));
  }

  private static Chosen verify(BackupSet set, Set<String> groups, List<BackupSet> fuller)
      throws IOException {
    for (String group : groups) {
      if (!set.groups().containsKey(group)) {
        throw OperatorException.refused(
            "%s has no backup of '%s', only of %s"
                .formatted(set.directory(), group, set.groups().keySet()));
      }
    }
    List<StoredBackup> backups = new ArrayList<>();
    for (BackupSet.Entry entry : set.groups().values()) {
      if (groups.isEmpty() || groups.contains(entry.group().group())) {
        backups.add(set.verify(entry));
      }
    }
    List<String> warnings = new ArrayList<>(set.notes());
    for (BackupSet other : fuller) {
      warnings.add(
          "%s has later writes than this set, because the two were written at the same time. To restore those writes too, name that set"
              .formatted(other.directory()));
    }
    return new Chosen(set, backups, warnings);
  }

  /**
   * Returns the complete sets that have later writes than the chosen set, although their sequence
   * numbers are the same or lower.
   *
   * @throws OperatorException if such a set has a lower number, and began more than {@link
   *     #OVERLAP} before or after the chosen one
   */
  private static List<BackupSet> fullerThan(BackupSet chosen, BackupSets sets) {
    long number = BackupSets.number(chosen.directory());
    List<BackupSet> fuller =
        sets.finished().stream()
            .dropWhile(other -> !other.equals(chosen))
            .filter(other -> other.isComplete() && hasLaterWrites(other, chosen))
            .toList();
    for (BackupSet other : fuller) {
      if (BackupSets.number(other.directory()) < number
          && Duration.between(other.time(), chosen.time()).abs().compareTo(OVERLAP) > 0) {
        throw OperatorException.refused(
            "%s has later writes than %s, whose number is higher. Name the set that you mean"
                .formatted(other.directory(), chosen.directory()));
      }
    }
    return fuller;
  }

  private static boolean hasLaterWrites(BackupSet set, BackupSet than) {
    return set.groups().values().stream()
        .filter(BackupSet.Entry::isPartition)
        .anyMatch(entry -> {
          BackupSet.Entry other = than.groups().get(entry.group().group());
          return other != null
              && other.group().equals(entry.group())
              && entry.index() > other.index();
        });
  }

  /**
   * Throws if restoring the chosen set would silently go back to an epoch that has been replaced,
   * or would ignore a newer backup file.
   */
  private static void requireLatestHistory(Path directory, BackupSet chosen, BackupSets sets)
      throws IOException {
    for (BackupSet other : sets.finished()) {
      for (BackupSet.Entry entry : other.groups().values()) {
        BackupSet.Entry own = chosen.groups().get(entry.group().group());
        if (own == null || entry.group().isReplacedBy(own.group())) {
          continue;
        }
        if (!entry.group().equals(own.group())) {
          throw OperatorException.refused(
              "%s and %s have different histories of the group '%s', because it was restored or formed again. Name the set that you mean"
                  .formatted(chosen.directory(), other.directory(), entry.group().group()));
        }
      }
    }
    for (StoredBackup single : StoredBackup.in(directory, name -> true, why -> {})) {
      if (single.header().time().isAfter(chosen.time())) {
        throw OperatorException.refused(
            "%s is newer than the set %s. Name the set, or the single files that you mean"
                .formatted(single, chosen.directory()));
      }
    }
  }
}
