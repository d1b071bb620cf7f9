package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongBiFunction;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map that can take a point-in-time view of itself in constant time, for use in {@link
 * StateMachine#capture}. While a view is open, the first change of each key saves the previous
 * value for that view.
 *
 * <pre>{@code
 * public CapturedState capture() {
 *   CapturableMap.View<String, Long> view = balances.capture();
 *   return new CapturedState() {
 *     public void writeTo(OutputStream out) throws IOException {
 *       DataOutputStream data = new DataOutputStream(out);
 *       data.writeInt(view.size());
 *       for (Map.Entry<String, Long> entry : view) {
 *         data.writeUTF(entry.getKey());
 *         data.writeLong(entry.getValue());
 *       }
 *     }
 *
 *     public void close() {
 *       view.close();
 *     }
 *   };
 * }
 * }</pre>
 *
 * <p>Only one thread at a time may change the map, and any thread may read it. Do not modify a
 * value after you have put it into the map.
 */
@StableApi
public final class CapturableMap<K extends Comparable<K>, V> {
  private final ConcurrentNavigableMap<K, V> present = new ConcurrentSkipListMap<>();
  private volatile View<K, V>[] open = none();
  private volatile int size;
  private final ToLongBiFunction<K, V> weigher;
  private final AtomicLong weight = new AtomicLong();

  public CapturableMap() {
    this((key, value) -> 0);
  }

  /** Creates a map that tracks the total weight of its entries, as computed by {@code weigher}. */
  @InternalApi
  public CapturableMap(ToLongBiFunction<K, V> weigher) {
    this.weigher = weigher;
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // safe, because the array is empty
  private static <K extends Comparable<K>, V> View<K, V>[] none() {
    return new View[0];
  }

  public @Nullable V get(K key) {
    return present.get(key);
  }

  /**
   * Sets the value of a key.
   *
   * @return the previous value, or null if there was none
   */
  public @Nullable V put(K key, V value) {
    saveOldValue(open, key);
    V before = present.put(key, value);
    weight.addAndGet(weigh(key, value) - weigh(key, before));
    if (before == null) {
      setSize(size + 1);
    }
    return before;
  }

  /**
   * Removes a key.
   *
   * @return the previous value, or null if there was none
   */
  public @Nullable V remove(K key) {
    saveOldValue(open, key);
    V before = present.remove(key);
    if (before != null) {
      setSize(size - 1);
      weight.addAndGet(-weigh(key, before));
    }
    return before;
  }

  private void setSize(int now) {
    size = now;
  }

  /** Saves the key's value in the open views. This must happen before the change is visible. */
  private void saveOldValue(View<K, V>[] views, K key) {
    for (View<K, V> view : views) {
      V value = present.get(key);
      if (view.before.putIfAbsent(key, Optional.ofNullable(value)) == null) {
        view.keptWeight.addAndGet(weigh(key, value));
      }
    }
  }

  private long weigh(K key, @Nullable V value) {
    return value == null ? 0 : weigher.applyAsLong(key, value);
  }

  /** The weight of the present entries. */
  @InternalApi
  public long weight() {
    return weight.get();
  }

  /** The weight of the replaced and removed entries that open views still hold. */
  @InternalApi
  public long keptWeight() {
    long kept = 0;
    for (View<K, V> view : open) {
      kept += view.keptWeight.get();
    }
    return kept;
  }

  public int size() {
    return size;
  }

  /** Returns a read-only, live view of the map, which shows changes as they happen. */
  public NavigableMap<K, V> asMap() {
    return Collections.unmodifiableNavigableMap(present);
  }

  /**
   * Returns a view of the map as it is now. Close the view when you no longer need it: until then
   * it keeps the old values in memory.
   */
  public View<K, V> capture() {
    View<K, V> view = new View<>(this);
    synchronized (this) {
      View<K, V>[] more = Arrays.copyOf(open, open.length + 1);
      more[open.length] = view;
      open = more;
    }
    return view;
  }

  private synchronized void close(View<K, V> view) {
    open = Arrays.stream(open).filter(other -> other != view).toList().toArray(none());
  }

  /**
   * The entries of the map at the time of the capture, in key order. Any thread may read a view,
   * but only one thread at a time.
   */
  public static final class View<K extends Comparable<K>, V>
      implements Iterable<Map.Entry<K, V>>, AutoCloseable {
    private final CapturableMap<K, V> map;
    private final int size;
    private final AtomicLong keptWeight = new AtomicLong();

    /**
     * The captured value of each key that has changed since the capture, or empty if the key was
     * absent.
     */
    private final ConcurrentNavigableMap<K, Optional<V>> before = new ConcurrentSkipListMap<>();

    private View(CapturableMap<K, V> map) {
      this.map = map;
      this.size = map.size;
    }

    public int size() {
      return size;
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
      return new Entries<>(map.present, before);
    }

    @Override
    public void close() {
      map.close(this);
    }
  }

  /** Iterates over the live map, and substitutes the captured value for each changed key. */
  private static final class Entries<K extends Comparable<K>, V>
      implements Iterator<Map.Entry<K, V>> {
    private final Iterator<Map.Entry<K, V>> present;
    private final ConcurrentNavigableMap<K, Optional<V>> before;
    private Map.@Nullable Entry<K, V> unseen;

    /** The last key that has been processed. */
    private @Nullable K last;

    private Map.@Nullable Entry<K, V> next;

    Entries(ConcurrentNavigableMap<K, V> present, ConcurrentNavigableMap<K, Optional<V>> before) {
      this.present = present.entrySet().iterator();
      this.before = before;
    }

    @Override
    public boolean hasNext() {
      while (next == null) {
        if (unseen == null && present.hasNext()) {
          unseen = present.next();
        }
        // If the iterator of the live map has seen a key's change or removal, this fence makes the
        // key's saved value visible too.
        VarHandle.acquireFence();
        Map.Entry<K, Optional<V>> changed =
            last == null ? before.firstEntry() : before.higherEntry(last);
        Map.Entry<K, V> unchanged = unseen;
        if (changed == null && unchanged == null) {
          return false;
        }
        if (changed != null
            && (unchanged == null || changed.getKey().compareTo(unchanged.getKey()) <= 0)) {
          last = changed.getKey();
          next = changed.getValue().map(value -> Map.entry(changed.getKey(), value)).orElse(null);
          if (unchanged != null && unchanged.getKey().compareTo(changed.getKey()) == 0) {
            unseen = null;
          }
        } else if (unchanged != null) {
          last = unchanged.getKey();
          next = unchanged;
          unseen = null;
        }
      }
      return true;
    }

    @Override
    public Map.Entry<K, V> next() {
      Map.Entry<K, V> found = hasNext() ? next : null;
      if (found == null) {
        throw new NoSuchElementException();
      }
      next = null;
      return found;
    }
  }
}
