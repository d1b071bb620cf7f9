package io.pekkoraft.persistence.wal.index;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The location of every live (not deleted) event, and the total size of the live events in each
 * segment. The writer updates the index while replays read it, so all methods are synchronized and
 * do no I/O.
 */
public final class WalIndex {
  private final Map<String, EventLocations> ids = new HashMap<>();
  private final TreeMap<Long, Usage> segments = new TreeMap<>();

  /**
   * The persistence ids that may have lost events through damage. The empty string stands for all
   * ids that this index does not know.
   */
  private final Set<String> lost = new TreeSet<>();

  private final EventLocations.Released release = this::release;

  /** Caches the last lookup, because consecutive lookups are usually for the same segment. */
  private @Nullable Usage recent;

  /** The live data and the active readers of a segment. */
  private static final class Usage {
    private final long segment;
    private long liveBytes;
    private int liveEvents;
    private int readers;
    private boolean dropped;

    Usage(long segment) {
      this.segment = segment;
    }
  }

  public synchronized void addSegment(long segment) {
    Usage unused = usage(segment);
  }

  public synchronized List<Long> liveSegments() {
    List<Long> live = new ArrayList<>();
    segments.forEach((segment, usage) -> {
      if (!usage.dropped) {
        live.add(segment);
      }
    });
    return live;
  }

  public synchronized long highest(String persistenceId) {
    EventLocations events = ids.get(persistenceId);
    return events == null ? 0 : events.highest();
  }

  public synchronized long deletedTo(String persistenceId) {
    EventLocations events = ids.get(persistenceId);
    return events == null ? 0 : events.deletedTo();
  }

  public synchronized void raiseHighest(String persistenceId, long sequenceNr) {
    events(persistenceId).raiseHighest(sequenceNr);
  }

  /** Adds a durable event, or updates its location if the event is already indexed. */
  public synchronized void put(
      String persistenceId, long sequenceNr, long segment, int offset, int length) {
    events(persistenceId).put(sequenceNr, segment, offset, length, release);
    Usage usage = usage(segment);
    usage.liveBytes += length;
    usage.liveEvents++;
  }

  /**
   * Changes an event's location to that of its durable copy, unless the event was deleted or moved
   * in the meantime.
   */
  public synchronized void move(LiveEvent event, long segment, int offset) {
    if (isLive(event)) {
      RecordLocation old = event.location();
      put(event.persistenceId(), old.sequenceNr(), segment, offset, old.length());
    }
  }

  public synchronized void deleteTo(String persistenceId, long sequenceNr) {
    events(persistenceId).deleteTo(sequenceNr, release);
  }

  /** Notes that events of an id may be lost. */
  public synchronized void lose(String persistenceId) {
    lost.add(persistenceId);
  }

  /**
   * Clears the set of ids that may have lost events. Call this before reading a segment's first
   * batch, because that batch holds the complete, current set.
   */
  public synchronized void forgetLost() {
    lost.clear();
  }

  /**
   * Records that an id was never used. It then stays writable even if damage has made the log treat
   * all unknown ids as lost.
   */
  public synchronized void neverUsed(String persistenceId) {
    lost.remove(persistenceId);
    if (!persistenceId.isEmpty()) {
      raiseHighest(persistenceId, 0);
    }
  }

  /** Returns whether events of the id may be lost. */
  public synchronized boolean isLost(String persistenceId) {
    return !lost.isEmpty()
        && (lost.contains(persistenceId) || (lost.contains("") && !ids.containsKey(persistenceId)));
  }

  /** Returns the sorted ids that may have lost events. */
  public synchronized Set<String> lost() {
    return new TreeSet<>(lost);
  }

  /** Visits each id with its event locations. */
  public synchronized void forEachEvent(BiConsumer<String, EventLocations> visitor) {
    ids.forEach(visitor);
  }

  private void release(long segment, int length) {
    Usage usage = usage(segment);
    usage.liveBytes -= length;
    usage.liveEvents--;
  }

  private EventLocations events(String persistenceId) {
    return ids.computeIfAbsent(persistenceId, id -> new EventLocations());
  }

  private Usage usage(long segment) {
    Usage usage = recent;
    if (usage == null || usage.segment != segment) {
      usage = segments.computeIfAbsent(segment, Usage::new);
      recent = usage;
    }
    return usage;
  }

  /** Visits each id with its highest sequence number and its highest deleted one. */
  public synchronized void forEachId(CatalogueVisitor visitor) {
    ids.forEach((id, events) -> visitor.visit(id, events.highest(), events.deletedTo()));
  }

  /** Receives the sequence numbers of one id. */
  public interface CatalogueVisitor {
    void visit(String persistenceId, long highest, long deletedTo);
  }

  /**
   * Finds up to {@code limit} events of an id and keeps their segments from being deleted until the
   * returned list is passed to {@link #unpin}.
   */
  public synchronized List<RecordLocation> pin(
      String persistenceId, long from, long to, int limit) {
    EventLocations events = ids.get(persistenceId);
    if (events == null) {
      return List.of();
    }
    List<RecordLocation> found = new ArrayList<>();
    for (int i = events.indexOf(from); i < events.size() && found.size() < limit; i++) {
      RecordLocation location = events.at(i);
      if (location.sequenceNr() > to) {
        break;
      }
      usage(location.segment()).readers++;
      found.add(location);
    }
    return found;
  }

  /**
   * Releases the segments that {@link #pin} has protected. Returns those whose files can now be
   * deleted, because they were passed to {@link #drop} and have no readers left.
   */
  public synchronized List<Long> unpin(List<RecordLocation> pinned) {
    List<Long> unread = new ArrayList<>();
    for (RecordLocation location : pinned) {
      Usage usage = usage(location.segment());
      usage.readers--;
      if (usage.readers == 0 && usage.dropped) {
        remove(location.segment());
        unread.add(location.segment());
      }
    }
    return unread;
  }

  /** Returns the oldest segment before {@code current} that has no live events, or null. */
  public synchronized @Nullable Long deadSegment(long current) {
    for (Map.Entry<Long, Usage> entry : segments.headMap(current).entrySet()) {
      if (entry.getValue().liveEvents == 0 && !entry.getValue().dropped) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** Takes a segment out of the log. Returns whether its file can be deleted at once. */
  public synchronized boolean drop(long segment) {
    Usage usage = usage(segment);
    usage.dropped = true;
    if (usage.readers > 0) {
      return false;
    }
    remove(segment);
    return true;
  }

  private void remove(long segment) {
    segments.remove(segment);
    recent = null;
  }

  /**
   * Returns the oldest non-empty segment before {@code current} that has at most {@code liveBytes}
   * live bytes, or null.
   */
  public synchronized @Nullable Long sparseSegment(long current, long liveBytes) {
    for (Map.Entry<Long, Usage> entry : segments.headMap(current).entrySet()) {
      Usage usage = entry.getValue();
      if (!usage.dropped && usage.liveEvents > 0 && usage.liveBytes <= liveBytes) {
        return entry.getKey();
      }
    }
    return null;
  }

  /** Returns the live events of a segment that is about to be copied. */
  public synchronized List<LiveEvent> liveEvents(long segment) {
    List<LiveEvent> live = new ArrayList<>();
    ids.forEach((id, events) -> {
      for (int i = 0; i < events.size(); i++) {
        RecordLocation location = events.at(i);
        if (location.segment() == segment) {
          live.add(new LiveEvent(id, location));
        }
      }
    });
    return live;
  }

  /** Returns whether the event is still at this location, neither deleted nor moved. */
  public synchronized boolean isLive(LiveEvent event) {
    EventLocations events = ids.get(event.persistenceId());
    if (events == null) {
      return false;
    }
    int i = events.indexOf(event.location().sequenceNr());
    return i < events.size() && events.at(i).equals(event.location());
  }

  /** An event's id and location. */
  public record LiveEvent(String persistenceId, RecordLocation location) {}

  /** Returns the number of live events in a segment. */
  public synchronized int liveCount(long segment) {
    Usage usage = segments.get(segment);
    return usage == null ? 0 : usage.liveEvents;
  }
}
