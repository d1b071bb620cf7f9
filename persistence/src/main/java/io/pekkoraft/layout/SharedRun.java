package io.pekkoraft.layout;

import io.pekkoraft.log.LogEntry;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries that are sent to several receivers. The list caches its encoding, so the
 * entries are encoded only once. Thread-safe.
 */
public final class SharedRun extends AbstractList<LogEntry> implements RandomAccess {
  private final List<LogEntry> entries;

  /** Not synchronized: racing threads compute the same value. */
  private @Nullable Encoded encoded;

  private record Encoded(long previousTerm, Pieces bytes) {}

  /**
   * @param entries must not change any more
   */
  public SharedRun(List<LogEntry> entries) {
    this.entries = entries;
  }

  @Override
  public LogEntry get(int place) {
    return entries.get(place);
  }

  @Override
  public int size() {
    return entries.size();
  }

  /** Returns the bytes that {@link EntryRun#write} produces for these arguments. */
  Pieces bytes(long previousIndex, long previousTerm, long previousHash) {
    Encoded known = encoded;
    if (known == null || known.previousTerm() != previousTerm) {
      PiecesOutput output = new PiecesOutput(EntryRun.room(entries));
      EntryRun.write(output, previousIndex, previousTerm, previousHash, entries);
      known = new Encoded(previousTerm, output.pieces());
      encoded = known;
    }
    return known.bytes();
  }
}
