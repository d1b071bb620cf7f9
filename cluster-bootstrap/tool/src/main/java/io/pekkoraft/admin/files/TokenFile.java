package io.pekkoraft.admin.files;

import java.nio.file.Path;

/** Reads the file that holds a node's bearer token, for the node and for its tools. */
public final class TokenFile {
  private TokenFile() {}

  /**
   * Returns the token. Byte order marks and surrounding white space are removed.
   *
   * @throws IllegalArgumentException if the file cannot be used; the message names the file but
   *     does not quote its content
   */
  public static String read(Path file) {
    return token(SecretFile.read(file));
  }

  /** Like {@link #read}, for a file that has been read already. */
  public static String token(SecretFile file) {
    String token = file.text().strip();
    String fault;
    if (token.isEmpty()) {
      fault = "is empty";
    } else if (token.lines().count() > 1) {
      fault = "has more than one line";
    } else if (token.chars().anyMatch(c -> c <= ' ' || c > '~')) {
      fault = "has a blank or a character that is not printable ASCII";
    } else {
      return token;
    }
    throw file.unusable(fault + "; a token must be one line of ASCII without blanks");
  }
}
