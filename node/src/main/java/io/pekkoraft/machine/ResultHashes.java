package io.pekkoraft.machine;

import io.pekkoraft.api.StatusPhrases;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Hashes of the results of recent commands, by which members detect that their state machines have
 * diverged.
 *
 * <p>The log is divided into blocks. The cumulative hash of an entry covers the results from the
 * start of the previous block up to that entry. A difference therefore stays visible for at least
 * one block. A member that has restored a snapshot lacks the earlier results, so it has no
 * cumulative hashes for up to two blocks. During that time, members compare the hashes of single
 * results.
 *
 * <p>This class also holds the <em>verdict</em> against an outvoted member. The verdict outlasts
 * every restore of the member's own state, and ends in one of three ways:
 *
 * <ul>
 *   <li>The member's result for the disputed entry equals the majority's, because one side has
 *       computed it again with other code.
 *   <li>A snapshot from another member has replaced the state.
 *   <li>The leader has found that the members of that majority differ from each other.
 * </ul>
 */
public final class ResultHashes {
  public static final int BLOCK = 1024;
  private static final int KEPT = 4 * BLOCK;
  private static final int FACTOR = 0x9E3779B1;

  private static final String CONSEQUENCE =
      ", "
          + StatusPhrases.OUTVOTED
          + ". It neither leads nor answers reads. Keep its data directory, which may have the only"
          + " right state";

  /** A member compares its results only with a leader, so it does not see a follower's repair. */
  private static final String REMAINS =
      ". If all members run the earlier build again, restart this member to clear this report";

  /**
   * The cumulative hashes. The array grows on demand up to {@link #KEPT} elements, so that a group
   * with few entries needs little heap.
   */
  private int[] hashes = new int[0];

  /**
   * The hashes of individual results. They are kept as long as their entries are in the log, so
   * that a member which has applied its log again can tell its result for an old disputed entry.
   */
  private final SingleResults singles = new SingleResults();

  /** Results are known only for the entries after this index. */
  private long base;

  private long newest;
  private int sinceBlockBefore;
  private int sinceBlock;
  private long differsAt;
  private @Nullable NodeId differsFrom;
  private boolean differsInThisTerm;

  /** The leader's result at {@link #differsAt}, if it has sent single results. */
  private @Nullable Integer leadersResult;

  private @Nullable StoredVerdict verdict;

  /**
   * @param firstInLog the index of the first entry that the log still has
   */
  public void applied(NodeCommand.Applied applied, long firstInLog) {
    int[] results = applied.results();
    if (results.length == 0 || applied.index() - results.length != newest) {
      base = applied.index();
      newest = base;
      sinceBlockBefore = 0;
      sinceBlock = 0;
      differsAt = 0;
      singles.startAfter(newest);
      return;
    }
    if (hashes.length < KEPT && applied.index() >= hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * (int) Math.min(KEPT / 2, applied.index()));
    }
    singles.add(results, Math.min(applied.index() - KEPT, firstInLog - 1));
    for (int result : results) {
      if (newest % BLOCK == 0) {
        sinceBlockBefore = sinceBlock;
        sinceBlock = 0;
      }
      newest++;
      sinceBlockBefore = (sinceBlockBefore ^ result) * FACTOR + 1;
      sinceBlock = (sinceBlock ^ result) * FACTOR + 1;
      hashes[(int) (newest % KEPT)] = sinceBlockBefore == 0 ? 1 : sinceBlockBefore;
    }
    reviewVerdict();
  }

  /** Returns the cumulative hash at an index, or 0 if it is unknown. */
  public int hashAt(long index) {
    long blockBefore = Math.max(0, (index - 1) / BLOCK - 1) * BLOCK;
    return index % KEPT >= hashes.length
            || index > newest
            || index <= newest - KEPT
            || blockBefore < base
        ? 0
        : hashes[(int) (index % KEPT)];
  }

  /**
   * Returns the cumulative hashes of a range, so that a diverged member can find the first
   * difference.
   */
  public List<Integer> since(long agreed, long through) {
    List<Integer> run = new ArrayList<>();
    for (long index = Math.max(agreed, through - KEPT) + 1; index <= through; index++) {
      run.add(hashAt(index));
    }
    return run;
  }

  /**
   * Finds the first entry whose local result differs from the leader's.
   *
   * @param through the index of the leader's last hash
   * @return the index of that entry, or 0 if no difference is found
   */
  public long compare(NodeId leader, long through, List<Integer> theirs) {
    for (int i = 0; i < theirs.size(); i++) {
      long index = through - theirs.size() + 1 + i;
      int own = hashAt(index);
      if (own != 0 && theirs.get(i) != 0 && own != theirs.get(i)) {
        return differ(index, leader, null);
      }
    }
    return 0;
  }

  private long differ(long index, NodeId leader, @Nullable Integer result) {
    differsAt = index;
    differsFrom = leader;
    differsInThisTerm = true;
    leadersResult = result;
    return index;
  }

  /** The last entry that was applied. */
  public long newest() {
    return newest;
  }

  /**
   * Returns the hashes of the individual results in a range. If the first results of the range are
   * unknown, the list starts with the first known one.
   */
  public List<Integer> singles(long after, long through) {
    List<Integer> run = new ArrayList<>();
    for (long index = firstKnown(after); index <= through; index++) {
      run.add(singles.known(index));
    }
    return run;
  }

  /** Returns the hash of one result, or null if it is unknown. */
  public @Nullable Integer single(long index) {
    return singles.at(index);
  }

  private long firstKnown(long after) {
    return Math.max(after, Math.max(base, newest - KEPT)) + 1;
  }

  /**
   * Like {@link #compare}, but compares the hashes of individual results, and only at indexes above
   * {@code after}.
   */
  public long compareSingles(NodeId leader, long after, long through, List<Integer> theirs) {
    long before = through - theirs.size();
    long last = Math.min(through, newest);
    for (long index = firstKnown(Math.max(after, before)); index <= last; index++) {
      int result = theirs.get((int) (index - before - 1));
      if (singles.known(index) != result) {
        return differ(index, leader, result);
      }
    }
    return 0;
  }

  /**
   * Returns whether this member's state is known to differ from that of a present or former leader.
   */
  public boolean differs() {
    return differsAt != 0 || isOutvoted();
  }

  /**
   * Returns the first index at which this member's result is known to differ from the given
   * leader's, or 0. An outvoted member reports its difference to every leader.
   */
  public long differsAt(NodeId leader) {
    if (verdict != null) {
      return verdict.index();
    }
    return differsInThisTerm && leader.equals(differsFrom) ? differsAt : 0;
  }

  /**
   * Starts the comparison with the leader afresh in a new term, because the leader's state may have
   * been repaired since it last led.
   */
  public void termBegins() {
    differsInThisTerm = false;
  }

  // --- the verdict

  /**
   * Records that the given voters agree on a result that differs from this member's. An earlier
   * verdict stays, because it names the result that has to be computed again.
   *
   * @param agreeWithLeader whether theirs is the result that the leader has sent to this member
   */
  public void outvote(long index, List<NodeId> majority, boolean agreeWithLeader) {
    if (verdict == null) {
      Integer theirs = agreeWithLeader ? leadersResult : null;
      verdict = new StoredVerdict(index, majority, singles.at(index), theirs);
    }
  }

  /** Takes over the verdict that an earlier run of this member has stored. */
  public void resume(StoredVerdict stored) {
    verdict = stored;
  }

  /**
   * Notes the majority's present result for the disputed entry, if these results include it.
   *
   * @param through the index of the last of the results
   */
  public void majorityHas(long through, List<Integer> theirs) {
    long before = through - theirs.size();
    if (verdict != null && verdict.index() > before && verdict.index() <= through) {
      verdict = verdict.withTheirs(theirs.get((int) (verdict.index() - before - 1)));
      reviewVerdict();
    }
  }

  /**
   * Lifts the verdict if the disputed results agree. The stored result of this member counts only
   * if its state was restored from a later point, so that it does not compute that result again.
   */
  private void reviewVerdict() {
    if (verdict == null || newest < verdict.index()) {
      return;
    }
    Integer computed = singles.at(verdict.index());
    if (computed != null && !computed.equals(verdict.own())) {
      verdict = verdict.withOwn(computed);
    }
    Integer own = verdict.own();
    if (own != null && own.equals(verdict.theirs())) {
      verdict = null;
      differsAt = 0;
    }
  }

  public void liftVerdict() {
    verdict = null;
  }

  /** Returns the verdict against this member, or null if it is not outvoted. */
  public @Nullable StoredVerdict verdict() {
    return verdict;
  }

  public boolean isOutvoted() {
    return verdict != null;
  }

  public List<NodeId> outvotedBy() {
    return verdict == null ? List.of() : verdict.majority();
  }

  /** Describes the divergence, or returns an empty string if there is none. */
  public String trouble() {
    if (verdict == null) {
      return differsAt == 0 ? "" : describe(differsAt, String.valueOf(differsFrom), REMAINS);
    }
    String other = outvotedBy().stream().findFirst().map(NodeId::value).orElse("another member");
    return describe(verdict.index(), other, CONSEQUENCE);
  }

  private static String describe(long index, String other, String consequence) {
    return "from entry %d on, this member's state machine has produced other results than that of %s%s. %s"
        .formatted(index, other, consequence, ChangedBuild.RESULTS_DIFFER);
  }
}
