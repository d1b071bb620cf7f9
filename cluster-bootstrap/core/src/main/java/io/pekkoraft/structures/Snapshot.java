package io.pekkoraft.structures;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.CapturableMap;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Claims.Claim;
import io.pekkoraft.structures.Claims.Claimant;
import io.pekkoraft.structures.Claims.Lock;
import io.pekkoraft.structures.Entries.Entry;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Encodes the state as length-prefixed records, as described in {@code docs/internals/format.md}.
 * An end marker lets an enclosing state machine append its own data.
 *
 * @param changed the index of the last log entry that changed a key or a lock
 */
record Snapshot(Entries entries, Claims claims, long changed) {
  private static final byte BEGIN = 32;
  private static final byte ENTRY = 33;
  private static final byte EVENT = 34;
  private static final byte CLAIM = 35;
  private static final byte END = 36;
  private static final int MAX_RECORD_BYTES = 2 << 20;

  void write(OutputStream stream) throws IOException {
    try (CapturedState captured = capture()) {
      captured.writeTo(stream);
    }
  }

  /** Captures the state without copying keys or values, which could exhaust the heap. */
  CapturedState capture() throws IOException {
    ByteArrayOutputStream first = new ByteArrayOutputStream();
    writeBegin(new DataOutputStream(first));
    List<Item> events = entries.events.values().stream().flatMap(List::stream).toList();
    List<CapturedClaim> all = new ArrayList<>();
    for (Lock lock : claims.locks.values()) {
      lock.held.forEach((by, claim) -> all.add(new CapturedClaim(by, lock.permits, claim)));
      lock.queue.forEach((by, claim) -> all.add(new CapturedClaim(by, lock.permits, claim)));
    }
    return new Captured(first, entries.entries.capture(), events, all);
  }

  private record CapturedClaim(Claimant by, int permits, Claim claim) {}

  private record Captured(
      ByteArrayOutputStream first,
      CapturableMap.View<String, Entry> entries,
      List<Item> events,
      List<CapturedClaim> claims)
      implements CapturedState {

    @Override
    public void writeTo(OutputStream stream) throws IOException {
      first.writeTo(stream);
      DataOutputStream out = new DataOutputStream(stream);
      for (Map.Entry<String, Entry> one : entries) {
        writeEntry(out, one.getKey(), one.getValue());
      }
      for (Item event : events) {
        write(out, EVENT, output -> Layout.write(output, event));
      }
      for (CapturedClaim one : claims) {
        writeClaim(out, one.by(), one.permits(), one.claim());
      }
      write(out, END, output -> {});
      stream.flush();
    }

    @Override
    public void close() {
      entries.close();
    }
  }

  private void writeBegin(DataOutputStream out) throws IOException {
    write(
        out,
        BEGIN,
        output -> {
          Fields.writeCounter(output, "index", changed);
          Fields.writeCounter(output, "revision", entries.forgotten);
          Fields.writeCounter(output, "token", claims.lastToken);
        });
  }

  private static void writeEntry(DataOutputStream out, String key, Entry entry) throws IOException {
    write(
        out,
        ENTRY,
        output -> {
          Layout.write(output, new Item(key, entry.value(), entry.revision()));
          Fields.writeCounter(output, "session", entry.session());
          writeEnd(output, entry.endNanos());
        });
  }

  private static void writeClaim(DataOutputStream out, Claimant by, int permits, Claim claim)
      throws IOException {
    write(
        out,
        CLAIM,
        output -> {
          Layout.writeName(output, by.name());
          Fields.writeCounter(output, "session", by.session());
          Layout.writeName(output, by.owner());
          output.writeVarInt(permits, true);
          Fields.writeCounter(output, "token", claim.token());
          Fields.writeCounter(output, "time to live", claim.timeToLiveNanos());
          writeEnd(output, claim.endNanos());
          Fields.writeCounter(output, "time of day", claim.proposedMicros());
        });
  }

  private static void write(DataOutputStream out, byte type, Consumer<Output> fields)
      throws IOException {
    byte[] frame =
        Layout.frame(output -> {
          output.writeByte(type);
          fields.accept(output);
        });
    out.writeInt(frame.length);
    out.write(frame);
  }

  private static void writeEnd(Output output, long endNanos) {
    Fields.writeCounter(output, "end", endNanos == ExpiryIndex.NEVER ? 0 : endNanos);
  }

  private static long readEnd(Input input) {
    long end = Fields.readCounter(input, "end");
    return end == 0 ? ExpiryIndex.NEVER : end;
  }

  /**
   * Reads exactly the bytes that {@link #write} wrote.
   *
   * @param entries receives the keys; must be empty, as must {@code claims}
   * @param replaced the entries that the snapshot replaces. To save heap, a value that has not
   *     changed is reused
   * @throws IOException if the snapshot is malformed
   */
  static Snapshot read(InputStream stream, Entries entries, Claims claims, Entries replaced)
      throws IOException {
    DataInputStream in = new DataInputStream(stream);
    try {
      long[] changed = {0};
      byte type;
      do {
        int length = in.readInt();
        if (length < 0 || length > MAX_RECORD_BYTES) {
          throw new IOException(
              "a record in the snapshot of the structures has an invalid length of "
                  + length
                  + " bytes");
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        type =
            Layout.read(
                "snapshot",
                frame,
                input -> {
                  byte found = input.readByte();
                  if (found == BEGIN) {
                    changed[0] = Fields.readCounter(input, "index");
                    entries.forgetUpTo(Fields.readCounter(input, "revision"));
                    claims.lastToken = Fields.readCounter(input, "token");
                  } else {
                    read(found, input, entries, claims, replaced);
                  }
                  return found;
                });
      } while (type != END);
      return new Snapshot(entries, claims, changed[0]);
    } catch (MalformedBytesException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  private static void read(
      byte type, Input input, Entries entries, Claims claims, Entries replaced) {
    switch (type) {
      case ENTRY -> {
        Item item = Layout.readItem(input);
        long session = Fields.readCounter(input, "session");
        byte[] value = item.value();
        if (value == null) {
          throw new MalformedBytesException("an entry has no value");
        }
        entries.set(
            item.key(),
            new Entry(
                replaced.shared(item.key(), value), item.revision(), session, readEnd(input)));
      }
      case EVENT -> {
        Item event = Layout.readItem(input);
        entries.remember(event.revision(), event);
      }
      case CLAIM -> {
        String name = Layout.readName(input);
        long session = Fields.readCounter(input, "session");
        Claimant by = new Claimant(name, session, Layout.readName(input));
        Lock lock = claims.locks.computeIfAbsent(name, any -> new Lock());
        lock.permits = input.readVarInt(true);
        long token = Fields.readCounter(input, "token");
        long timeToLive = Fields.readCounter(input, "time to live");
        long end = readEnd(input);
        long micros = Fields.readCounter(input, "time of day");
        claims.set(
            token == 0 ? lock.queue : lock.held, by, new Claim(token, timeToLive, end, micros));
      }
      case END -> {}
      default -> throw new MalformedBytesException("no record has the type " + type);
    }
  }
}
