package io.pekkoraft.journal.plugin;

import java.util.LinkedHashMap;
import java.util.Map;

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

  /** The value tells whether a change has been refused because of the deletion. */
  private final Map<Deletion, Boolean> deletions = new LinkedHashMap<>();

  synchronized void add(String id, long revision) {
    deletions.putIfAbsent(new Deletion(id, revision), false);
    if (deletions.size() > MOST) {
      deletions.remove(deletions.keySet().iterator().next());
    }
  }

  /** Returns whether a change with this revision has to be refused, and remembers the refusal. */
  synchronized boolean refuses(String id, long revision) {
    return deletions.replace(new Deletion(id, revision - 1), true) != null;
  }

  /** Returns whether a change with this revision has been refused. */
  synchronized boolean hasRefused(String id, long revision) {
    return deletions.getOrDefault(new Deletion(id, revision - 1), false);
  }

  synchronized void remove(String id, long revision) {
    deletions.remove(new Deletion(id, revision));
  }
}
