package io.pekkoraft.machine;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand;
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
 */
public final class ResultHashes {
  public static final int BLOCK = 1024;
  private static final int KEPT = 4 * BLOCK;
  private static final int FACTOR = 0x9E3779B1;

  /**
   * A member's status contains this phrase if the member is <em>outvoted</em>, which means that a
   * majority of the voters agrees on a result that differs from this member's.
   */
  public static final String OUTVOTED = "on which a majority agrees";

  private static final String CONSEQUENCE =
      ", "
          + OUTVOTED
          + ". It neither leads nor answers reads: fix the state machine, and"
          + " give this member an empty data directory";

  /**
   * The cumulative hashes. The array grows on demand up to {@link #KEPT} elements, so that a group
   * with few entries needs little heap.
   */
  private int[] hashes = new int[0];

  /** The hashes of individual results, indexed like {@link #hashes}. */
  private int[] singles = new int[0];

  /** Results are known only for the entries after this index. */
  private long base;

  private long newest;
  private int sinceBlockBefore;
  private int sinceBlock;
  private long differsAt;
  private @Nullable NodeId differsFrom;
  private boolean differsInThisTerm;
  private List<NodeId> outvotedBy = List.of();

  public void applied(NodeCommand.Applied applied) {
    int[] results = applied.results();
    if (results.length == 0 || applied.index() - results.length != newest) {
      base = applied.index();
      newest = base;
      sinceBlockBefore = 0;
      sinceBlock = 0;
      differsAt = 0;
      outvotedBy = List.of();
      return;
    }
    if (hashes.length < KEPT && applied.index() >= hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * (int) Math.min(KEPT / 2, applied.index()));
      singles = Arrays.copyOf(singles, hashes.length);
    }
    for (int result : results) {
      if (newest % BLOCK == 0) {
        sinceBlockBefore = sinceBlock;
        sinceBlock = 0;
      }
      newest++;
      singles[(int) (newest % KEPT)] = result;
      sinceBlockBefore = (sinceBlockBefore ^ result) * FACTOR + 1;
      sinceBlock = (sinceBlock ^ result) * FACTOR + 1;
      hashes[(int) (newest % KEPT)] = sinceBlockBefore == 0 ? 1 : sinceBlockBefore;
    }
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
        differsAt = index;
        differsFrom = leader;
        differsInThisTerm = true;
        return index;
      }
    }
    return 0;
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
      run.add(singles[(int) (index % KEPT)]);
    }
    return run;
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
      if (singles[(int) (index % KEPT)] != theirs.get((int) (index - before - 1))) {
        differsAt = index;
        differsFrom = leader;
        differsInThisTerm = true;
        return index;
      }
    }
    return 0;
  }

  /**
   * Returns whether this member's state is known to differ from that of a present or former leader.
   */
  public boolean differs() {
    return differsAt != 0;
  }

  /**
   * Returns the first index at which this member's result is known to differ from the given
   * leader's, or 0. An outvoted member reports its difference to every leader.
   */
  public long differsAt(NodeId leader) {
    return isOutvoted() || (differsInThisTerm && leader.equals(differsFrom)) ? differsAt : 0;
  }

  /**
   * Starts the comparison with the leader afresh in a new term, because the leader's state may have
   * been repaired since it last led.
   */
  public void termBegins() {
    differsInThisTerm = false;
  }

  /**
   * Records that the given voters agree on a result that differs from this member's. The member
   * stays outvoted until its state is restored or {@link #liftVerdict} is called.
   */
  public void outvote(long index, List<NodeId> majority) {
    differsAt = index;
    differsFrom = majority.get(0);
    outvotedBy = majority;
  }

  public void liftVerdict() {
    outvotedBy = List.of();
  }

  public boolean isOutvoted() {
    return !outvotedBy.isEmpty();
  }

  public List<NodeId> outvotedBy() {
    return outvotedBy;
  }

  /** Describes the divergence, or returns an empty string if there is none. */
  public String trouble() {
    return differsAt == 0
        ? ""
        : "from entry %d on, this member's state machine has produced other results than that of %s%s"
            .formatted(differsAt, differsFrom, isOutvoted() ? CONSEQUENCE : "");
  }
}
