package io.pekkoraft.message;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.pekko.annotation.InternalApi;

/** Bounds what is remembered about the senders of messages. */
@InternalApi
public final class LeastRecentlyUsed {
  private LeastRecentlyUsed() {}

  /** A map that forgets the entry that was used longest ago. Not thread-safe. */
  public static <K, V> Map<K, V> map(int capacity) {
    return new LinkedHashMap<>(16, 0.75f, true) {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > capacity;
      }
    };
  }
}
