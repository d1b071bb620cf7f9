package io.pekkoraft.log;

import org.apache.pekko.annotation.InternalApi;

/** Validates configured names, which appear in paths, log messages and files. */
@InternalApi
public final class NameRules {
  private static final int MAX_LENGTH = 64;

  private NameRules() {}

  /**
   * @param what a description of the name, for the error message
   * @return {@code name}
   * @throws IllegalArgumentException if the name is empty, too long or has an illegal character
   */
  public static String check(String what, String name) {
    if (name.isEmpty() || name.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          what + " must have 1 to " + MAX_LENGTH + " characters, has " + name.length());
    }
    for (int i = 0; i < name.length(); i++) {
      if (!allowed(name.charAt(i))) {
        throw new IllegalArgumentException(
            what
                + " may use only A-Z a-z 0-9 . _ - but has U+"
                + Integer.toHexString(name.charAt(i))
                + " at position "
                + i);
      }
    }
    return name;
  }

  private static boolean allowed(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }
}
