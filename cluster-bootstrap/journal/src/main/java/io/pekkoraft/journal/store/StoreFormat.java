package io.pekkoraft.journal.store;

import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that says which kind of store a directory holds, and the version of the store's format.
 */
final class StoreFormat {
  static final String FILE = "format";

  private static final int VERSION = 1;
  private static final Pattern CONTENT =
      Pattern.compile("version = (\\d{1,9})\n(?:kind = (\\w+)\n)?");

  private StoreFormat() {}

  /** Writes the format file if it is missing, or else checks its kind and version. */
  static void require(Storage directory, String kind) throws IOException {
    if (!directory.list().contains(FILE)) {
      DurableText.replace(directory, FILE, "version = " + VERSION + "\nkind = " + kind + "\n");
      return;
    }
    Matcher found;
    try {
      found = CONTENT.matcher(DurableText.read(directory, FILE));
    } catch (IllegalArgumentException e) {
      throw StoreErrors.damaged(directory.describe(), "the file 'format' fails its checksum", e);
    }
    if (!found.lookingAt()) {
      throw StoreErrors.damaged(directory.describe(), "the file 'format' has no version", null);
    }
    if (Integer.parseInt(found.group(1)) > VERSION) {
      throw new IOException(
          ("The journal's store in %s has format version %s, and this release reads only up to"
                  + " version %d. Run the newer release that wrote it.")
              .formatted(directory.describe(), found.group(1), VERSION));
    }
    if (!kind.equals(found.group(2))) {
      throw new IOException(
          ("The journal's store in %s is of the kind '%s', but '%s' is configured. Change the"
                  + " setting back, or use another directory.")
              .formatted(directory.describe(), found.group(2), kind));
    }
  }
}
