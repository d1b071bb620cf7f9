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
 * Files that were taken out of a log and are kept for inspection. A directory that holds only such
 * files counts as a log that has lost all its events.
 */
public final class SetAsideFiles {
  /**
   * Limits the number of logs that are set aside, so that repeated damage does not fill the disk.
   */
  private static final int MAX_LOGS = 3;

  private static final Pattern NAME = Pattern.compile(".+\\.set-aside-([1-9][0-9]{0,5})");

  private SetAsideFiles() {}

  /** Returns whether the file belongs to a log that was set aside, or is a damaged segment. */
  public static boolean isSetAside(String name) {
    return name.endsWith(SegmentFormat.DAMAGED_SUFFIX) || NAME.matcher(name).matches();
  }

  /**
   * Renames all files of a log, so that a new log can be created in the directory.
   *
   * @return the suffix of the new names
   * @throws IllegalStateException if too many logs have already been set aside
   */
  public static String renameAll(Storage storage) throws IOException {
    List<String> files = storage.list();
    Set<Integer> before =
        files.stream()
            .map(NAME::matcher)
            .filter(Matcher::matches)
            .map(name -> Integer.valueOf(name.group(1)))
            .collect(Collectors.toSet());
    if (before.size() >= MAX_LOGS) {
      throw new IllegalStateException(
          "write-ahead log ["
              + storage.describe()
              + "] has repeatedly been too damaged to open: check the disk, then delete its files"
              + " that end in .set-aside-"
              + before.stream().sorted().map(String::valueOf).collect(Collectors.joining(", -"))
              + ", and start this process again");
    }
    String suffix =
        ".set-aside-" + (1 + before.stream().mapToInt(Integer::intValue).max().orElse(0));
    // A log cannot be opened without its store file. Rename that file first, so that a partially
    // renamed log is never opened.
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
