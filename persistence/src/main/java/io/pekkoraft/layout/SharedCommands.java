package io.pekkoraft.layout;

import java.nio.ByteBuffer;

/**
 * What the log knows of commands that share an entry. They are the content of one command of a
 * session, which only a replicated state takes apart.
 */
public final class SharedCommands {
  /**
   * The most commands in one entry. Their replies then fit into one result even if each is as large
   * as the largest command with the default settings.
   */
  public static final int MAX_COMMANDS = 30;

  /** The last bytes of such a command, by which a leader knows it without parsing the request. */
  public static final long END = 0xC65A_7ED0_C0DE_5EA1L;

  private SharedCommands() {}

  /** Returns whether a command, or the request that ends with it, asks to be taken apart. */
  public static boolean areIn(byte[] bytes) {
    return bytes.length >= Long.BYTES
        && ByteBuffer.wrap(bytes).getLong(bytes.length - Long.BYTES) == END;
  }
}
