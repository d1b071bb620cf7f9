package io.pekkoraft.journal.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the results of changes under the sender's lock, and delivers them after its release.
 *
 * <p>The calling thread may be a member's. It delivers only the results of writes of events, which
 * go to the journal's plug-in. All other results can reach callbacks of the application, so one
 * thread for callbacks delivers them, in order.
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
      // The action is attached first, because a complete stage would run it on this thread.
      CompletableFuture<List<Runnable>> ended = new CompletableFuture<>();
      var unused = link.handOver(ended).thenAccept(all -> all.forEach(Runnable::run));
      ended.complete(handedOver);
    }
  }
}
