package io.pekkoraft.coordination;

import io.pekkoraft.coordination.TableCommand.Assign;
import io.pekkoraft.log.GroupIdentity;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Delays the leases of a restored or recovered group, whose table lacks those that were granted in
 * the lost part of the log. Each of them ends one time to live after the old group has stopped.
 *
 * <p>So a request waits until the epoch's <em>age</em> has reached its own time to live, and the
 * longest one in the table that the epoch began with. The leaders record the age and that longest
 * time in an entry of the table, which nobody renews or removes. A leader adds its own time in
 * office to the age that it finds there, and begins at zero if the entry is missing or from an
 * earlier epoch. An election can therefore only lengthen the wait.
 *
 * <p>Singletons need no wait, because their leases end with that of the old leader. An instance
 * lasts for one term.
 */
final class EarlierLeases {
  private static final String NAME = "pekko-raft/earlier-leases";
  private static final String NOBODY = "earlier-epoch";
  private static final Pattern AGE_AND_LONGEST = Pattern.compile("(\\d{1,18}) (\\d{1,18})");

  /** Limits the common wait, so that one very long lease does not hold up all the others. */
  private static final long MOST_NANOS = TimeUnit.MINUTES.toNanos(5);

  // The age is recorded whenever it has doubled, within these intervals.
  private static final long SHORTEST_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONGEST_STEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Wait(long ageNanos, long longestNanos) {}

  /** The number of the group's restores and recoveries, which its terms show. */
  private final long restores;

  private final long sinceNanos;
  private final long graceNanos;
  private final Wait atElection;

  /**
   * @param sinceNanos when this leader was elected
   */
  EarlierLeases(long term, long sinceNanos, long graceNanos, TableView table) {
    this.restores = term / GroupIdentity.TERMS;
    this.sinceNanos = sinceNanos;
    this.graceNanos = graceNanos;
    Wait recorded = recorded(table);
    long longest = table.entries().stream().mapToLong(TableEntry::timeToLiveNanos).max().orElse(0);
    this.atElection = recorded != null ? recorded : new Wait(0, Math.min(longest, MOST_NANOS));
  }

  private @Nullable Wait recorded(TableView table) {
    TableEntry entry = table.entry(NAME);
    if (entry == null || entry.holder().life() != restores) {
      return null;
    }
    Matcher parts = AGE_AND_LONGEST.matcher(entry.owner());
    return parts.matches()
        ? new Wait(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
        : null;
  }

  private long age(long nowNanos) {
    return atElection.ageNanos + Math.max(0, nowNanos - sinceNanos);
  }

  /** Returns the command that records the age, or null if none is due. */
  @Nullable Assign progress(TableView table, Decisions decisions, long nowNanos) {
    if (restores == 0 || decisions.isDeciding(NAME) || !isDue(recorded(table), nowNanos)) {
      return null;
    }
    TableEntry entry = table.entry(NAME);
    String owner = age(nowNanos) + " " + atElection.longestNanos;
    return new Assign(
        NAME, entry == null ? 0 : entry.token(), new SessionId(NOBODY, restores), owner, 0);
  }

  private boolean isDue(@Nullable Wait recorded, long nowNanos) {
    if (recorded == null) {
      return true;
    }
    long step = Math.min(Math.max(recorded.ageNanos, SHORTEST_STEP_NANOS), LONGEST_STEP_NANOS);
    return recorded.ageNanos < CoordinationLimits.MAX_TIME_TO_LIVE_NANOS + graceNanos
        && age(nowNanos) - recorded.ageNanos >= step;
  }

  /** Returns whether a lease with this time to live may be granted now. */
  boolean areOver(long timeToLiveNanos, long nowNanos) {
    return restores == 0
        || age(nowNanos) >= Math.max(atElection.longestNanos, timeToLiveNanos) + graceNanos;
  }
}
