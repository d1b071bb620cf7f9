package io.pekkoraft.cluster.directory;

import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file DELETED-NAME.txt of a data directory. A group counts as deleted once this file is
 * written. The file lists the remaining steps, so that a deletion can be finished after a crash. It
 * is kept permanently, because the persistence ids of deleted members must never be reused.
 *
 * <pre>
 * pekko-raft deleted group, format 1
 * successor = 5f3c1d0a77e2b941
 * files = left                          until the group's directories are gone
 * log = 91ab00c277e2b941                for each member whose log is not erased yet
 * </pre>
 *
 * @param successor the incarnation of the next member that is started with this group name
 * @param filesLeft true until the group's directories are gone
 * @param logsLeft the incarnations of the deleted members whose logs might still need to be erased
 */
public record DeletionFile(long successor, boolean filesLeft, List<Long> logsLeft) {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionFile.class);
  private static final KeyValueText LAYOUT = new KeyValueText("deleted group");
  private static final Line FILES_LEFT = new Line("files", "left");
  private static final String PREFIX = "DELETED-";

  /**
   * Temporary files end in ".new". Without this suffix, the file of the group "a.new" would have
   * the same name as the temporary file of the group "a".
   */
  private static final String SUFFIX = ".txt";

  /** Represents a damaged file, which shows only that the group was once deleted. */
  private static final DeletionFile DAMAGED = new DeletionFile(0, false, List.of());

  /** Reads all deletion files, by group name. Blocks. */
  public static Map<String, DeletionFile> readAll(Storage directory) throws IOException {
    Map<String, DeletionFile> all = new TreeMap<>();
    for (String file : directory.list()) {
      if (file.startsWith(PREFIX) && file.endsWith(SUFFIX)) {
        all.put(
            file.substring(PREFIX.length(), file.length() - SUFFIX.length()),
            read(directory, file));
      }
    }
    return all;
  }

  private static DeletionFile read(Storage directory, String file) throws IOException {
    try {
      List<Line> lines = LAYOUT.parse(DurableText.read(directory, file));
      if (lines.isEmpty()) {
        throw new IllegalArgumentException("it names no successor");
      }
      return new DeletionFile(
          lines.get(0).withKey("successor").hexValue(),
          lines.contains(FILES_LEFT),
          lines.stream().filter(line -> line.key().equals("log")).map(Line::hexValue).toList());
    } catch (IllegalArgumentException damaged) {
      LOG.warn("{} in {} is damaged: {}", file, directory.describe(), damaged.getMessage());
      return DAMAGED;
    }
  }

  /**
   * Whether a log with this group's name certainly belongs to a deleted member. Such a log can be
   * left over from an unfinished deletion, or be part of a damaged write-ahead log whose files were
   * kept.
   *
   * @param present incarnation of the group's present member in this directory
   */
  public boolean covers(String persistenceId, long present) {
    if (filesLeft) {
      return true; // no new member of this group has run since the deletion
    }
    if (!equals(DAMAGED) && present == successor) {
      return !persistenceId.endsWith(JournalSettings.suffix(successor));
    }
    return logsLeft.stream().map(JournalSettings::suffix).anyMatch(persistenceId::endsWith);
  }

  /** Writes the file durably. Blocks. */
  void write(Storage directory, String group) throws IOException {
    List<Line> lines = new ArrayList<>();
    lines.add(Line.ofHex("successor", successor));
    if (filesLeft) {
      lines.add(FILES_LEFT);
    }
    logsLeft.forEach(incarnation -> lines.add(Line.ofHex("log", incarnation)));
    LAYOUT.write(directory, name(group), lines);
  }

  static String name(String group) {
    return PREFIX + group + SUFFIX;
  }
}
