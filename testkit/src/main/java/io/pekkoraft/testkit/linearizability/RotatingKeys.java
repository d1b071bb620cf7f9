package io.pekkoraft.testkit.linearizability;

import io.pekkoraft.annotation.StableApi;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the keys for a workload so that its history stays cheap to check. Only a few keys are in
 * use at a time. A key is replaced with a fresh one after a number of operations, or when too many
 * of its operations are pending or have an unknown outcome. In the worst case, each pending or
 * unknown operation doubles the work of the checker. The class is thread-safe.
 */
@StableApi
public final class RotatingKeys {
  private final String prefix;
  private final int maxOperations;
  private final int maxOpen;
  private final List<Use> present = new ArrayList<>();
  private final Map<String, Use> byKey = new HashMap<>();
  private long made;

  private static final class Use {
    private final String key;
    private int operations;
    private int open;

    private Use(String key) {
      this.key = key;
    }
  }

  /**
   * Creates the first keys.
   *
   * @param prefix the prefix of all keys
   * @param atOnce the number of keys that are in use at a time
   * @param maxOperations the number of operations after which a key is replaced
   * @param maxOpen the number of pending or unknown operations at which a key is replaced
   */
  public RotatingKeys(String prefix, int atOnce, int maxOperations, int maxOpen) {
    this.prefix = prefix;
    this.maxOperations = maxOperations;
    this.maxOpen = maxOpen;
    for (int i = 0; i < atOnce; i++) {
      present.add(fresh());
    }
  }

  private Use fresh() {
    Use use = new Use(prefix + made++);
    byKey.put(use.key, use);
    return use;
  }

  /**
   * Returns the key for one operation, which counts as pending until {@link #ended} is called.
   *
   * @param random a non-negative number. It is taken modulo the number of keys in use, and selects
   *     one of them
   */
  public synchronized String take(int random) {
    int slot = random % present.size();
    Use use = present.get(slot);
    if (use.operations >= maxOperations || use.open >= maxOpen) {
      byKey.remove(use.key);
      use = fresh();
      present.set(slot, use);
    }
    use.operations++;
    use.open++;
    return use.key;
  }

  /**
   * Reports that an operation on this key has ended with a known outcome. Do not call this method
   * if the outcome is unknown.
   */
  public synchronized void ended(String key) {
    Use use = byKey.get(key);
    if (use != null) {
      use.open--;
    }
  }

  /** Returns the keys from which {@link #take} chooses at present. */
  public synchronized List<String> present() {
    return present.stream().map(use -> use.key).toList();
  }

  /** Returns the number of keys that were created so far. */
  public synchronized long made() {
    return made;
  }
}
