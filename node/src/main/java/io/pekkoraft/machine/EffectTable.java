package io.pekkoraft.machine;

import io.pekkoraft.api.Effect;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The effects that the log has not recorded as done, oldest first. Like {@link SessionTable}, it is
 * part of the replicated state.
 */
final class EffectTable {
  static final int MAX_EFFECTS = 10_000;
  static final long MAX_BYTES = 16L << 20;

  private final Map<String, Effect> waiting = new LinkedHashMap<>();
  private long newestIndex;
  private int newestNumber;
  private long bytes;

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Returns the index of the entry that requested the newest effect, or 0 if no effect is pending.
   */
  long newestIndex() {
    return waiting.isEmpty() ? 0 : newestIndex;
  }

  Collection<Effect> waiting() {
    return waiting.values();
  }

  void add(long index, byte[] content, long origin) {
    if (waiting.size() >= MAX_EFFECTS || bytes + content.length > MAX_BYTES) {
      throw new IllegalStateException(
          "%d effects with %d bytes wait to be carried out: there is no room for another of %d"
              .formatted(waiting.size(), bytes, content.length));
    }
    put(new Effect(index, index == newestIndex ? newestNumber + 1 : 0, content, origin));
  }

  /**
   * Sets the {@link Effect#origin} of each effect that has none yet and whose index is at least
   * {@code fromIndex}.
   */
  void name(long fromIndex, long origin) {
    waiting.replaceAll(
        (place, effect) ->
            effect.origin() == 0 && effect.index() >= fromIndex
                ? new Effect(effect.index(), effect.number(), effect.content(), origin)
                : effect);
  }

  private static String place(long index, long number) {
    return index + "-" + number;
  }

  private void put(Effect effect) {
    waiting.put(place(effect.index(), effect.number()), effect);
    newestIndex = effect.index();
    newestNumber = effect.number();
    bytes += effect.content().length;
  }

  /** Removes an effect, if it is still pending. */
  void done(long index, long number) {
    Effect effect = waiting.remove(place(index, number));
    if (effect != null) {
      bytes -= effect.content().length;
    }
  }

  // --- snapshots

  void write(DataOutputStream out, boolean withOrigins) throws IOException {
    out.writeInt(waiting.size());
    for (Effect effect : waiting.values()) {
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
