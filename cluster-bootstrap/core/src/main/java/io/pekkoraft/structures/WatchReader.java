package io.pekkoraft.structures;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.ChangeWait.End;
import io.pekkoraft.structures.WatchFailure.Reason;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/**
 * Reads the changes of one watch, for the Java and HTTP APIs. It also polls while nothing changes,
 * to keep the watch's revision recent and to detect a stale member or a new epoch. Any thread may
 * call {@link #next}, but calls must not overlap.
 */
@InternalApi
public final class WatchReader {
  /** The polling interval of an idle watch, in election timeouts. */
  private static final int INTERVAL = 2;

  /**
   * The maximum staleness of the local member's state that a read accepts, in election timeouts.
   */
  private static final int STALENESS = 2;

  /** The watch ends after reads have failed for this many election timeouts. */
  private static final int PATIENCE = 4;

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  /** The delay before a rejected read is retried. */
  static final Duration PAUSE = Duration.ofMillis(200);

  /** The result of {@link #next}. */
  public sealed interface Result {}

  /**
   * @param items the changes, in order, or an empty list if nothing has changed for a while. The
   *     changes of one revision are never split across batches
   * @param revision the last revision that the batch covers
   */
  public record Batch(List<Item> items, long revision) implements Result {}

  /** The requested changes have been discarded, or the revision belongs to another epoch. */
  public record Forgotten() implements Result {}

  /** Reading failed at this member. No change is lost. */
  public record Failed(Reason reason, String message) implements Result {}

  /**
   * The source of the changes.
   *
   * @param isHere whether this process has a member, which then answers the reads and signals the
   *     changes
   * @param changes takes a prefix, and begins a wait that ends when a key with that prefix may have
   *     changed
   * @param executor completes the results
   */
  public record Origin(
      ActorSystem<?> system,
      RaftClient client,
      boolean isHere,
      Function<String, ChangeWait> changes,
      Executor executor) {}

  /** Performs one read. An implementation may, for example, limit the memory that reads use. */
  public interface Reading {
    CompletionStage<ReadOutcome> read(
        RaftClient client, byte[] query, ReadConsistency consistency, Duration timeout);
  }

  private final Origin origin;
  private final Reading reading;
  private final RaftClient inEpoch;
  private final String watched;
  private final TimeAndChance time;
  private final Duration electionTimeout;
  private final ReadConsistency recent;
  private boolean isRefused;
  private long refusedSinceNanos;

  /**
   * @param watched the prefix of the keys, with the name of their map
   * @param epoch the epoch of the revisions; 0 adopts the epoch of the first answer
   */
  public WatchReader(Origin origin, String watched, long epoch) {
    this(origin, watched, epoch, RaftClient::read);
  }

  public WatchReader(Origin origin, String watched, long epoch, Reading reading) {
    this.origin = origin;
    this.reading = reading;
    this.inEpoch = origin.client().inEpoch(epoch);
    this.watched = watched;
    this.time = TimeAndChance.of(origin.system());
    this.electionTimeout =
        origin.system().settings().config().getDuration("pekko-raft.election-timeout");
    this.recent =
        origin.isHere()
            ? ReadConsistency.atMost(electionTimeout.multipliedBy(STALENESS))
            : ReadConsistency.lease();
  }

  /** The epoch to which this watch's revisions belong; 0 while it is unknown. */
  public long epoch() {
    return inEpoch.epoch();
  }

  /**
   * Returns the consistency of this watch's reads. With this consistency, a read fails if the
   * member has lost contact with the leader.
   */
  public ReadConsistency consistency() {
    return recent;
  }

  /** Waits for the changes after a revision, but only for a few election timeouts. */
  public CompletionStage<Result> next(long after) {
    // Subscribe before reading, so that no change is missed.
    ChangeWait change = origin.changes().apply(watched);
    long askedNanos = time.monotonicNanos();
    return read(after, recent)
        .thenCompose(outcome ->
            isBefore(outcome, after) // the member lags, or the log was replaced by a shorter one
                ? read(after, ReadConsistency.linearizable())
                : CompletableFuture.completedFuture(outcome))
        .thenComposeAsync(
            outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? answered(answered, after, change)
                    : refused(((ReadOutcome.Refused) outcome).why(), after, askedNanos),
            origin.executor())
        .whenComplete((result, failure) -> change.end().cancel(false));
  }

  private CompletionStage<ReadOutcome> read(long after, ReadConsistency consistency) {
    byte[] query = Layout.query(new Query(Query.Kind.EVENTS, watched, "", after));
    return reading.read(inEpoch, query, consistency, READ_TIMEOUT);
  }

  /** A linearizable read in the watch's epoch. Pass a refusal to {@link #refused}. */
  CompletionStage<ReadOutcome> readLatest(Query query) {
    return reading
        .read(inEpoch, Layout.query(query), ReadConsistency.linearizable(), READ_TIMEOUT)
        .thenApply(outcome -> {
          isRefused &= !(outcome instanceof ReadOutcome.Answered);
          return outcome;
        });
  }

  /** Whether the group is known to be in a different epoch from the one that this watch reads. */
  boolean isInOtherEpoch() {
    long present = origin.client().epoch();
    return present != 0 && epoch() != 0 && present != epoch();
  }

  private static boolean isBefore(ReadOutcome outcome, long revision) {
    return outcome instanceof ReadOutcome.Answered answered && answered.index() < revision;
  }

  private CompletionStage<Result> answered(
      ReadOutcome.Answered answered, long after, ChangeWait change) {
    isRefused = false;
    Answer answer = Layout.answer(answered.answer());
    if (answer.status() == Answer.Status.FORGOTTEN || isBefore(answered, after)) {
      return now(new Forgotten());
    }
    Batch batch = new Batch(answer.items(), answer.numbers().get(1));
    return batch.items().isEmpty()
        ? await(
            change.end(), electionTimeout.multipliedBy(INTERVAL), change::timeout, batch.revision())
        : now(batch);
  }

  /**
   * Handles a refused read. If the read is worth repeating, the stage completes with an empty batch
   * after a pause.
   */
  CompletionStage<Result> refused(Outcome why, long after, long askedNanos) {
    if (isInOtherEpoch()) {
      return now(new Forgotten());
    }
    if (CoordinatedShutdown.get(origin.system()).getShutdownReason().isPresent()) {
      return now(terminating());
    }
    boolean isGone =
        switch (why.cause()) {
          case CLOSED, INVALID, OTHER_EPOCH, SESSION_ENDED -> true;
          // These refusals end the watch only if it reads directly from this process's member.
          // A remote client tries the other members.
          case MEMBER_FAILED, MEMBER_STOPPED, MEMBER_REMOVED ->
              origin.client() instanceof RaftGroup;
          case NONE, NO_LEADER, OVERLOADED, KEYS_FULL, TIMED_OUT, UNANSWERED -> false;
        };
    return isGone
        ? now(new Failed(Reason.MEMBER_GONE, Refusals.describe(why)))
        : unavailable(why, after, askedNanos);
  }

  private CompletionStage<Result> unavailable(Outcome why, long after, long askedNanos) {
    if (!isRefused) {
      isRefused = true;
      refusedSinceNanos = askedNanos;
    }
    long refusedNanos = time.monotonicNanos() - refusedSinceNanos;
    if (refusedNanos < electionTimeout.multipliedBy(PATIENCE).toNanos()) {
      return await(new CompletableFuture<>(), PAUSE, () -> new End(false, 0), after);
    }
    isRefused = false;
    return now(
        new Failed(
            Reason.UNAVAILABLE,
            "changes could not be read for %d ms: %s".formatted(refusedNanos / 1_000_000, why)));
  }

  /**
   * Completes with an empty batch when a change occurs or the timeout expires. The batch covers the
   * changes of other keys meanwhile. So the next read need not search them, and misses nothing if
   * the history has dropped them.
   */
  private CompletionStage<Result> await(
      CompletableFuture<End> change, Duration longest, Supplier<End> timeout, long revision) {
    long fromNanos = time.monotonicNanos();
    return Deadlines.complete(origin.system(), change, longest, timeout)
        .thenApplyAsync(
            end -> {
              boolean schedulerHasStopped =
                  !end.isChange() && time.monotonicNanos() - fromNanos < longest.toNanos() / 2;
              return schedulerHasStopped
                  ? terminating()
                  : new Batch(List.of(), Math.max(revision, end.quietThrough()));
            },
            origin.executor());
  }

  private static Result terminating() {
    return new Failed(Reason.CLOSED, "the actor system is terminating");
  }

  private static CompletionStage<Result> now(Result result) {
    return CompletableFuture.completedFuture(result);
  }
}
