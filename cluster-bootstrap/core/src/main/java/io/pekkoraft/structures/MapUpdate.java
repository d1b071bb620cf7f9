package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * One element of {@link RaftMap#watch(String)}: a page of the entries, or the next changes. A
 * consumer that {@linkplain #applyTo applies} each update in turn has a copy of the watched keys.
 * An update never splits the changes of an atomic step.
 */
@StableApi
@DoNotInherit
public final class MapUpdate<V> {
  private final List<RaftEntry<V>> entries;
  private final boolean isFirst;
  private final boolean isComplete;
  private final long epoch;
  private final long revision;

  MapUpdate(
      List<RaftEntry<V>> entries, boolean isFirst, boolean isComplete, long epoch, long revision) {
    this.entries = List.copyOf(entries);
    this.isFirst = isFirst;
    this.isComplete = isComplete;
    this.epoch = epoch;
    this.revision = revision;
  }

  /**
   * The entries to apply, in order. A null value means that the key was removed. The list may be
   * empty, and may name a key more than once.
   */
  public List<RaftEntry<V>> entries() {
    return entries;
  }

  /**
   * Whether this update is the first page of the existing entries. If so, discard any copy that was
   * built before the stream restarted, because it may contain keys that have been removed since.
   */
  public boolean isFirst() {
    return isFirst;
  }

  /**
   * Whether the copy is complete once this update is applied: it then equals the watched keys as
   * they were at {@link #revision}. This is false only while the entries are being listed.
   */
  public boolean isComplete() {
    return isComplete;
  }

  /** The {@linkplain io.pekkoraft.api.RaftClient#epoch epoch} that the revision belongs to. */
  public long epoch() {
    return epoch;
  }

  /**
   * The revision up to which all changes have been delivered, from which {@link RaftMap#changes}
   * can continue. It is 0 until the copy {@linkplain #isComplete is complete}.
   */
  public long revision() {
    return revision;
  }

  /**
   * Brings a copy up to date by putting and removing keys. The {@linkplain #isFirst first} update
   * does not clear the copy, but removes only the keys that are missing from its entries. So if all
   * entries fit into that update, concurrent readers of the copy keep seeing the existing keys when
   * the stream restarts.
   */
  public void applyTo(Map<String, ? super V> copy) {
    if (isFirst) {
      copy.keySet().retainAll(entries.stream().map(RaftEntry::key).collect(Collectors.toSet()));
    }
    for (RaftEntry<V> entry : entries) {
      V value = entry.value();
      if (value == null) {
        copy.remove(entry.key());
      } else {
        copy.put(entry.key(), value);
      }
    }
  }

  @Override
  public String toString() {
    return "MapUpdate[%d entries%s, %s]"
        .formatted(
            entries.size(),
            isFirst ? ", first" : "",
            isComplete ? "complete at revision " + revision : "incomplete");
  }
}
