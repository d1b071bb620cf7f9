package io.pekkoraft.server.http.structures;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The position from which an HTTP watch of a map resumes. A watch streams one line for each changed
 * key, and several keys can change in one revision. A revision number alone is not enough to
 * resume, for two reasons. The connection can break between two lines of the same revision. Also,
 * revision numbers are reused in the new epoch that follows a restore or a recovery.
 *
 * @param epoch the revision's epoch; 0 if it is unknown
 * @param revision the last revision whose changes have all been sent
 * @param lines how many changes of the next revision have been sent too
 */
record LineCursor(long epoch, long revision, int lines) {
  private static final Pattern TEXT =
      Pattern.compile("([0-9a-f]{1,16})-([0-9]{1,18})(?:-([0-9]{1,9}))?");

  /**
   * @throws IllegalArgumentException if the text is not in the format of {@link #toString}
   */
  static LineCursor parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "?cursor= takes the \"cursor\" field from a line of a watch or from GET /map/MAP, not '"
              + text
              + "'");
    }
    return new LineCursor(
        Long.parseUnsignedLong(parts.group(1), 16),
        Long.parseLong(parts.group(2)),
        parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3)));
  }

  @Override
  public String toString() {
    return Long.toHexString(epoch) + "-" + revision + (lines == 0 ? "" : "-" + lines);
  }
}
