package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.store.OrderedStore;

/**
 * Keeps a late copy of an {@code Open} from taking an id back from the entity's successor.
 *
 * <p>An {@link EntityHead} knows the request count only of its present owner. So when a process
 * loses an id, this table keeps that count, and no {@code Open} of the process up to it takes any
 * id again. That covers every {@code Open} that was applied before, with one number for each
 * process instead of one for each of its ids.
 *
 * <p>The rule can also refuse the first copy of an {@code Open}, if a later request of its process
 * has overtaken it. Its sender still waits for the result, and sends it again with a new count.
 * Nobody waits for the result of a late copy.
 */
final class FormerOwners {
  private final OrderedStore store;

  FormerOwners(OrderedStore store) {
    this.store = store;
  }

  boolean mayBeLateCopy(long bootId, long count) {
    return count <= lostAt(bootId);
  }

  /** Records the head's owner, which is about to lose the id. */
  void add(EntityHead head) {
    if (head.owner != 0 && head.ownerCount > lostAt(head.owner)) {
      byte[] value = new FieldOutput(Long.BYTES).putLong(head.ownerCount).toBytes();
      store.put(StoreKeys.formerOwner(head.owner), value);
    }
  }

  /** Returns the highest request count in a head that the process has lost, or 0. */
  private long lostAt(long bootId) {
    byte[] stored = store.get(StoreKeys.formerOwner(bootId));
    return stored == null ? 0 : new FieldInput(stored).getLong();
  }
}
