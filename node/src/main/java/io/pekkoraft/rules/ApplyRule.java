package io.pekkoraft.rules;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Decides how far the state machine may apply a log that contains skip entries. A <em>skip
 * entry</em> cancels an earlier command: from the skip entry on, the state must be as if that
 * command had never been applied.
 */
@InternalApi
public final class ApplyRule {
  private ApplyRule() {}

  /**
   * @param restores true if the state must first be restored from the newest snapshot, because a
   *     skipped command may have changed the current state
   * @param through the last index that may be applied
   * @param awaits normally 0. If the local snapshot includes a skipped command, the member must
   *     fetch a snapshot from a peer, and this is the minimum index of that snapshot
   */
  public record Verdict(boolean restores, long through, long awaits) {}

  /**
   * @param skips the skip entries of the log, in order
   * @param snapshotIndex the index of the newest local snapshot, or 0 if there is none
   * @param handed the last index that was passed to the state machine
   * @param tried the last index that may have changed the state: {@code handed}, or the index at
   *     which the state machine threw
   */
  public static Verdict decide(
      List<LogEntry> skips, long snapshotIndex, long commitIndex, long handed, long tried) {
    if (skips.isEmpty()) {
      return new Verdict(false, commitIndex, 0);
    }
    long through = commitIndex;
    long awaits = 0;
    for (LogEntry skip : skips) {
      if (isUnapplied(skip, handed, commitIndex) && skippedIndex(skip) <= snapshotIndex) {
        through = Math.min(through, skip.index() - 1);
        awaits = skip.index();
      }
    }
    through = endOfBatch(skips, through, tried);
    boolean restores = false;
    for (LogEntry skip : skips) {
      restores |=
          isUnapplied(skip, handed, through)
              && skippedIndex(skip) > snapshotIndex
              && skippedIndex(skip) <= tried;
    }
    return new Verdict(restores, through, awaits);
  }

  private static boolean isUnapplied(LogEntry skip, long handed, long through) {
    return skip.index() > handed && skip.index() <= through;
  }

  /**
   * Returns the highest index up to {@code through} at which a batch may end. If the state machine
   * has not tried a skipped command yet, that command and its skip entry must be in the same batch,
   * so that no snapshot is taken between them.
   */
  public static long endOfBatch(List<LogEntry> skips, long through, long tried) {
    long end = through;
    boolean moved = true;
    while (moved) {
      moved = false;
      for (LogEntry skip : skips) {
        if (skip.index() > end && skippedIndex(skip) > tried && skippedIndex(skip) <= end) {
          end = skippedIndex(skip) - 1;
          moved = true;
        }
      }
    }
    return end;
  }

  private static long skippedIndex(LogEntry skip) {
    return SkippedEntry.ofPayload(skip.payload()).index();
  }
}
