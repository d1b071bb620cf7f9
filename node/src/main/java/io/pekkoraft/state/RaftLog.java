package io.pekkoraft.state;

import io.pekkoraft.layout.SharedRun;
import io.pekkoraft.log.ChainHash;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * The part of the log that is retained in memory: the entries after {@link #base()}. It consists of
 * pages, so that entries can be added or dropped at its ends without copying. Old pages are packed
 * into a few arrays. The oldest entries may be {@linkplain LogEntry#unloaded unloaded}, which means
 * that their commands are only on disk.
 *
 * <p>The class is not thread-safe. Only {@link NodeState} changes it.
 */
@InternalApi
public final class RaftLog {
  /**
   * The number of recent pages that stay unpacked, because their entries are still being written
   * and applied.
   */
  private static final int LOOSE_PAGES = 8;

  /**
   * The pages, starting with the one that holds the first retained entry. Empty if no entry is
   * retained.
   */
  private final List<LogPage> pages = new ArrayList<>();

  private long lastIndex;
  private long retainedBytes;
  private long unloadedIndex;
  private long unloadedBytes;

  /** The retained {@code SKIP} entries. Usually there are none. */
  private final List<LogEntry> skips = new ArrayList<>();

  private LogPosition base = LogPosition.ZERO;
  private long baseHash = ChainHash.EMPTY;

  /** Returns the position just before the first retained entry. */
  public LogPosition base() {
    return base;
  }

  public long firstIndex() {
    return base.index() + 1;
  }

  public long lastIndex() {
    return lastIndex;
  }

  public LogPosition last() {
    return new LogPosition(termAt(lastIndex), lastIndex);
  }

  public long lastHash() {
    return hashAt(lastIndex);
  }

  /** Returns an estimate of the heap that the retained entries occupy. */
  public long retainedBytes() {
    return retainedBytes;
  }

  /**
   * Returns the index of the last entry whose command is unloaded, or the index of the base if no
   * retained entry is unloaded.
   */
  public long unloadedIndex() {
    return unloadedIndex;
  }

  /** Returns the size of the retained commands that are only on disk. */
  public long unloadedBytes() {
    return unloadedBytes;
  }

  /** Returns whether exactly this entry is retained or is the base. */
  public boolean holds(LogEntry entry) {
    return reaches(entry.index()) && hashAt(entry.index()) == entry.hash();
  }

  /** Returns the retained entries of the kind {@code SKIP}, in order. */
  public List<LogEntry> skips() {
    return skips;
  }

  /**
   * Returns whether the term at this index is known. That is the case for the base and for every
   * retained entry.
   */
  public boolean reaches(long index) {
    return index >= base.index() && index <= lastIndex();
  }

  /**
   * Returns the entry at this index, and unpacks it if necessary.
   *
   * @throws IndexOutOfBoundsException if the entry is not retained
   */
  public LogEntry entry(long index) {
    return page(index).entry(place(index));
  }

  /** Returns the heap that the entry at this index occupies. */
  public long heapBytes(long index) {
    return heapBytes(index - 1, index);
  }

  /**
   * Returns the heap usage of the entries after {@code after}, up to and including {@code through}.
   */
  public long heapBytes(long after, long through) {
    long unloaded = Math.max(0, Math.min(through, unloadedIndex) - after);
    long sum = unloaded * LogEntry.heapBytes(0);
    long index = after + unloaded + 1;
    while (index <= through) {
      int from = place(index);
      int to = (int) Math.min(LogPage.PLACES, from + through - index + 1);
      sum += page(index).heapBytes(from, to);
      index += to - from;
    }
    return sum;
  }

  /**
   * Returns the total payload size of the entries after {@code after}, up to and including {@code
   * through}.
   */
  public long payloadBytes(long after, long through) {
    long sum = 0;
    for (long index = after + 1; index <= through; index++) {
      sum += page(index).payloadBytes(place(index));
    }
    return sum;
  }

  /**
   * Returns the term of the entry at this index.
   *
   * @throws IndexOutOfBoundsException if {@link #reaches} is false for the index
   */
  public long termAt(long index) {
    return index == base.index() ? base.term() : page(index).term(place(index));
  }

  /**
   * Returns the chain hash of the entry at this index.
   *
   * @throws IndexOutOfBoundsException if {@link #reaches} is false for the index
   */
  public long hashAt(long index) {
    return index == base.index() ? baseHash : page(index).hash(place(index));
  }

  private LogPage page(long index) {
    if (index < firstIndex() || index > lastIndex) {
      throw new IndexOutOfBoundsException("no entry " + index + " in " + this);
    }
    return pages.get(pageNumber(index));
  }

  /** Pages begin at multiples of their size, whatever the first retained entry is. */
  private int pageNumber(long index) {
    return (int) (index / LogPage.PLACES - firstIndex() / LogPage.PLACES);
  }

  private static int place(long index) {
    return (int) (index % LogPage.PLACES);
  }

  /**
   * Returns the entries after {@code previousIndex}, up to the given limits.
   *
   * @param maxEntries the maximum number of entries
   * @param maxBytes the maximum total payload size. The first entry is included even if it is
   *     larger
   * @throws IndexOutOfBoundsException if {@link #reaches} is false for {@code previousIndex}
   */
  public EntrySlice slice(long previousIndex, int maxEntries, long maxBytes) {
    int count = (int) Math.min(maxEntries, lastIndex() - previousIndex);
    List<LogEntry> entries = new ArrayList<>(count);
    long bytes = 0;
    for (int i = 1; i <= count; i++) {
      LogEntry entry = entry(previousIndex + i);
      bytes += entry.payload().length;
      if (bytes > maxBytes && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    return new EntrySlice(
        new LogPosition(termAt(previousIndex), previousIndex),
        hashAt(previousIndex),
        new SharedRun(entries));
  }

  /**
   * Returns the largest index that is not above {@code index} and whose term is at most {@code
   * term}. The result is at least the index of the base.
   */
  public long lastIndexWithTermAtMost(long term, long index) {
    long at = Math.min(index, lastIndex());
    while (at > base.index() && termAt(at) > term) {
      at--;
    }
    return Math.max(at, base.index());
  }

  void append(List<LogEntry> entries) {
    long term = termAt(lastIndex());
    for (LogEntry entry : entries) {
      if (entry.index() != lastIndex() + 1 || entry.term() < term) {
        throw new IllegalArgumentException("entry " + entry + " does not follow " + this);
      }
      lastIndex++;
      if (pageNumber(lastIndex) == pages.size()) {
        pages.add(new LogPage());
        if (pages.size() > LOOSE_PAGES) {
          pages.get(pages.size() - 1 - LOOSE_PAGES).pack();
        }
      }
      pages.get(pages.size() - 1).put(place(lastIndex), entry);
      retainedBytes += LogEntry.heapBytes(entry.payloadBytes());
      if (entry.isUnloaded()) {
        unload(lastIndex, 0);
      }
      term = entry.term();
      if (entry.kind() == LogEntry.Kind.SKIP) {
        skips.add(entry);
      }
    }
  }

  /**
   * Unloads the oldest entries up to {@code through}, until the rest fit into {@code keptBytes}.
   */
  void unload(long through, long keptBytes) {
    while (unloadedIndex < through
        && retainedBytes - heapBytes(base.index(), unloadedIndex) > keptBytes) {
      LogPage page = page(++unloadedIndex);
      int bytes = page.payloadBytes(place(unloadedIndex));
      page.unload(place(unloadedIndex));
      retainedBytes -= bytes;
      unloadedBytes += bytes;
    }
  }

  void truncateFrom(long index) {
    if (index < firstIndex()) {
      throw new IllegalArgumentException("cannot truncate from " + index + ", before " + this);
    }
    if (index > lastIndex) {
      return;
    }
    retainedBytes -= heapBytes(index - 1, lastIndex);
    unloadedBytes -= payloadBytes(index - 1, unloadedIndex);
    lastIndex = index - 1;
    unloadedIndex = Math.min(unloadedIndex, lastIndex);
    int kept = pageNumber(index);
    if (index > firstIndex() && place(index) > 0) {
      pages.get(kept).truncate(place(index));
      kept++;
    }
    pages.subList(kept, pages.size()).clear();
    skips.removeIf(skip -> skip.index() >= index);
  }

  /**
   * Drops the entries up to {@code index}, which becomes the base. One call may drop a hundred
   * thousand entries, so the work per entry must be small.
   */
  void dropTo(long index) {
    if (index < firstIndex() || lastIndex < firstIndex()) {
      return;
    }
    long newBase = Math.min(index, lastIndex);
    retainedBytes -= heapBytes(base.index(), newBase);
    unloadedBytes -= payloadBytes(base.index(), Math.min(newBase, unloadedIndex));
    unloadedIndex = Math.max(unloadedIndex, newBase);
    LogPosition newPosition = new LogPosition(termAt(newBase), newBase);
    baseHash = hashAt(newBase);
    pages.subList(0, newBase == lastIndex ? pages.size() : pageNumber(newBase + 1)).clear();
    base = newPosition;
    if (!pages.isEmpty()) {
      pages.get(0).drop(place(firstIndex()));
    }
    skips.removeIf(skip -> skip.index() <= newBase);
  }

  /** Empties the log, which then continues after {@code position}. */
  void restartAt(LogPosition position, long hash) {
    pages.clear();
    lastIndex = position.index();
    retainedBytes = 0;
    unloadedIndex = lastIndex;
    unloadedBytes = 0;
    skips.clear();
    base = position;
    baseHash = hash;
  }

  @Override
  public String toString() {
    return "log(" + base + ", " + last() + "]";
  }
}
