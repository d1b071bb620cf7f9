package io.pekkoraft.testkit.fullstack;

import static io.pekkoraft.testkit.fullstack.ForgedGroup.LOG;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.batch;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.log;
import static io.pekkoraft.testkit.fullstack.ForgedGroup.snapshot;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test forges invalid disk contents, and expects the matching invariant to be reported. */
class DiskChecksTest {
  private static final byte[] STATE = new byte[2 * Long.BYTES];

  private final ForgedGroup group = new ForgedGroup();

  @Test
  void valid_disk_contents_violate_no_invariant() {
    for (String name : List.of("a", "b", "c")) {
      group.stores(name, batch(1, 0, LOG));
    }
    group.checks.committedByLeader(group.machine("a"), 3);
    group.stores("b", batch(1, 0, LOG), batch(2, 4, log(0, 1, 1, 1, 2).subList(3, 4)));
    group.files.put("file", STATE);
    group.stores("c", group.read(snapshot(4), batch(1, 0, List.of())));
    assertThatCode(group.world::check).doesNotThrowAnyException();
  }

  @Test
  void different_entries_with_the_same_index_and_term_are_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, log(9, 1, 1)));
    group.expect("I3 log matching");
  }

  @Test
  void a_leader_that_commits_a_conflicting_entry_is_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, LOG));
    group.stores("c", batch(2, 0, log(0, 2, 2)));
    group.checks.committedByLeader(group.machine("c"), 2);
    group.expect("I6 what is committed is the same everywhere");
  }

  @Test
  void truncation_of_committed_entries_is_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, LOG));
    group.checks.committed(group.machine("a"), 4);
    group.stores("b", batch(1, 0, LOG), batch(2, 3, log(0, 1, 1, 2).subList(2, 3)));
    group.expect("I15 nothing committed is truncated");
  }

  @Test
  void truncation_without_new_entries_is_detected() {
    group.stores("a", batch(1, 0, LOG), batch(1, 3, List.of()));
    group.expect("I15 only a conflict of terms truncates");
  }

  @Test
  void truncation_of_matching_entries_is_detected() {
    group.stores("a", batch(1, 0, LOG), batch(1, 3, LOG.subList(2, 4)));
    group.expect("I15 only a conflict of terms truncates");
  }

  @Test
  void a_vote_that_changes_within_a_term_is_detected() {
    group.stores("a", ForgedGroup.vote(2, "a"));
    group.stores("a", ForgedGroup.vote(2, "b"));
    group.expect("I10 one vote a term");
  }

  @Test
  void a_commit_without_a_majority_is_detected() {
    group.stores("a", batch(1, 0, LOG));
    group.stores("b", batch(1, 0, LOG.subList(0, 3)));
    group.checks.committed(group.machine("a"), 4);
    group.expect("I7 a majority holds on disk what is committed");
  }

  @Test
  void a_gap_in_the_log_is_detected() {
    group.stores("a", batch(1, 0, LOG.subList(0, 2)), batch(1, 0, LOG.subList(3, 4)));
    group.expect("I27 the log on a disk has no hole");
  }

  @Test
  void a_term_lost_in_compaction_is_detected() {
    group.files.put("file", STATE);
    group.stores("a", batch(1, 0, LOG));
    group.stores("a", group.read(snapshot(4)));
    group.expect("I9 the term never falls");
  }

  @Test
  void a_missing_snapshot_file_is_detected() {
    group.stores("a", group.read(snapshot(4), batch(1, 0, List.of())));
    group.expect("a snapshot's file is there");
  }

  @Test
  void deletion_of_the_current_snapshot_file_is_detected() {
    group.files.put("file", STATE);
    group.stores("a", group.read(snapshot(4), batch(1, 0, List.of())));
    group.checks.deletes(group.machine("a"), "file");
    group.expect("a snapshot's file is there");
  }

  @Test
  void a_snapshot_with_the_state_of_another_index_is_detected() {
    group.files.put("file", new byte[] {0, 0, 0, 0, 0, 0, 0, 5, 0, 0, 0, 0, 0, 0, 0, 0});
    group.stores("a", group.read(snapshot(4), batch(1, 0, List.of())));
    group.expect("I27 a snapshot holds the state of its index");
  }
}
