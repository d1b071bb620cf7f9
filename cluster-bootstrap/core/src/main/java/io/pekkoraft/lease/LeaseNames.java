package io.pekkoraft.lease;

import io.pekkoraft.coordination.CoordinationLimits;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Maps the name of a lease to its name in the coordination group. Pekko builds lease names from
 * arbitrary text, such as the names of shards; the group takes only printable ASCII of a limited
 * length.
 */
final class LeaseNames {
  private static final String PREFIX = "lease/";
  private static final char ESCAPE = '%';

  /**
   * Precedes the hash that replaces the end of a name that is too long. If a lease name contains
   * this character, the character is escaped.
   */
  private static final char DIGEST = '~';

  private static final int DIGEST_CHARACTERS = 64;

  private LeaseNames() {}

  /** Returns the name in the coordination group. Distinct lease names give distinct results. */
  static String inGroup(String leaseName) {
    StringBuilder name = new StringBuilder(PREFIX);
    for (byte one : leaseName.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (one & 0xff);
      if (c > ' ' && c < '~' && c != ESCAPE) {
        name.append(c);
      } else {
        name.append(ESCAPE).append(HexFormat.of().toHexDigits(one));
      }
    }
    return name.length() <= CoordinationLimits.MAX_NAME_CHARACTERS
        ? name.toString()
        : shortened(name, leaseName);
  }

  private static String shortened(StringBuilder name, String leaseName) {
    name.setLength(CoordinationLimits.MAX_NAME_CHARACTERS - DIGEST_CHARACTERS - 1);
    return name.append(DIGEST).append(digest(leaseName)).toString();
  }

  private static String digest(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available", e);
    }
  }
}
