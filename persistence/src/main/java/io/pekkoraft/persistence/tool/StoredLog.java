package io.pekkoraft.persistence.tool;

import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The log of one member, read from the data directory of a stopped node.
 *
 * @param log the recovered log. If the stored log is damaged, the recovered log contains only the
 *     readable parts and may have gaps
 * @param whole false if the log is damaged
 * @param neighbours all persistence ids in the same write-ahead log; empty if the member's log is
 *     damaged
 * @param lostNeighbours the persistence ids in that write-ahead log that may have lost events. The
 *     empty string stands for all ids that the write-ahead log does not know
 */
public record StoredLog(
    String persistenceId,
    RecoveredLog log,
    boolean whole,
    Set<String> neighbours,
    Set<String> lostNeighbours) {

  /**
   * Finds the first of the given persistence ids that occurs in the write-ahead log, and returns
   * whether that id may have lost events. If none occurs, returns whether unknown ids may have lost
   * events.
   */
  public boolean hasLostFirstOf(List<String> ids) {
    String known =
        ids.stream()
            .filter(id -> neighbours.contains(id) || lostNeighbours.contains(id))
            .findFirst()
            .orElse("");
    return lostNeighbours.contains(known);
  }

  /**
   * Determines which group and node own a damaged log. The owner is normally named in the log's
   * first event and in its snapshot descriptor, so this is needed only if both are lost.
   */
  public interface Founder {
    /**
     * @param log the write-ahead log that contains the id, ready for replay
     */
    Founded of(String persistenceId, LogInspection log) throws IOException;
  }

  /**
   * Reads the logs of all groups, including damaged logs whose files were set aside under other
   * names. Changes nothing.
   *
   * @param err receives a description of any damage
   * @throws IOException if the directory is in use, or cannot be read
   */
  public static List<StoredLog> in(Path dataDirectory, Founder founder, PrintStream err)
      throws IOException {
    List<StoredLog> found = new ArrayList<>();
    new StoredMembers(err, found, founder).read(dataDirectory);
    return found;
  }
}
