package io.pekkoraft.product;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.backup.BackupSet;
import io.pekkoraft.cluster.backup.BackupSets;
import io.pekkoraft.product.JournalHistory.Origin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Restores the groups from single backup files, a scheduled backup set (one backup of each group),
 * or a set from {@code raft backup}. Sometimes a trial restore on another machine comes first.
 */
final class RestoreOperation implements Operation {

  @Override
  public String name() {
    return "restore";
  }

  @Override
  public double weight() {
    return 1.5;
  }

  @Override
  public void perform(Run run) throws IOException {
    restoreAfter(run, () -> run.elapse(run.random.nextInt(2_000)));
  }

  /**
   * @param meanwhile runs between the backup and the restore
   */
  static void restoreAfter(Run run, Runnable meanwhile) throws IOException {
    boolean isScheduled = hasOwnSchedule(run) && run.chance(0.7);
    State kept = isScheduled ? State.EMPTY : run.history.era().confirmed;
    Map<String, JournalHistory.Written> keptEvents = isScheduled ? Map.of() : run.journal.stored();
    List<StateHistory.Revision> keptStates = isScheduled ? List.of() : run.states.newest();
    Map<Group, State> keptIdle = isScheduled ? Map.of() : run.idle.confirmed();
    Optional<Path> set =
        isScheduled || run.chance(0.3) ? Optional.empty() : ManualBackupSet.fetch(run);
    List<Path> paths =
        isScheduled ? List.of(run.files.schedule) : set.map(List::of).orElseGet(() -> backUp(run));
    meanwhile.run();
    run.deployment.stopAllMembers();
    BackedUpGroups backups = BackedUpGroups.of(paths, run.story::tell);
    Node first = run.any(run.deployment.full());
    Node stray = run.chance(0.5) ? run.deployment.anyMemberBut(first) : null;
    if (stray != null && stray.kind == Node.Kind.FULL && run.deployment.full().size() > 2) {
      restore(run, backups, stray);
      stray.era = new Era(run, kept);
      run.elapse(2_000);
      run.story.reached(Situation.EARLIER_RESTORE_STARTED);
    }
    restore(run, backups, first);
    if (isScheduled) {
      run.story.reached(Situation.RESTORED_FROM_SCHEDULE);
    } else if (set.isPresent()) {
      run.story.reached(Situation.RESTORED_FROM_DRIVER);
    }
    run.history.beginEra(kept);
    run.journal.beginEra(
        keptEvents,
        isScheduled
            ? Origin.SCHEDULED_SET
            : set.isPresent() ? Origin.RECENT_SET : Origin.RECENT_PARTS);
    run.idle.beginEra(keptIdle);
    run.states.beginEra(keptStates);
    NewGroup.begin(run, first, stray);
  }

  /** Returns whether the scheduled backups cover every group and can be restored unambiguously. */
  private static boolean hasOwnSchedule(Run run) throws IOException {
    // With skewed clocks, backups of an earlier era can look newer. The restore then requires
    // the operator to name the files.
    if (run.journal.era() > 0 && EntityWorkload.setsClocksWrong(run)) {
      return false;
    }
    if (run.mix.operations.stream().anyMatch(SecondFormationOperation.class::isInstance)) {
      return false;
    }
    List<BackupSet> sets = BackupSets.in(run.files.schedule).finished();
    if (!sets.isEmpty()) {
      // If the newest set is incomplete and from a later era, the restore requires the operator to
      // name a set.
      return sets.get(0).isComplete()
          && run.mix.groupsAndPartitions().stream()
              .allMatch(group -> sets.get(0).groups().containsKey(group.id));
    }
    String files = run.files.scheduledBackups().toString();
    return run.mix.groupsAndPartitions().stream().allMatch(group -> files.contains(group.id + "-"));
  }

  private static List<Path> backUp(Run run) {
    List<Path> files = new ArrayList<>();
    for (Group group : run.mix.groupsAndPartitions()) {
      AppProcess process =
          run.any(run.deployment.select(node -> node.hasState() && node.process().hosts(group)))
              .process();
      Path file = run.files.newPath();
      long index = process.ask(() -> process.member(group).backup(file, Duration.ofSeconds(10)));
      run.story.tell(process.node + " backs up " + group.id + " to entry " + index);
      files.add(file);
    }
    return files;
  }

  private static void restore(Run run, BackedUpGroups backups, Node node) throws IOException {
    run.story.tell("restore at " + node);
    Path directory = run.files.newDataDirectory();
    backups.restore(node.id, "", directory, false, run.random::nextLong, run.timeOfDay());
    run.files.install(directory, node);
    node.store = new StoredLedger.Store();
  }
}
