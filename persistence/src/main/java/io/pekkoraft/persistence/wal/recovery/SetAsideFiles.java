package io.pekkoraft.persistence.wal.recovery;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.wal.format.SegmentFormat;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Files that were taken out of a log and are kept for inspection. If a directory holds nothing
 * else, the log has lost everything.
 */
public final class SetAsideFiles {
  /** So that a disk that loses everything again and again does not fill up. */
  private static final int MOST = 3;

  private static final Pattern NAME = Pattern.compile(".+\\.set-aside-([1-9][0-9]{0,5})");

  private SetAsideFiles() {}

  /** Whether a file is one of these, or a damaged segment of which the log has kept the rest. */
  public static boolean isOne(String name) {
    return name.endsWith(SegmentFormat.DAMAGED_SUFFIX) || NAME.matcher(name).matches();
  }

  /**
   * Gives all files of a log other names, so that another log can begin in their place.
   *
   * @return what the new names end in
   * @throws IllegalStateException if that was done too often
   */
  public static String all(Storage storage) throws IOException {
    List<String> files = storage.list();
    Set<Integer> before =
        files.stream()
            .map(NAME::matcher)
            .filter(Matcher::matches)
            .map(name -> Integer.valueOf(name.group(1)))
            .collect(Collectors.toSet());
    if (before.size() >= MOST) {
      throw new IllegalStateException(
          "write-ahead log ["
              + storage.describe()
              + "] could not be opened again and again: look after the disk, then delete its files"
              + " that end in .set-aside-"
              + before.stream().sorted().map(String::valueOf).collect(Collectors.joining(", -"))
              + ", and start this process again");
    }
    String suffix =
        ".set-aside-" + (1 + before.stream().mapToInt(Integer::intValue).max().orElse(0));
    // First the file that says that there is a log: without it, what is left is opened by nobody.
    if (files.contains(SegmentFormat.STORE_FILE)) {
      storage.rename(SegmentFormat.STORE_FILE, SegmentFormat.STORE_FILE + suffix);
    }
    for (String name : files) {
      if (!name.equals(SegmentFormat.STORE_FILE) && !NAME.matcher(name).matches()) {
        storage.rename(name, name + suffix);
      }
    }
    storage.syncDirectory();
    return suffix;
  }
}
