package io.pekkoraft.structures;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.Printable;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.WatchFailure.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * One watch of a map. It decodes the changes from its {@link WatchReader} and calls the watcher
 * sequentially, on an executor whose threads may block.
 *
 * <p>By default, a watch resumes by itself when the group was unavailable. Watchers that do not
 * override {@code failed} would otherwise have to discard their state after every network outage.
 */
final class Watch<V> {
  private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

  private final RaftStructures structures;
  private final String watched;
  private final WatchReader reader;
  private final Executor executor;
  private final Function<Item, RaftEntry<V>> decode;
  private final RaftMap.Watcher<V> watcher;

  /** The watcher has handled all changes up to this revision. */
  private long after;

  /** Identifies the last logged failure, so that a resumed watch does not warn about it again. */
  private String lastLogged = "";

  private volatile boolean isCancelled;

  /**
   * @throws IllegalArgumentException if the prefix or the revision is invalid
   */
  Watch(
      RaftStructures structures,
      String watched,
      long epoch,
      long after,
      Function<Item, RaftEntry<V>> decode,
      RaftMap.Watcher<V> watcher) {
    var unused = Layout.query(new Query(Query.Kind.EVENTS, watched, "", after));
    WatchReader.Origin origin = structures.feed().origin();
    this.structures = structures;
    this.watched = watched;
    this.reader = new WatchReader(origin, watched, epoch);
    this.executor = origin.executor();
    this.after = after;
    this.decode = decode;
    this.watcher = Objects.requireNonNull(watcher, "watcher");
  }

  /** Starts the watch, and returns the action that ends it. */
  Runnable begin() {
    executor.execute(this::read);
    return () -> isCancelled = true;
  }

  private void read() {
    if (checkActive()) {
      var unused =
          reader
              .next(after)
              .whenCompleteAsync(
                  (result, failure) -> {
                    if (failure == null) {
                      onResult(result);
                    } else {
                      fail(Reason.MEMBER_GONE, "changes cannot be read", failure);
                    }
                  },
                  executor);
    }
  }

  private boolean checkActive() {
    if (structures.isClosed()) {
      fail(Reason.CLOSED, "the RaftStructures was closed", null);
      return false;
    }
    return !isCancelled;
  }

  private void onResult(WatchReader.Result result) {
    if (!checkActive()) {
      return;
    }
    if (result instanceof WatchReader.Batch batch) {
      onBatch(batch);
    } else if (result instanceof WatchReader.Failed failed) {
      fail(failed.reason(), failed.message(), null);
    } else {
      tellEnd(watcher::forgotten);
    }
  }

  /**
   * Delivers a batch. If a value cannot be decoded, the changes of earlier revisions are still
   * delivered.
   */
  private void onBatch(WatchReader.Batch batch) {
    List<RaftEntry<V>> changes = new ArrayList<>();
    for (Item item : batch.items()) {
      try {
        changes.add(decoded(item));
      } catch (Throwable unreadable) {
        changes.removeIf(change -> change.revision() == item.revision());
        String message =
            "the value of '%s' at revision %d cannot be decoded"
                .formatted(item.key(), item.revision());
        deliver(
            changes, item.revision() - 1, () -> fail(Reason.UNREADABLE_VALUE, message, unreadable));
        return;
      }
    }
    deliver(changes, batch.revision(), this::read);
  }

  private RaftEntry<V> decoded(Item item) {
    RaftEntry<V> entry = decode.apply(item);
    if (item.value() != null) { // null would tell the watcher that the key is gone
      Objects.requireNonNull(entry.value(), "the codec returned null");
    }
    return entry;
  }

  private void deliver(List<RaftEntry<V>> changes, long revision, Runnable then) {
    if (changes.isEmpty()) {
      after = revision;
      then.run();
      return;
    }
    // If the watcher returns null or throws anything, even OutOfMemoryError, thenCompose turns that
    // into a failed stage.
    CompletionStage<?> handled =
        CompletableFuture.completedFuture(List.copyOf(changes))
            .thenCompose(copy -> watcher.changed(copy, revision));
    var unused =
        handled.whenCompleteAsync(
            (any, failure) -> {
              if (failure == null) {
                after = revision;
                then.run();
              } else {
                fail(Reason.WATCHER_FAILED, "the watcher failed", failure);
              }
            },
            executor);
  }

  private void fail(Reason reason, String message, @Nullable Throwable thrown) {
    if (isCancelled) {
      return;
    }
    Throwable cause = thrown == null ? null : Completions.cause(thrown);
    WatchFailure failure =
        new WatchFailure(
            reason,
            cause == null ? message : message + ": " + cause,
            cause,
            reader.epoch(),
            after,
            () -> structures.schedule(WatchReader.PAUSE, () -> executor.execute(this::read)));
    String logged = reason + " " + after;
    LOG.atLevel(reason == Reason.CLOSED || logged.equals(lastLogged) ? Level.DEBUG : Level.WARN)
        .setCause(cause)
        .log("the watch of '{}' was interrupted: {}", watched, failure);
    lastLogged = logged;
    tellEnd(() -> watcher.failed(failure));
  }

  private void tellEnd(Runnable tell) {
    var unused =
        UserCode.runInStage(
            tell,
            thrown ->
                LOG.error(
                    "the watcher of '{}' threw in forgotten() or failed()",
                    Printable.of(watched),
                    thrown));
  }
}
