package io.pekkoraft.machine;

import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.util.Objects;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a verdict that a state machine's own store commits with the disputed result. Such a
 * store can outlive the data directory, and a new member that goes on with it must stay out too.
 *
 * <p>The member says which verdict is in force, and {@link OwnStore} says which one it has
 * committed. Thread-safe.
 */
@InternalApi
public final class VerdictInStore {
  private @Nullable StoredVerdict inForce;
  private @Nullable StoredVerdict committed;

  /** Sets the verdict on the present state. Null means that there is none. */
  public synchronized void setInForce(@Nullable StoredVerdict verdict) {
    inForce = verdict;
  }

  /** Returns the verdict in the store's last commit, or null if it has none. */
  public synchronized @Nullable StoredVerdict committed() {
    return committed;
  }

  synchronized void setCommitted(@Nullable StoredVerdict verdict) {
    committed = verdict;
  }

  /** Keeps the verdict of a store that has just been opened, until the member has learned of it. */
  synchronized void opened() {
    if (inForce == null) {
      inForce = committed;
    }
  }

  /** Returns the verdict for a commit at this index. An earlier state is not disputed. */
  synchronized @Nullable StoredVerdict at(long index) {
    return inForce != null && inForce.index() <= index ? inForce : null;
  }

  /** Returns whether the store, whose last commit is at this index, has to commit again. */
  public synchronized boolean isOutdated(long storedIndex) {
    return !Objects.equals(committed, at(storedIndex));
  }
}
