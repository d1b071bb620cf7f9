package io.pekkoraft.message;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.annotation.InternalApi;

/** Creates bounded maps for the state that is kept about each sender of messages. */
@InternalApi
public final class LeastRecentlyUsed {
  private LeastRecentlyUsed() {}

  /** Returns a map that evicts the least recently used entry. The map is not thread-safe. */
  public static <K, V> Map<K, V> map(int capacity) {
    return new LinkedHashMap<>(16, 0.75f, true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
      }
    };
  }
}
