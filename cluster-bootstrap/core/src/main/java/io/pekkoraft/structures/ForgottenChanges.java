package io.pekkoraft.structures;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Records, for each map, the revision up to which its changes have been dropped from the history. A
 * watch ends when changes that it needs were dropped. All maps share one history, so without this
 * record a burst of writes to one map would end the watches of all others.
 *
 * <p>Only queries use this record, and snapshots do not contain it. A member that has restored a
 * snapshot therefore assumes that the dropped changes affected every map.
 */
final class ForgottenChanges {
  static final int MOST_MAPS = 10_000;

  /** The revision of each map's last dropped change, oldest revision first. */
  private final Map<String, Long> byMap = new LinkedHashMap<>();

  /**
   * A map that is missing from {@link #byMap} is assumed to have lost its changes up to this
   * revision.
   */
  private long ofOtherMaps;

  /** Records that changes of any map may have been dropped up to this revision. */
  void allUpTo(long revision) {
    byMap.clear();
    ofOtherMaps = revision;
  }

  /** Records that a change was dropped. Must be called in the order of revisions. */
  void dropped(String key, long revision) {
    String map = mapOf(key);
    byMap.remove(map);
    byMap.put(map, revision);
    if (byMap.size() > MOST_MAPS) {
      Iterator<Long> oldest = byMap.values().iterator();
      ofOtherMaps = oldest.next();
      oldest.remove();
    }
  }

  /**
   * Returns whether the history is complete after the given revision, for keys with this prefix.
   */
  boolean isNoneAfter(String prefix, long revision) {
    String map = mapOf(prefix);
    return !map.isEmpty() && revision >= byMap.getOrDefault(map, ofOtherMaps);
  }

  /**
   * Returns the start of the key up to and including the first slash, which names the key's map.
   * Returns an empty string if there is no slash.
   */
  private static String mapOf(String key) {
    return key.substring(0, key.indexOf('/') + 1);
  }
}
