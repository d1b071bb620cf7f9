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
  }

  private final Store store;

  StoredLedger(Run run, Node node) {
    super(run, node);
    this.store = node.store;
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
