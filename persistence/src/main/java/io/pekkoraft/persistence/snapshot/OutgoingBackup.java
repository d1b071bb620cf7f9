package io.pekkoraft.persistence.snapshot;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * Serves the parts that an {@link IncomingBackup} requests. The most recent part is cached, so that
 * it can be sent again if it was lost. All methods block.
 */
public final class OutgoingBackup implements Closeable {
  private final InputStream backup;
  private byte[] last = {};
  private long lastOffset;

  /**
   * @param backup the source, which {@link #close} closes
   */
  public OutgoingBackup(InputStream backup) {
    this.backup = backup;
  }

  /** Returns {@code length} bytes from {@code offset} on, or fewer at the end of the backup. */
  public synchronized byte[] read(long offset, int length) throws IOException {
    if (offset < lastOffset) {
      throw new IOException("the bytes from " + offset + " on were sent already");
    }
    long position = lastOffset + last.length;
    ByteArrayOutputStream part = new ByteArrayOutputStream();
    if (offset < position) {
      part.write(last, (int) (offset - lastOffset), (int) (position - offset));
    }
    try {
      backup.skipNBytes(Math.max(0, offset - position));
      part.write(backup.readNBytes(Math.max(0, length - part.size())));
    } catch (IOException failed) {
      lastOffset = Long.MAX_VALUE; // the position in the stream is unknown
      throw failed;
    }
    last = part.toByteArray();
    lastOffset = offset;
    return last.length > length ? Arrays.copyOf(last, length) : last;
  }

  @Override
  public synchronized void close() throws IOException {
    backup.close();
  }
}
