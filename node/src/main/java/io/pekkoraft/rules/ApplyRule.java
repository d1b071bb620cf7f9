package io.pekkoraft.rules;

import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * How far the state machine may go, given the entries that have a command skipped: from the
 * position of such an entry on, the state is the one of a history without that command.
 */
@InternalApi
public final class ApplyRule {
  private ApplyRule() {}

  /**
   * @param restores true if the state holds, or may hold a part of, a command that is skipped now:
   *     it is to be restored from the newest snapshot
   * @param through the last entry that may be applied then
   * @param awaits the entry at which another member's state is needed, since the newest snapshot
   *     here holds what is skipped; 0 if none is
   */
  public record Verdict(boolean restores, long through, long awaits) {}

  /**
   * @param skips the log's entries that have a command skipped, in order
   * @param snapshotIndex up to where the newest snapshot here goes; 0 if there is none
   * @param commitIndex how far the log is committed
   * @param handed the last entry that the state machine was given
   * @param tried the last entry that may have changed its state: {@code handed}, or the one at
   *     which it threw
   */
  public static Verdict decide(
      List<LogEntry> skips, long snapshotIndex, long commitIndex, long handed, long tried) {
    if (skips.isEmpty()) {
      return new Verdict(false, commitIndex, 0);
    }
    long through = commitIndex;
    long awaits = 0;
    for (LogEntry skip : skips) {
      if (isNews(skip, handed, commitIndex) && named(skip) <= snapshotIndex) {
        through = Math.min(through, skip.index() - 1);
        awaits = skip.index();
      }
    }
    through = notBetween(skips, through, tried);
    boolean restores = false;
    for (LogEntry skip : skips) {
      restores |=
          isNews(skip, handed, through) && named(skip) > snapshotIndex && named(skip) <= tried;
    }
    return new Verdict(restores, through, awaits);
  }

  private static boolean isNews(LogEntry skip, long handed, long through) {
    return skip.index() > handed && skip.index() <= through;
  }

  /**
   * What is named and was not tried yet is not tried before it is known whether the entry that
   * names it is committed: so both are handed over at once, and no snapshot is taken between them.
   */
  public static long notBetween(List<LogEntry> skips, long through, long tried) {
    long end = through;
    boolean moved = true;
    while (moved) {
      moved = false;
      for (LogEntry skip : skips) {
        if (skip.index() > end && named(skip) > tried && named(skip) <= end) {
          end = named(skip) - 1;
          moved = true;
        }
      }
    }
    return end;
  }

  private static long named(LogEntry skip) {
    return SkippedEntry.ofPayload(skip.payload()).index();
  }
}
