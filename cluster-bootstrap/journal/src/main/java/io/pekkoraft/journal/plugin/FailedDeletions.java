package io.pekkoraft.journal.plugin;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The deletions of durable states that have failed on this node. Thread-safe.
 *
 * <p>A {@code DurableStateBehavior} assumes that its deletion at revision n has succeeded, and
 * writes revision n + 1 next. If another instance of the entity has stored revision n instead, the
 * write of n + 1 would overwrite that instance's state. Pekko does not say which instance is
 * writing, so after a failed deletion at revision n, this node refuses revision n + 1 from every
 * instance of that entity.
 */
final class FailedDeletions {
  /** The maximum number of remembered deletions. The oldest are forgotten first. */
  private static final int MAX_DELETIONS = 10_000;

  private record Deletion(String id, long revision) {}

  private final Set<Deletion> deletions = new LinkedHashSet<>();

  synchronized void add(String id, long revision) {
    deletions.add(new Deletion(id, revision));
    if (deletions.size() > MAX_DELETIONS) {
      deletions.remove(deletions.iterator().next());
    }
  }

  /** Returns whether a change with this revision has to be refused. */
  synchronized boolean refuses(String id, long revision) {
    return deletions.contains(new Deletion(id, revision - 1));
  }

  /**
   * Returns whether an entity that recovers at the revision {@code stored} would have its first or
   * second write refused.
   */
  synchronized boolean obstructs(String id, long stored) {
    return refuses(id, stored + 1) || refuses(id, stored + 2);
  }

  synchronized void remove(String id, long revision) {
    deletions.remove(new Deletion(id, revision));
  }
}
