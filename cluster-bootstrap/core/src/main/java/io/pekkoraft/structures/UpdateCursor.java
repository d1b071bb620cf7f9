package io.pekkoraft.structures;

import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.WatchException.Reason;
import io.pekkoraft.time.RequestTimeout;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The position of one running stream of {@link MapUpdate}s. It reads only when the stream asks, one
 * read at a time, so a slow consumer costs no memory.
 *
 * <p>The group keeps no old states, so each page of entries may be read at a different revision.
 * After the last page, the cursor delivers the changes made since the first page, except those that
 * a page already included. The consumer's copy is consistent once it has caught up to the revision
 * of the last page.
 */
final class UpdateCursor<V> {
  private enum Phase {
    LISTING,
    CATCHING_UP,
    FOLLOWING
  }

  private final RaftStructures structures;
  private final WatchReader.Origin origin;
  private final WatchReader reader;
  private final TimeAndChance time;
  private final String watched;
  private final Function<Item, RaftEntry<V>> decode;

  /**
   * The deadline for the group's first answer. Until then, an unavailable group does not fail the
   * stream.
   */
  private final long firstAnswerDueNanos;

  /**
   * Maps the last key of each page to the revision at which the page was read. The final page is
   * not included.
   */
  private final NavigableMap<String, Long> pages = new TreeMap<>();

  private long lastPageRevision;
  private Phase phase;
  private boolean hasAnswer;

  /** The changes after this revision are read next. */
  private long after;

  private volatile @Nullable ChangeWait awaitedChange;

  private UpdateCursor(
      RaftStructures structures,
      String watched,
      Function<Item, RaftEntry<V>> decode,
      Phase phase,
      long epoch,
      long after) {
    this.structures = structures;
    this.origin = structures.feed().origin();
    this.time = TimeAndChance.of(origin.system());
    this.watched = watched;
    this.decode = decode;
    this.phase = phase;
    this.after = after;
    this.firstAnswerDueNanos = structures.deadlineNanos(RequestTimeout.of(origin.system()));
    this.reader =
        new WatchReader(
            new WatchReader.Origin(
                origin.system(),
                origin.client(),
                origin.isHere(),
                this::awaitChange,
                origin.executor()),
            watched,
            epoch);
  }

  /** Implements {@link RaftMap#watch(String)}. */
  static <V> Source<MapUpdate<V>, NotUsed> entriesAndChanges(
      RaftStructures structures, String watched, Function<Item, RaftEntry<V>> decode) {
    var unused = Layout.query(new Query(Query.Kind.ENTRIES, watched, "", 0));
    return source(() -> new UpdateCursor<>(structures, watched, decode, Phase.LISTING, 0, 0));
  }

  /** Implements {@link RaftMap#changes}. */
  static <V> Source<MapUpdate<V>, NotUsed> changes(
      RaftStructures structures,
      String watched,
      Function<Item, RaftEntry<V>> decode,
      long epoch,
      long after) {
    var unused = Layout.query(new Query(Query.Kind.EVENTS, watched, "", after));
    return source(
        () -> new UpdateCursor<>(structures, watched, decode, Phase.FOLLOWING, epoch, after));
  }

  /** Each materialization has its own cursor. */
  private static <V> Source<MapUpdate<V>, NotUsed> source(Supplier<UpdateCursor<V>> cursors) {
    return Source.lazySource(() -> cursors.get().updates())
        .mapMaterializedValue(started -> NotUsed.getInstance());
  }

  private Source<MapUpdate<V>, NotUsed> updates() {
    return Source.<NotUsed, List<MapUpdate<V>>>unfoldAsync(NotUsed.getInstance(), this::unfold)
        .watchTermination((notUsed, ended) -> {
          // Pass a direct executor, because this stage would otherwise run the callback on the
          // common pool.
          var unused = ended.whenCompleteAsync((done, failure) -> stopWaiting(), Runnable::run);
          return notUsed;
        })
        .mapConcat(noneOrOne -> noneOrOne);
  }

  private CompletionStage<Optional<Pair<NotUsed, List<MapUpdate<V>>>>> unfold(NotUsed state) {
    var element = new CompletableFuture<Optional<Pair<NotUsed, List<MapUpdate<V>>>>>();
    var unused =
        next()
            .whenComplete((updates, failure) -> {
              if (failure == null) {
                element.complete(Optional.of(Pair.create(state, updates)));
              } else { // unwrapped, so that recover(WatchException.class, ...) matches
                element.completeExceptionally(Completions.cause(failure));
              }
            });
    return element;
  }

  private ChangeWait awaitChange(String prefix) {
    ChangeWait change = origin.changes().apply(prefix);
    awaitedChange = change;
    return change;
  }

  private void stopWaiting() {
    ChangeWait change = awaitedChange;
    if (change != null) {
      change.end().cancel(false);
    }
  }

  // --- reading

  /** Completes with the next update, or with none if there is nothing to deliver yet. */
  private CompletionStage<List<MapUpdate<V>>> next() {
    if (structures.isClosed()) {
      return CompletableFuture.failedFuture(closed());
    }
    return switch (phase) {
      case LISTING ->
          readLatest(
              new Query(Query.Kind.ENTRIES, watched, pages.isEmpty() ? "" : pages.lastKey(), 0),
              this::onPage);
      // Do not use reader.next here: it would wait for a change, and so delay the update that
      // completes the consumer's copy.
      case CATCHING_UP ->
          readLatest(new Query(Query.Kind.EVENTS, watched, "", after), this::onMissedChanges);
      case FOLLOWING -> reader.next(after).thenApplyAsync(this::onResult, origin.executor());
    };
  }

  private CompletionStage<List<MapUpdate<V>>> readLatest(
      Query query, Function<Answer, List<MapUpdate<V>>> onAnswer) {
    long askedNanos = time.monotonicNanos();
    return reader
        .readLatest(query)
        .thenComposeAsync(
            outcome ->
                outcome instanceof ReadOutcome.Answered answered
                    ? CompletableFuture.completedFuture(
                        onAnswer.apply(Layout.answer(answered.answer())))
                    : reader
                        .refused(((ReadOutcome.Refused) outcome).why(), after, askedNanos)
                        .thenApply(this::onRefusal),
            origin.executor());
  }

  private List<MapUpdate<V>> onPage(Answer page) {
    hasAnswer = true;
    boolean isFirst = pages.isEmpty();
    boolean hasMore = page.numbers().get(0) > 0;
    long revision = page.numbers().get(1);
    List<Item> items = page.items();
    List<RaftEntry<V>> entries = items.stream().map(this::decoded).toList();
    if (isFirst) {
      after = revision;
    }
    if (hasMore) {
      pages.put(items.get(items.size() - 1).key(), revision);
    } else {
      lastPageRevision = revision;
      phase = Phase.CATCHING_UP;
      followIfCaughtUp();
    }
    return List.of(update(entries, isFirst));
  }

  private List<MapUpdate<V>> onMissedChanges(Answer answer) {
    if (answer.status() == Answer.Status.FORGOTTEN) {
      throw forgotten();
    }
    List<Item> missed =
        answer.items().stream().filter(item -> item.revision() > listedAt(item.key())).toList();
    List<RaftEntry<V>> changes = advance(missed, answer.numbers().get(1));
    followIfCaughtUp();
    return List.of(update(changes, false));
  }

  private long listedAt(String key) {
    Map.Entry<String, Long> page = pages.ceilingEntry(key);
    return page == null ? lastPageRevision : page.getValue();
  }

  private void followIfCaughtUp() {
    if (after >= lastPageRevision) {
      phase = Phase.FOLLOWING;
      pages.clear();
    }
  }

  private List<MapUpdate<V>> onResult(WatchReader.Result result) {
    if (structures.isClosed()) {
      throw closed();
    }
    if (!(result instanceof WatchReader.Batch batch)) {
      return onRefusal(result);
    }
    hasAnswer |= batch.revision() > after;
    List<RaftEntry<V>> changes = advance(batch.items(), batch.revision());
    return changes.isEmpty() ? List.of() : List.of(update(changes, false));
  }

  /** Returns an empty list if the read should be repeated, and throws otherwise. */
  private List<MapUpdate<V>> onRefusal(WatchReader.Result result) {
    if (result instanceof WatchReader.Forgotten) {
      throw forgotten();
    }
    if (result instanceof WatchReader.Failed failed) {
      Reason reason =
          switch (failed.reason()) {
            case UNAVAILABLE -> Reason.UNAVAILABLE;
            case CLOSED -> Reason.CLOSED;
            default -> Reason.MEMBER_GONE;
          };
      boolean isStarting = !hasAnswer && time.monotonicNanos() - firstAnswerDueNanos < 0;
      if (reason != Reason.UNAVAILABLE || !isStarting) {
        throw new WatchException(reason, watched, failed.message(), null);
      }
    }
    return List.of();
  }

  /**
   * Decodes changes and advances the cursor past them. If a value cannot be decoded, the cursor
   * stops before that value's revision. The earlier changes are thus delivered first, and the next
   * read fails the stream.
   */
  private List<RaftEntry<V>> advance(List<Item> items, long revision) {
    List<RaftEntry<V>> changes = new ArrayList<>();
    for (Item item : items) {
      try {
        changes.add(decoded(item));
      } catch (WatchException unreadable) {
        changes.removeIf(change -> change.revision() == item.revision());
        if (changes.isEmpty()) {
          throw unreadable;
        }
        after = item.revision() - 1;
        return changes;
      }
    }
    after = revision;
    return changes;
  }

  private RaftEntry<V> decoded(Item item) {
    try {
      RaftEntry<V> entry = decode.apply(item);
      if (item.value() != null) { // null would mean that the key is gone
        Objects.requireNonNull(entry.value(), "the codec returned null");
      }
      return entry;
    } catch (Throwable thrown) {
      UserCode.rethrowIfFatal(thrown);
      String detail =
          "the value of '%s' at revision %d cannot be decoded: %s"
              .formatted(item.key(), item.revision(), thrown);
      throw new WatchException(Reason.UNREADABLE_VALUE, watched, detail, thrown);
    }
  }

  private MapUpdate<V> update(List<RaftEntry<V>> entries, boolean isFirst) {
    boolean isComplete = phase == Phase.FOLLOWING;
    return new MapUpdate<>(entries, isFirst, isComplete, reader.epoch(), isComplete ? after : 0);
  }

  private WatchException forgotten() {
    return reader.isInOtherEpoch()
        ? new WatchException(
            Reason.EPOCH_CHANGED,
            watched,
            "the group was recovered, restored or formed again. Restart with RaftMap.watch",
            null)
        : new WatchException(
            Reason.CHANGES_FORGOTTEN,
            watched,
            "the group does not have the changes after revision %d. Restart with RaftMap.watch"
                .formatted(after),
            null);
  }

  private WatchException closed() {
    return new WatchException(Reason.CLOSED, watched, "the RaftStructures was closed", null);
  }
}
