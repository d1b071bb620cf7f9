package io.pekkoraft.layout;

import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;

/**
 * A small lock-free object pool. It uses no thread-locals, so it also suits short-lived and virtual
 * threads.
 */
public final class SlotPool<T> {
  private final AtomicReferenceArray<T> slots;
  private final Supplier<T> factory;

  /**
   * @param slots the maximum number of pooled objects
   * @param factory creates an object when the pool is empty
   */
  public SlotPool(int slots, Supplier<T> factory) {
    this.slots = new AtomicReferenceArray<>(slots);
    this.factory = factory;
  }

  /** Returns a pooled or new object for the caller's exclusive use. */
  public T take() {
    for (int i = 0; i < slots.length(); i++) {
      if (slots.getPlain(i) != null) {
        T item = slots.getAndSet(i, null);
        if (item != null) {
          return item;
        }
      }
    }
    return factory.get();
  }

  /** Puts an object back into the pool, or drops it if the pool is full. */
  public void give(T item) {
    for (int i = 0; i < slots.length(); i++) {
      if (slots.getPlain(i) == null && slots.compareAndSet(i, null, item)) {
        return;
      }
    }
  }
}
