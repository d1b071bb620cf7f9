package io.pekkoraft.product;

import io.pekkoraft.api.DurableState;
import org.jspecify.annotations.Nullable;

/** The ledger with its state in a database, which is on another disk than the data directory. */
final class StoredLedger extends Ledger implements DurableState {

  /** The database. */
  static final class Store {
    private State state = State.EMPTY;
    private byte @Nullable [] place;

    /** Left over from a group that was replaced: its member may refuse to run with it. */
    boolean isForeign;

    /** Has a state of this group, but its member may refuse it because the log begins later. */
    boolean mayBeTooOld;

    boolean mayBeRefused() {
      return isForeign || mayBeTooOld;
    }

    void markAccepted() {
      isForeign = false;
      mayBeTooOld = false;
    }
  }

  /** Above the size from which members keep their log for an absent one. */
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
