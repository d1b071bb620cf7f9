package io.pekkoraft.persistence.file;

import java.io.IOException;
import org.apache.pekko.annotation.InternalApi;

/**
 * A read keeps failing on a disk that accepts writes. This counts as damage, but unlike a wrong
 * checksum it may pass.
 */
@InternalApi
public final class UnreadableBlockException extends IOException {
  private static final long serialVersionUID = 1;

  private final String file;
  private final long offset;

  public UnreadableBlockException(String file, long offset, IOException cause) {
    super("[" + file + "] cannot be read at offset " + offset + ": " + cause.getMessage(), cause);
    this.file = file;
    this.offset = offset;
  }

  public String file() {
    return file;
  }

  public long offset() {
    return offset;
  }
}
