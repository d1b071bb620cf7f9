package io.pekkoraft.coordination;

import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.log.GroupIdentity;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Delays the leases of a restored or recovered group, whose table lacks those that were granted in
 * the lost part of the log. Each of them ends one time to live after the old group has stopped.
 *
 * <p>The first leader of the epoch lets each request wait for its own time to live. It also enters
 * a <em>placeholder</em> into the table: a lease with the longest time to live in that table, whose
 * holder never pings. No lease is granted while the placeholder exists, and any leader removes it
 * like another expired lease. Singletons need no wait, because their leases end with that of the
 * old leader. An instance lasts for one term.
 */
final class EarlierLeases {
  private static final String PLACEHOLDER = "pekko-raft/earlier-leases";
  private static final SessionId NOBODY = new SessionId("earlier-epoch", 1);

  /** Limits the placeholder, so that one very long lease does not hold up all the others. */
  private static final long MOST_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final boolean opensEpoch;
  private final long sinceNanos;
  private final long longestNanos;

  /**
   * @param sinceNanos when this leader was elected
   */
  EarlierLeases(long term, long sinceNanos, TableView table) {
    this.opensEpoch = term > GroupIdentity.TERMS && term % GroupIdentity.TERMS == 1;
    this.sinceNanos = sinceNanos;
    long longest = table.entries().stream().mapToLong(TableEntry::timeToLiveNanos).max().orElse(0);
    this.longestNanos = Math.min(longest, MOST_NANOS);
  }

  /** Returns the command that enters the placeholder, or null if none is due. */
  @Nullable Assign placeholder(TableView table, Decisions decisions, long nowNanos) {
    boolean isDue =
        opensEpoch
            && nowNanos - sinceNanos < longestNanos
            && table.entry(PLACEHOLDER) == null
            && !decisions.isDeciding(PLACEHOLDER);
    return isDue ? new Assign(PLACEHOLDER, 0, NOBODY, "", longestNanos) : null;
  }

  /** Returns whether a lease with this time to live may be granted now. */
  boolean areOver(long timeToLiveNanos, TableView table, long nowNanos) {
    return table.entry(PLACEHOLDER) == null
        && (!opensEpoch || nowNanos - sinceNanos >= Math.max(longestNanos, timeToLiveNanos));
  }
}
