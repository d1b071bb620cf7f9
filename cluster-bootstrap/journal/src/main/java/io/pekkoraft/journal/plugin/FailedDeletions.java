package io.pekkoraft.journal.plugin;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The deletions of durable states that have failed on this node. Thread-safe.
 *
 * <p>A {@code DurableStateBehavior} goes on as if its deletion had succeeded, so its next change
 * has the revision after that of the deletion. That change must not overwrite what another instance
 * has stored in place of the tombstone. Pekko does not say which instance makes a change, so this
 * node refuses that revision to all of them.
 */
final class FailedDeletions {
  /** The oldest deletions beyond this number are forgotten. */
  private static final int MOST = 10_000;

  private record Deletion(String id, long revision) {}

  private final Set<Deletion> deletions = new LinkedHashSet<>();

  synchronized void add(String id, long revision) {
    deletions.add(new Deletion(id, revision));
    if (deletions.size() > MOST) {
      deletions.remove(deletions.iterator().next());
    }
  }

  /** Returns whether a change with this revision has to be refused. */
  synchronized boolean refuses(String id, long revision) {
    return deletions.contains(new Deletion(id, revision - 1));
  }

  /**
   * Returns whether an instance that recovers this revision would run into a refusal. That is its
   * first change if another writer came before the deletion, and its second if nobody did.
   */
  synchronized boolean obstructs(String id, long stored) {
    return refuses(id, stored + 1) || refuses(id, stored + 2);
  }

  synchronized void remove(String id, long revision) {
    deletions.remove(new Deletion(id, revision));
  }
}
