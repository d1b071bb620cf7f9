package io.pekkoraft.coordination;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * An immutable copy of the {@link CoordinationTable}, which has an entry for the name of each
 * singleton or lease that is held.
 */
@InternalApi
public final class TableView {
  private final NavigableMap<String, TableEntry> entries;
  private final Map<SessionId, List<TableEntry>> byHolder = new HashMap<>();
  private final long appliedIndex;
  private final long lastToken;

  TableView(NavigableMap<String, TableEntry> present, long appliedIndex, long lastToken) {
    this.entries = new TreeMap<>(present);
    this.appliedIndex = appliedIndex;
    this.lastToken = lastToken;
    for (TableEntry entry : entries.values()) {
      byHolder.computeIfAbsent(entry.holder(), holder -> new ArrayList<>()).add(entry);
    }
  }

  /**
   * Returns the log index of the last applied command, whatever its result, or 0 if there is none.
   */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns an upper bound on all fencing tokens issued so far. */
  long lastToken() {
    return lastToken;
  }

  /** Returns the name's entry, or null if the name is free. */
  public @Nullable TableEntry entry(String name) {
    return entries.get(name);
  }

  /** Sorted by name. */
  public Collection<TableEntry> entries() {
    return Collections.unmodifiableCollection(entries.values());
  }

  /** Sorted by name. */
  public List<TableEntry> heldBy(SessionId holder) {
    return Collections.unmodifiableList(byHolder.getOrDefault(holder, List.of()));
  }
}
