package io.pekkoraft.journal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the results of changes while the {@link ChangeSender} holds its lock, and delivers them
 * after the lock is released.
 *
 * <p>The calling thread may belong to a Raft member, and must not run the application's code. So
 * that thread delivers only the results of event writes, which go to the journal's plug-in. All
 * other results can reach the application's callbacks, so they are passed to one callback thread,
 * which delivers them in order.
 */
final class EndedChanges {
  private final List<Runnable> direct = new ArrayList<>();
  private final List<Runnable> handedOver = new ArrayList<>();

  void add(PendingChange change, Runnable completion) {
    (change.isAppend ? direct : handedOver).add(completion);
  }

  void deliver(GroupLink link) {
    direct.forEach(Runnable::run);
    if (!handedOver.isEmpty()) {
      // Attach the action before completing the stage. A stage that is already complete would run
      // the action on this thread.
      CompletableFuture<List<Runnable>> ended = new CompletableFuture<>();
      var unused = link.handOver(ended).thenAccept(all -> all.forEach(Runnable::run));
      ended.complete(handedOver);
    }
  }
}
