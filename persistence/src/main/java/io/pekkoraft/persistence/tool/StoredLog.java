package io.pekkoraft.persistence.tool;

import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.wal.LogInspection;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The log of one member, as the data directory of a stopped process holds it.
 *
 * @param persistenceId whose it is
 * @param log as a start would find it; of a damaged one whatever can be read, with gaps
 * @param whole false if it is damaged
 */
public record StoredLog(String persistenceId, RecoveredLog log, boolean whole) {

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
