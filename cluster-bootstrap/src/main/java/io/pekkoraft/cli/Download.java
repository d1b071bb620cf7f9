package io.pekkoraft.cli;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Bytes from a node, whose failures can be told from those of the file that they go into. */
final class Download extends FilterInputStream {

  /** The node, or the connection to it, has failed: another node may do better. */
  static final class BrokenOffException extends IOException {
    private static final long serialVersionUID = 1L;

    private BrokenOffException(IOException cause) {
      super(cause.getMessage(), cause);
    }
  }

  Download(InputStream body) {
    super(body);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int count) throws IOException {
    try {
      return in.read(into, offset, count);
    } catch (IOException failed) {
      throw new BrokenOffException(failed);
    }
  }
}
