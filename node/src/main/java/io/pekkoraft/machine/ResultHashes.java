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
 * <p>The log is divided into blocks. The hash of an entry covers the results from the start of the
 * previous block up to that entry. A difference therefore stays visible for at least one block, and
 * a member that has restored a snapshot has such hashes again after two blocks. Until then members
 * compare the hashes of single results.
 */
public final class ResultHashes {
  public static final int BLOCK = 1024;
  private static final int KEPT = 4 * BLOCK;
  private static final int FACTOR = 0x9E3779B1;

  /** Grows up to {@link #KEPT}, so that a group with few entries needs little heap. */
  private int[] hashes = new int[0];

  /** The hash of each result alone, at the same places. */
  private int[] singles = new int[0];

  /** Nothing is known of the entries up to here. */
  private long base;

  private long newest;
  private int sinceBlockBefore;
  private int sinceBlock;
  private long differsAt;
  private @Nullable NodeId differsFrom;

  public void applied(NodeCommand.Applied applied) {
    int[] results = applied.results();
    if (results.length == 0 || applied.index() - results.length != newest) {
      base = applied.index();
      newest = base;
      sinceBlockBefore = 0;
      sinceBlock = 0;
      differsAt = 0;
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

  /** 0 if it is not known. */
  public int hashAt(long index) {
    long blockBefore = Math.max(0, (index - 1) / BLOCK - 1) * BLOCK;
    return index % KEPT >= hashes.length
            || index > newest
            || index <= newest - KEPT
            || blockBefore < base
        ? 0
        : hashes[(int) (index % KEPT)];
  }

  /** Those of a run of entries, for a member whose results differ at its end. */
  public List<Integer> since(long agreed, long through) {
    List<Integer> run = new ArrayList<>();
    for (long index = Math.max(agreed, through - KEPT) + 1; index <= through; index++) {
      run.add(hashAt(index));
    }
    return run;
  }

  /**
   * Looks for the first command that resulted in something else here.
   *
   * @param through the last of the entries that the leader tells of
   * @return its index; 0 if there is none to be found
   */
  public long compare(NodeId leader, long through, List<Integer> theirs) {
    for (int i = 0; i < theirs.size(); i++) {
      long index = through - theirs.size() + 1 + i;
      int own = hashAt(index);
      if (own != 0 && theirs.get(i) != 0 && own != theirs.get(i)) {
        differsAt = index;
        differsFrom = leader;
        return index;
      }
    }
    return 0;
  }

  /** The last entry that was applied. */
  public long newest() {
    return newest;
  }

  /** The hashes of the single results in this range, without its start if that is not known. */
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

  /** As {@link #compare}, for the leader's {@link #singles} of the entries behind {@code after}. */
  public long compareSingles(NodeId leader, long after, long through, List<Integer> theirs) {
    long before = through - theirs.size();
    long last = Math.min(through, newest);
    for (long index = firstKnown(Math.max(after, before)); index <= last; index++) {
      if (singles[(int) (index % KEPT)] != theirs.get((int) (index - before - 1))) {
        differsAt = index;
        differsFrom = leader;
        return index;
      }
    }
    return 0;
  }

  /** Whether a result of the present state has differed from that of any leader. */
  public boolean differs() {
    return differsAt != 0;
  }

  /** The first command with another result than this leader's, if one was found; else 0. */
  public long differsAt(NodeId leader) {
    return leader.equals(differsFrom) ? differsAt : 0;
  }

  /** In words; empty if nothing is wrong. */
  public String trouble() {
    return differsAt == 0
        ? ""
        : "from entry %d on the state machine here has come to other results than that of %s"
            .formatted(differsAt, differsFrom);
  }
}
