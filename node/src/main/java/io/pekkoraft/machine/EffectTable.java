package io.pekkoraft.machine;

import io.pekkoraft.api.Effect;
import io.pekkoraft.layout.SessionRequest;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The effects that the log has not recorded as done, oldest first. Like {@link SessionTable}, it is
 * part of the replicated state. Any thread may read {@link #waiting}.
 */
final class EffectTable {
  static final int MAX_EFFECTS = 10_000;
  static final long MAX_BYTES = 16L << 20;

  private record Place(long index, long number) implements Comparable<Place> {
    Place(Effect effect) {
      this(effect.index(), effect.number());
    }

    @Override
    public int compareTo(Place other) {
      return index == other.index
          ? Long.compare(number, other.number)
          : Long.compare(index, other.index);
    }
  }

  /** An effect, and this member's notes on it. The notes are not replicated. */
  static final class Waiting {
    volatile Effect effect;
    volatile long arrivedNanos;
    volatile boolean hasArrived;
    volatile int failures;
    volatile String lastFailure = "";
    boolean isRemoved;

    private Waiting(Effect effect) {
      this.effect = effect;
    }

    /** Returns the request that takes this effect out of the table. */
    SessionRequest removal() {
      return new SessionRequest.EffectDone(effect.index(), effect.number());
    }
  }

  private final NavigableMap<Place, Waiting> waiting = new ConcurrentSkipListMap<>();
  private long newestIndex;
  private int newestNumber;
  private long bytes;

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  SoftLimit.Size size() {
    return new SoftLimit.Size(waiting.size(), bytes);
  }

  /**
   * Returns the index of the entry that requested the newest effect, or 0 if no effect is pending.
   */
  long newestIndex() {
    return waiting.isEmpty() ? 0 : newestIndex;
  }

  Collection<Waiting> waiting() {
    return waiting.values();
  }

  /** Returns the effects that are newer than the given one, or all if it is null. */
  Collection<Waiting> after(@Nullable Waiting last) {
    return last == null ? waiting() : waiting.tailMap(new Place(last.effect), false).values();
  }

  /** Notes the time for each effect that was added since the last call. */
  void noteArrivals(long nowNanos) {
    for (Waiting one : waiting.descendingMap().values()) {
      if (one.hasArrived) {
        return;
      }
      one.arrivedNanos = nowNanos;
      one.hasArrived = true;
    }
  }

  void add(long index, int firstNumber, byte[] content, long origin, TableLimits limits) {
    if (waiting.size() >= MAX_EFFECTS || bytes + content.length > MAX_BYTES) {
      limits.reached(
          "%d effects with %d bytes wait to be carried out: there is no room for another of %d"
              .formatted(waiting.size(), bytes, content.length));
    }
    int next = index == newestIndex ? newestNumber + 1 : 0;
    put(new Effect(index, Math.max(firstNumber, next), content, origin));
  }

  /**
   * Sets the {@link Effect#origin} of each effect that has none yet and whose index is at least
   * {@code fromIndex}.
   */
  void name(long fromIndex, long origin) {
    for (Waiting one : waiting.tailMap(new Place(fromIndex, 0), true).values()) {
      Effect effect = one.effect;
      if (effect.origin() == 0) {
        one.effect = new Effect(effect.index(), effect.number(), effect.content(), origin);
      }
    }
  }

  private void put(Effect effect) {
    waiting.put(new Place(effect), new Waiting(effect));
    newestIndex = effect.index();
    newestNumber = effect.number();
    bytes += effect.content().length;
  }

  /** Removes an effect, if it is still pending. */
  void done(long index, long number) {
    Waiting removed = waiting.remove(new Place(index, number));
    if (removed != null) {
      removed.isRemoved = true;
      bytes -= removed.effect.content().length;
    }
  }

  // --- snapshots

  void write(DataOutputStream out, boolean withOrigins) throws IOException {
    out.writeInt(waiting.size());
    for (Waiting one : waiting.values()) {
      Effect effect = one.effect;
      out.writeLong(effect.index());
      out.writeInt(effect.number());
      out.writeInt(effect.content().length);
      out.write(effect.content());
      if (withOrigins) {
        out.writeLong(effect.origin());
      }
    }
  }

  static EffectTable read(DataInputStream in, boolean withOrigins) throws IOException {
    EffectTable table = new EffectTable();
    for (int count = in.readInt(); count > 0; count--) {
      table.put(
          new Effect(
              in.readLong(),
              in.readInt(),
              in.readNBytes(in.readInt()),
              withOrigins ? in.readLong() : 0));
    }
    return table;
  }
}
