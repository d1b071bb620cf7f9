package io.pekkoraft.journal.machine;

import io.pekkoraft.api.CapturedState;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;

/** A snapshot of the journal's group: all entries of the store, in the order of their keys. */
final class StoreImage implements CapturedState {
  private static final int VERSION = 1;
  private static final int BUFFER_BYTES = 64 << 10;

  private final StoreView view;

  StoreImage(StoreView view) {
    this.view = view;
  }

  @Override
  public void writeTo(OutputStream target) throws IOException {
    DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER_BYTES));
    out.writeByte(VERSION);
    out.writeShort(0);
    out.writeShort(Stamps.SLICES - 1);
    try {
      view.scan(StoreKeys.FIRST, StoreKeys.END, (key, value) -> writeEntry(out, key, value));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
    out.writeInt(0);
    out.flush();
  }

  private static boolean writeEntry(DataOutputStream out, byte[] key, byte[] value) {
    try {
      out.writeInt(key.length);
      out.write(key);
      out.writeInt(value.length);
      out.write(value);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    view.close();
  }

  /** Reads the header at once, and the entries as they are asked for. */
  static OrderedStore.Entries read(InputStream source) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(source, BUFFER_BYTES));
    int version = in.readUnsignedByte();
    if (version != VERSION) {
      throw new IOException(
          "The snapshot of the journal has the unknown version %d. Use the release that wrote it."
              .formatted(version));
    }
    if (in.readShort() != 0 || in.readShort() != Stamps.SLICES - 1) {
      throw new IOException(
          "The snapshot of the journal has an unknown slice range. Use the release that wrote it.");
    }
    return () -> {
      byte[] key = readField(in);
      return key.length == 0 ? null : Map.entry(key, readField(in));
    };
  }

  private static byte[] readField(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] bytes = in.readNBytes(Math.max(0, length)); // allocates only for bytes that arrive
    if (bytes.length != length) {
      throw new EOFException("The snapshot of the journal is cut short or damaged.");
    }
    return bytes;
  }
}
