package io.pekkoraft.product;

import io.pekkoraft.api.DurableState;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Ledger} that keeps its state in a database. The database is not on the same disk as the
 * data directory.
 */
final class StoredLedger extends Ledger implements DurableState {

  /** The database. */
  static final class Store {
    private State state = State.EMPTY;
    private byte @Nullable [] place;

    /** Whether the store belongs to a replaced group, in which case the member may reject it. */
    boolean isForeign;

    /**
     * Whether the log may begin after the store's last entry, in which case the member rejects the
     * store.
     */
    boolean mayBeTooOld;

    boolean mayBeRefused() {
      return isForeign || mayBeTooOld;
    }

    void markAccepted() {
      isForeign = false;
      mayBeTooOld = false;
    }
  }

  /** A state size large enough for members to retain their log for an absent member. */
  private static final long LARGE_BYTES = 33 << 20;

  private final Store store;
  private final boolean isLarge;

  StoredLedger(Run run, Node node) {
    super(run, node);
    this.store = node.store;
    this.isLarge = run.mix.has(Mix.Feature.LARGE_LEDGER);
  }

  @Override
  public long sizeBytes() {
    return isLarge ? LARGE_BYTES : 0;
  }

  @Override
  public void commit(byte[] place) {
    store.state = state;
    store.place = place;
  }

  @Override
  public byte @Nullable [] rollback() {
    state = store.state;
    if (!store.isForeign) {
      reportState("its store");
    }
    return store.place;
  }
}
