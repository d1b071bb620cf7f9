package io.pekkoraft.transport.tls;

import com.typesafe.config.Config;
import java.util.Locale;

/**
 * What a process does about connections without TLS. A running group turns its secret on by going
 * through these values in order, because each works beside the one before it.
 */
enum PlainText {
  /** Sends plain text, and accepts it beside TLS. */
  SEND,
  /** Sends TLS, and accepts plain text beside it. */
  ACCEPT,
  /** Sends and accepts only TLS. */
  REFUSE;

  static final String KEY = "pekko-raft.secret.plain-text";
  static final String VARIABLE = "PEKKO_RAFT_PLAIN_TEXT";

  /** The content type of a handshake record, with which TLS begins (RFC 8446, 5.1). */
  private static final byte HANDSHAKE = 22;

  /**
   * @throws IllegalStateException if the setting has another value
   */
  static PlainText of(Config config) {
    String value = GroupSecret.unquoted(config.getString(KEY));
    try {
      return value.isEmpty() ? REFUSE : valueOf(value.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException unknown) {
      throw new IllegalStateException(KEY + " (" + VARIABLE + ") must be send, accept or refuse");
    }
  }

  /** Artery begins with a letter, and a direct connection with the high byte of a small length. */
  static boolean beginsTls(byte first) {
    return first == HANDSHAKE;
  }

  boolean isSent() {
    return this == SEND;
  }

  boolean isAccepted() {
    return this != REFUSE;
  }
}
