package io.pekkoraft.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a process from handing out a lock or a registered key while a holder from an earlier epoch
 * may still rely on it. A restored or recovered group does not know the grants in the lost part of
 * its log, but each of them ends one time to live after the old group has stopped.
 *
 * <p>Before a process hands out a grant, it makes sure that the key {@link #USE} names the present
 * epoch, and at least the grant's time to live. A restored state therefore names the old epoch and
 * its longest time to live. The first process that finds such a value replaces it, and in the same
 * update puts the key {@link #WAIT}, which expires after that time. If the restored state lacks
 * {@link #USE}, the wait lasts for the request's own time to live. No process hands out a grant
 * while the key {@link #WAIT} exists. The key expires in log time, so the wait needs no time of
 * day, and outlasts restarts and elections.
 *
 * <p>Both are ordinary keys, so the state machine needs no new version. A process asks once for
 * each epoch, and again for a longer time to live. Thread-safe.
 */
@InternalApi
public final class EarlierHolders {
  /** The result of a check during the wait. */
  public static final Outcome.Rejected MAY_REMAIN =
      new Outcome.Rejected(
          "the group was restored or recovered, and grants no locks while earlier holders may still"
              + " rely on theirs. If all of them have stopped, you can end the wait by deleting the"
              + " key 'locks-wait' of the map 'pekko-raft'");

  private static final Logger LOG = LoggerFactory.getLogger(EarlierHolders.class);
  private static final String PREFIX = "pekko-raft/locks-";
  private static final String USE = PREFIX + "use";
  private static final String WAIT = PREFIX + "wait";
  private static final byte[] BOTH = Layout.query(new Query(Query.Kind.ENTRIES, PREFIX, "", 0));
  private static final byte[] NO_BYTES = {};

  /** Limits the wait, so that one very long grant does not hold up all the others. */
  private static final long MOST_NANOS = Duration.ofMinutes(5).toNanos();

  /** The value of {@link #USE}: an epoch, and the longest time to live of a grant so far. */
  private record Use(long epoch, long longestNanos) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{1,16}) ([1-3]?[0-9]{1,18})");

    static @Nullable Use parse(byte @Nullable [] value) {
      Matcher parts = TEXT.matcher(value == null ? "" : new String(value, UTF_8));
      return parts.matches()
          ? new Use(Long.parseUnsignedLong(parts.group(1), 16), Long.parseLong(parts.group(2)))
          : null;
    }

    byte[] toBytes() {
      return (Long.toHexString(epoch) + " " + longestNanos).getBytes(UTF_8);
    }

    long waitNanos() {
      return Math.min(longestNanos, MOST_NANOS);
    }

    boolean covers(Use other) {
      return epoch == other.epoch && longestNanos >= other.longestNanos;
    }
  }

  /** The latest use that is known to be recorded, and to need no wait. */
  private volatile Use allowed = new Use(0, Long.MAX_VALUE);

  /**
   * Finds out whether a grant may be handed out.
   *
   * @param epoch the epoch of the grant, or 0 if the members report none
   * @param timeout the limit for each request to the group
   * @return empty if it may; otherwise {@link #MAY_REMAIN}, or the failure of a request
   */
  public CompletionStage<Optional<Outcome>> objection(
      RaftClient group, long epoch, Duration timeToLive, Duration timeout) {
    Use wanted = new Use(epoch, timeToLive.toNanos());
    return epoch == 0 || allowed.covers(wanted) ? now(null) : read(group, wanted, timeout);
  }

  private CompletionStage<Optional<Outcome>> read(RaftClient group, Use wanted, Duration timeout) {
    return group
        .inEpoch(wanted.epoch)
        .read(BOTH, ReadConsistency.linearizable(), timeout)
        .thenCompose(outcome ->
            outcome instanceof ReadOutcome.Answered answered
                ? decide(group, wanted, Layout.answer(answered.answer()).items(), timeout)
                : now(((ReadOutcome.Refused) outcome).why()));
  }

  private CompletionStage<Optional<Outcome>> decide(
      RaftClient group, Use wanted, List<Item> keys, Duration timeout) {
    Item stored = find(keys, USE);
    Use found = Use.parse(stored.value());
    boolean waits = find(keys, WAIT).value() != null;
    if (found != null && found.covers(wanted)) {
      return verdict(found, waits);
    }
    Use next =
        new Use(
            wanted.epoch, Math.max(wanted.longestNanos, found == null ? 0 : found.longestNanos));
    boolean beginsWait = found == null ? group.isSuccessor() : found.epoch != wanted.epoch;
    return group
        .inEpoch(wanted.epoch)
        .propose(update(stored.revision(), next, beginsWait), timeout)
        .thenCompose(outcome -> {
          if (!(outcome instanceof Outcome.Committed committed)) {
            return now(outcome);
          }
          Answer answer = Layout.answer(committed.result());
          if (answer.status() == Answer.Status.NOT_MET) {
            return read(group, wanted, timeout); // another process was first
          }
          if (answer.status() == Answer.Status.REFUSED) { // locks work in a full store too
            return now(
                beginsWait ? new Outcome.Rejected(answer.reason()) : waits ? MAY_REMAIN : null);
          }
          if (beginsWait) {
            LOG.warn("for {}, {}", Duration.ofNanos(next.waitNanos()), MAY_REMAIN.reason());
          }
          return verdict(next, waits || beginsWait);
        });
  }

  private static byte[] update(long revision, Use next, boolean beginsWait) {
    List<Change> changes = new ArrayList<>();
    changes.add(new Change(Change.Kind.PUT, USE, next.toBytes(), 0, 0, false));
    if (beginsWait) {
      changes.add(new Change(Change.Kind.PUT, WAIT, NO_BYTES, 0, next.waitNanos(), false));
    }
    Condition unchanged = new Condition(USE, Condition.Test.REVISION, revision, NO_BYTES);
    return Layout.command(new Command.Update(List.of(unchanged), changes));
  }

  private CompletionStage<Optional<Outcome>> verdict(Use recorded, boolean waits) {
    if (!waits) {
      allowed = recorded;
    }
    return now(waits ? MAY_REMAIN : null);
  }

  private static Item find(List<Item> keys, String key) {
    return keys.stream()
        .filter(it -> it.key().equals(key))
        .findAny()
        .orElse(new Item(key, null, 0));
  }

  private static CompletionStage<Optional<Outcome>> now(@Nullable Outcome objection) {
    return CompletableFuture.completedFuture(Optional.ofNullable(objection));
  }
}
