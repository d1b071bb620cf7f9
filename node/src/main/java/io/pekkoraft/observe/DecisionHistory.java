package io.pekkoraft.observe;

import io.pekkoraft.api.Explanation.Change;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Descriptions of a member's recent decisions, used to explain its state. A repeated decision is
 * stored once with a count, so that it does not evict all other decisions. Thread-safe.
 */
public final class DecisionHistory {
  private static final int MAX_ENTRIES = 100;

  private record Seen(long atNanos, int times) {}

  private final LongSupplier monotonicNanos;
  private final Map<String, Seen> changes = new LinkedHashMap<>();
  private final Map<String, Seen> votes = new LinkedHashMap<>();

  public DecisionHistory(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  synchronized void changed(String what) {
    add(changes, what);
  }

  synchronized void refused(String vote) {
    add(votes, vote);
  }

  /** Adds an entry at the end, or moves it there if it is a repetition. */
  private void add(Map<String, Seen> all, String what) {
    Seen before = all.remove(what);
    all.put(what, new Seen(monotonicNanos.getAsLong(), before == null ? 1 : before.times() + 1));
    if (all.size() > MAX_ENTRIES) {
      all.remove(all.keySet().iterator().next());
    }
  }

  public synchronized List<Change> changes() {
    return list(changes);
  }

  public synchronized List<Change> votes() {
    return list(votes);
  }

  private List<Change> list(Map<String, Seen> all) {
    long now = monotonicNanos.getAsLong();
    return all.entrySet().stream()
        .map(entry -> {
          Seen seen = entry.getValue();
          return new Change(Duration.ofNanos(now - seen.atNanos()), seen.times(), entry.getKey());
        })
        .toList();
  }
}
