package io.pekkoraft.structures;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** One watch of a map: reads the changes after its revision, and gives them to its watcher. */
final class Watch<V> {
  private final RaftStructures structures;
  private final String watched;
  private final Function<Item, RaftEntry<V>> decode;
  private final RaftMap.Watcher<V> watcher;
  private final Following following = new Following(this::look);
  private volatile long after;

  Watch(
      RaftStructures structures,
      String watched,
      long after,
      Function<Item, RaftEntry<V>> decode,
      RaftMap.Watcher<V> watcher) {
    var unused = Layout.query(new Query(Query.Kind.EVENTS, watched, "", after));
    this.structures = structures;
    this.watched = watched;
    this.after = after;
    this.decode = decode;
    this.watcher = watcher;
  }

  /** Starts the watch, and returns the action that ends it. */
  Runnable begin() {
    structures.follow(following, watched);
    return following::end;
  }

  private CompletionStage<Boolean> look() {
    Query query = new Query(Query.Kind.EVENTS, watched, "", after);
    return structures
        .look(query, 0)
        .thenCompose(
            result ->
                isBefore(result)
                    ? structures
                        .feed()
                        .look(query, ReadConsistency.linearizable())
                        .thenCompose(this::newest)
                    : seen(result));
  }

  /** The member that answered is behind; or the group has begun anew since, with less. */
  private boolean isBefore(TypedOutcome<Answer> result) {
    return result instanceof TypedOutcome.Answered<Answer> done && done.index() < after;
  }

  private CompletionStage<Boolean> newest(TypedOutcome<Answer> result) {
    return isBefore(result) ? forgotten() : seen(result);
  }

  private CompletionStage<Boolean> seen(TypedOutcome<Answer> result) {
    return result instanceof TypedOutcome.Answered<Answer> done
        ? seen(done.answer())
        : CompletableFuture.completedFuture(true);
  }

  private CompletionStage<Boolean> seen(Answer answer) {
    if (answer.status() == Status.FORGOTTEN) {
      return forgotten();
    }
    boolean hasMore = answer.numbers().get(0) > 0;
    after = answer.numbers().get(1);
    if (answer.items().isEmpty()) {
      return CompletableFuture.completedFuture(hasMore);
    }
    List<RaftEntry<V>> changes = answer.items().stream().map(decode).toList();
    return watcher.changed(changes, after).thenApply(dealtWith -> hasMore);
  }

  private CompletionStage<Boolean> forgotten() {
    following.end();
    watcher.forgotten();
    return CompletableFuture.completedFuture(false);
  }
}
