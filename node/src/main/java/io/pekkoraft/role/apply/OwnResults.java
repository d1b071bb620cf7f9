package io.pekkoraft.role.apply;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.machine.ChangedBuild;
import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member's results, and the <em>verdict</em> against them. A member is <em>contradicted</em> if
 * its results differ from its leader's, or if it leads and a majority agrees on other results. It
 * then answers no reads, accepts no commands as a leader, and gives its state to nobody. It still
 * votes, stores the log and applies it.
 *
 * <p>The verdict outlasts restarts. It ends only if another member's snapshot has replaced the
 * state, or if the member's running hash covers the disputed entry and equals that of its leader or
 * of a majority. All results up to there are then the same.
 */
public final class OwnResults {
  private final ResultHistory history;
  private @Nullable StoredVerdict verdict;

  /** The index at which the first comparison of the present state is due, or the largest long. */
  private long firstComparison = Long.MAX_VALUE;

  OwnResults(ResultHistory history) {
    this.history = history;
  }

  public ResultHistory history() {
    return history;
  }

  /** Returns the verdict against this member, or null if it is not contradicted. */
  public @Nullable StoredVerdict verdict() {
    return verdict;
  }

  void setVerdict(@Nullable StoredVerdict next) {
    verdict = next;
  }

  public boolean isContradicted() {
    return verdict != null;
  }

  /** Returns the lowest index at which the hash is known to differ, or 0. */
  long differsAt() {
    return verdict == null ? 0 : verdict.index();
  }

  /** Records that these members have another hash at this index. */
  public void contradict(long index, List<NodeId> others) {
    if (verdict == null || index < verdict.index()) {
      List<NodeId> first = verdict == null ? others : verdict.majority();
      verdict = new StoredVerdict(index, first, history.hashAt(index), null);
    }
  }

  /** Records that the leader or a majority has the same hash at this index. */
  public void confirm(long index) {
    if (verdict != null && history.origin() < verdict.index() && verdict.index() <= index) {
      verdict = null;
    }
  }

  void firstComparisonAt(long index) {
    firstComparison = index;
  }

  /**
   * Returns whether reads of the state at this index have to wait for the first comparison. A
   * member with edited code and an empty disk has no past that could stop it.
   */
  public boolean awaitsComparison(long index) {
    return index >= firstComparison;
  }

  /** Describes the verdict, or returns an empty string if there is none. */
  public String trouble() {
    if (verdict == null) {
      return "";
    }
    return ("from entry %d on, this member's state machine has produced other results than that of"
            + " %s. Until it has the results on which a majority agrees, it neither leads nor"
            + " answers reads. Keep its data directory, which may have the only right state. %s")
        .formatted(
            verdict.index(),
            verdict.majority().stream().findFirst().map(NodeId::value).orElse("another member"),
            ChangedBuild.RESULTS_DIFFER);
  }
}
