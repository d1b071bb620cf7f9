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
 * The log of one member, as the data directory of a stopped process holds it.
 *
 * @param persistenceId whose it is
 * @param log as a start would find it; of a damaged one whatever can be read, with gaps
 * @param whole false if it is damaged
 * @param neighbours the persistence ids of the shared log that holds it; empty if it is damaged
 * @param lostNeighbours those that may have lost events; the empty id stands for all unknown ones
 */
public record StoredLog(
    String persistenceId,
    RecoveredLog log,
    boolean whole,
    Set<String> neighbours,
    Set<String> lostNeighbours) {

  /** Whether the first of these ids that the shared log knows may have lost events. */
  public boolean hasLostFirstOf(List<String> ids) {
    String known =
        ids.stream()
            .filter(id -> neighbours.contains(id) || lostNeighbours.contains(id))
            .findFirst()
            .orElse("");
    return lostNeighbours.contains(known);
  }

  /** Says whose a log is that has lost both its first event and its descriptor. */
  public interface Founder {
    /**
     * @param log where it stands, ready to replay
     */
    Founded of(String persistenceId, LogInspection log) throws IOException;
  }

  /**
   * Those of all groups, also such as were set aside; changes nothing.
   *
   * @param err is told what is wrong with the damaged ones
   * @throws IOException if the directory is in use, or cannot be read
   */
  public static List<StoredLog> in(Path dataDirectory, Founder founder, PrintStream err)
      throws IOException {
    List<StoredLog> found = new ArrayList<>();
    new StoredMembers(err, found, founder).read(dataDirectory);
    return found;
  }
}
