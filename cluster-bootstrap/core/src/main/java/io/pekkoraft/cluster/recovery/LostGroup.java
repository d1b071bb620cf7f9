package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.recovery.Survivor.Part;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.machine.StatePosition;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.snapshot.SnapshotFileInspection;
import io.pekkoraft.persistence.wal.inspection.OfflineLog;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftLog;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Recovers one group that has lost its majority, from the best surviving log. */
public final class LostGroup {
  /** The survivors' data, newest log first. */
  private final List<Part> ranked;

  private final Part best;

  /**
   * The state of the newest intact log. That is usually the log in {@link #best}. The two differ if
   * the newest log depends on a store that this recovery does not use.
   */
  private final NodeState latest;

  /** The configuration in {@link #latest}. */
  private final Configuration members;

  private LostGroup(List<Part> ranked, Part best) {
    this.ranked = ranked;
    this.best = best;
    this.latest =
        ranked.stream()
            .filter(part -> part.whole() && !part.owner().witness())
            .filter(part -> part.last().compareTo(best.last()) > 0)
            .findFirst()
            .orElse(best)
            .state();
    this.members = latest.configuration();
  }

  /**
   * @param parts the data that each survivor has for the group; not empty
   * @param first the only node whose store can be used
   * @throws OperatorException if the group cannot be recovered from this data
   */
  static LostGroup of(List<Part> parts, LocalNode first) {
    GroupIdentity newest = identity(parts);
    List<Part> others = parts.stream().filter(part -> !part.group().equals(newest)).toList();
    List<Part> ranked =
        parts.stream()
            .filter(part -> part.group().equals(newest))
            .map(part -> part.owner().equals(first) ? part : part.withoutStore())
            .sorted(Comparator.comparing(Part::last).reversed())
            .toList();
    Part best = ranked.stream().filter(part -> part.defect() == null).findFirst().orElse(null);
    boolean isDamaged = ranked.stream().anyMatch(part -> part.defect() != null);
    Part joined = isDamaged ? MergedLog.of(ranked, others, first) : null;
    if (joined != null && (best == null || joined.last().compareTo(best.last()) > 0)) {
      best = joined;
    }
    if (best != null) {
      return new LostGroup(ranked, best);
    }
    throw OperatorException.refused(
        "the group '%s' cannot be recovered from any of these directories: %s"
            .formatted(
                newest.group(),
                ranked.stream().map(part -> part.id() + ": " + part.defect()).toList()));
  }

  /**
   * Plans the recovery. A log may depend on its member's store, and only one survivor's store can
   * be used, so this method chooses the store that yields the newest log. In a tie, the survivor
   * that is listed first wins. A store outside the data directories is assumed to belong to the
   * first survivor. The state of a member that a majority has contradicted is used only if no other
   * survivor has a usable one.
   *
   * @throws OperatorException if the group cannot be recovered with any store
   */
  public static LostGroup withBestStore(List<Part> parts, List<Survivor> survivors) {
    return avoidingContradicted(parts, usable -> withBestStoreOf(usable, survivors));
  }

  static LostGroup avoidingContradicted(List<Part> parts, Function<List<Part>, LostGroup> plan) {
    if (parts.stream().anyMatch(Part::isContradicted)
        && !parts.stream().allMatch(Part::isContradicted)) {
      try {
        return plan.apply(parts.stream().map(Part::withoutContradictedState).toList());
      } catch (OperatorException unusable) {
        // Only a contradicted state is left, and the report warns of it.
      }
    }
    return plan.apply(parts);
  }

  private static LostGroup withBestStoreOf(List<Part> parts, List<Survivor> survivors) {
    List<LostGroup> possible = new ArrayList<>();
    for (Survivor survivor : survivors) {
      if (survivor.hasStoreOf(parts)) {
        try {
          possible.add(of(parts, survivor.owner()).requireLogOfStore(survivors));
        } catch (OperatorException unusable) {
          // Try the other stores. If none works, the fallback below throws the exception again.
        }
      }
    }
    return possible.stream()
        .reduce((one, next) -> next.best.last().compareTo(one.best.last()) > 0 ? next : one)
        .orElseGet(() -> of(parts, survivors.get(0).owner()).requireLogOfStore(survivors));
  }

  /**
   * Rejects a store whose last commit is not in the log, because the recovered member could not
   * apply commands to it. A member gets such a store if it cannot write its log after it has
   * received a snapshot.
   */
  private LostGroup requireLogOfStore(List<Survivor> survivors) {
    if (!best.needsStore()) {
      return this;
    }
    Path holder = holderOfStore(survivors).path();
    StatePosition stored = SurvivingStore.position(holder, best).orElse(null);
    RaftLog log = best.state().log();
    if (stored != null
        && (stored.index() > log.lastIndex()
            || (log.reaches(stored.index()) && log.hashAt(stored.index()) != stored.hash()))) {
      throw OperatorException.refused(
          "the group '%s' cannot be recovered from %s: its store has applied entry %d, which its log lacks (the log ends at %d). Keep this directory, and name another member's directory too, or restore a backup"
              .formatted(name(), holder, stored.index(), log.lastIndex()));
    }
    return this;
  }

  /**
   * @throws OperatorException if the survivors' current data belongs to different groups, or if no
   *     log identifies the group
   */
  private static GroupIdentity identity(List<Part> parts) {
    List<Part> known = parts.stream().filter(Part::knowsGroup).toList();
    if (known.isEmpty()) {
      throw OperatorException.refused(
          "the group '%s' cannot be recovered from any of these directories: the record of its formation is lost"
              .formatted(parts.get(0).group().group()));
    }
    List<Part> present = known.stream().filter(part -> !part.former()).toList();
    GroupIdentity newest = (present.isEmpty() ? known : present).get(0).group();
    for (Part part : known) {
      newest = newest.isReplacedBy(part.group()) ? part.group() : newest;
    }
    for (Part part : known) {
      boolean isLeftBehind =
          part.former() && (!present.isEmpty() || part.group().isReplacedBy(newest));
      if (!part.group().equals(newest) && !isLeftBehind) {
        throw ofAnotherGroup(part, newest);
      }
    }
    return newest;
  }

  static OperatorException ofAnotherGroup(Part part, GroupIdentity others) {
    return OperatorException.refused(
        "%s has %s, but other directories have %s, which is another group: name only directories of one group"
            .formatted(part.id(), part.group(), others));
  }

  public String name() {
    return best.group().group();
  }

  /**
   * Returns whether the survivors can elect a leader, so that no recovery is needed. A surviving
   * majority is not enough: a witness cannot lead, and does not vote for a candidate whose log is
   * behind its own. A contradicted member leads only to hand over.
   */
  public boolean canElect() {
    return fullVoters()
        .filter(candidate -> !candidate.isContradicted() || hasSuccessor(candidate))
        .anyMatch(candidate -> members.isMajority(voter -> votesFor(voter, candidate)));
  }

  private Stream<Part> fullVoters() {
    return usableMembers(members)
        .filter(part -> members.isVoter(part.id()) && !members.isWitness(part.id()));
  }

  /** A contradicted member gives no snapshot, so its successor must catch up from the log. */
  private boolean hasSuccessor(Part contradicted) {
    long snapshotIndex = contradicted.state().snapshotIndex();
    return fullVoters()
        .anyMatch(other -> !other.isContradicted() && other.last().index() >= snapshotIndex);
  }

  private boolean votesFor(NodeId voter, Part candidate) {
    return usableMembers(members)
        .anyMatch(part -> part.id().equals(voter) && part.last().compareTo(candidate.last()) <= 0);
  }

  /**
   * Returns the survivors that would count as members of this configuration if they were started.
   */
  private Stream<Part> usableMembers(Configuration of) {
    return ranked.stream().filter(part -> part.whole() && of.has(part.id(), part.incarnation()));
  }

  /**
   * Returns whether the lost members could have committed writes without any survivor. The previous
   * configuration is checked too, unless the newest configuration is known to be committed.
   */
  private boolean othersMayHaveGoneOn() {
    long changed = latest.configurationPosition().index();
    return othersAreMajority(members)
        || (changed > latest.snapshotIndex()
            && othersAreMajority(latest.configurationAt(changed - 1)));
  }

  private boolean othersAreMajority(Configuration of) {
    return of.isMajority(voter -> usableMembers(of).noneMatch(part -> part.id().equals(voter)));
  }

  /**
   * Returns the new group's first term, which is above any term that a lost member could have
   * reached.
   */
  long term() {
    long newest = ranked.stream().mapToLong(part -> part.state().term()).max().orElse(0);
    return RecoveredGroup.termAfter(Math.max(newest, best.last().term()));
  }

  // --- the report for the operator

  public List<String> describe() {
    List<String> lines = new ArrayList<>();
    lines.add("group '" + name() + "', members: " + members.describe());
    for (Part part : ranked) {
      lines.add(
          "  %s %s has entries to %d of term %d%s%s"
              .formatted(
                  part.equals(best) ? "*" : " ",
                  part.id() + (part.former() ? " (set aside)" : ""),
                  part.newest().index(),
                  part.newest().term(),
                  part.whole() ? "" : "; it cannot take part as it is",
                  part.defect() == null ? "" : "; it cannot be used: " + part.defect()));
    }
    long committed =
        ranked.stream().mapToLong(part -> part.state().snapshotIndex()).max().orElse(0);
    lines.add(
        "  goes on from %s, with all %d entries%s"
            .formatted(
                source(),
                best.last().index(),
                committed == 0
                    ? ""
                    : "; at least those to %d were confirmed".formatted(committed)));
    if (best.isContradicted() && ranked.stream().noneMatch(Part::isStateExcluded)) {
      lines.add(
          "  may be wrong: a majority has contradicted the results of %s, and the new group takes its state"
              .formatted(best.id()));
    }
    Part newest = Collections.max(ranked, Comparator.comparing(Part::newest));
    if (newest.newest().compareTo(best.last()) > 0) {
      lines.add(
          "  lost: entries after %d, which %s had received; some may have been confirmed"
              .formatted(best.last().index(), newest.id()));
    }
    lines.add(
        othersMayHaveGoneOn()
            ? "  may be lost: " + doubtful()
            : "  nothing else that was confirmed is lost: the missing members are not a majority,"
                + " so they cannot have confirmed more");
    return lines;
  }

  private String doubtful() {
    return ranked.contains(best)
        ? "writes that the other members have confirmed after that, without " + best.id()
        : "later entries, if none of these directories has them intact";
  }

  /** Names the survivor whose log is used, or the survivors whose logs were merged. */
  private String source() {
    return ranked.contains(best)
        ? best.id().value()
        : "the intact entries of "
            + ranked.stream()
                .map(part -> part.id().value())
                .distinct()
                .collect(Collectors.joining(", "));
  }

  // --- writing the new group

  /**
   * Writes the initial data of the new group's only member.
   *
   * @param directory the group's new, empty directory
   * @param time when the new group begins
   * @param invited as for {@link RecoveredGroup#write}
   */
  public void recover(GroupDirectory directory, OfflineLog log, Instant time, List<NodeId> invited)
      throws IOException {
    keepSnapshot(directory);
    RecoveredGroup.write(
        directory,
        log,
        RecoveredGroup.identity(best.group(), term(), time),
        best.state(),
        term(),
        invited);
  }

  /** Copies the store on which the recovered log depends, if that store is in a data directory. */
  public void keepStore(List<Survivor> survivors, GroupDirectory directory) throws IOException {
    if (best.needsStore()) {
      SurvivingStore.copy(holderOfStore(survivors).path(), best, directory);
    }
  }

  /**
   * A merged log belongs to no survivor, so the store's owner is found as the survivor whose
   * snapshot files the log uses.
   */
  private Survivor holderOfStore(List<Survivor> survivors) {
    return survivors.stream()
        .filter(
            one -> one.parts().stream().anyMatch(part -> part.snapshots().equals(best.snapshots())))
        .findFirst()
        .orElseThrow();
  }

  private void keepSnapshot(GroupDirectory directory) throws IOException {
    SnapshotDescriptor snapshot = best.state().snapshot();
    if (snapshot != null && snapshot.hasState()) {
      Path from = Objects.requireNonNull(best.snapshots().at(snapshot.index())).directory();
      for (String file : SnapshotFileInspection.filesOf(from, snapshot.file())) {
        keep(from, directory.snapshots(), file);
      }
    }
  }

  /**
   * Hard-links a file into another directory to save space and time, or copies it if that fails.
   */
  public static void keep(Path from, Path into, String file) throws IOException {
    Path to = into.resolve(file);
    try {
      Files.createLink(to, from.resolve(file));
    } catch (IOException | UnsupportedOperationException otherFileSystem) {
      Files.copy(from.resolve(file), to);
      try (FileChannel copy = FileChannel.open(to, StandardOpenOption.WRITE)) {
        copy.force(true);
      }
    }
    DirectoryStorage.sync(into);
  }
}
