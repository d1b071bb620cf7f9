package io.pekkoraft.cluster.directory;

import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.persistence.file.KeyValueText;
import io.pekkoraft.persistence.file.KeyValueText.Line;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SESSIONS file of a data directory, which lists this node's recent sessions with the
 * coordination group, oldest first.
 *
 * <pre>
 * pekko-raft sessions, format 1
 * pekko://shop@10.0.0.1:2551 = 5f3c1d0a77e2b941
 * </pre>
 *
 * <p>Each line has the address and the boot id of a session's process. Only one process at a time
 * can use both this directory and a given address. So when a session begins, all earlier sessions
 * with the same address have ended. Their leases can then be released at once, instead of being
 * left to expire. A session with another address may still be running on a copy of the directory.
 */
public final class SessionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(SessionsFile.class);
  private static final String NAME = "SESSIONS";
  private static final KeyValueText LAYOUT = new KeyValueText("sessions");

  /** Several sessions are kept, because a process may restart repeatedly before a lease expires. */
  private static final int KEPT = 16;

  private final Storage directory;

  /**
   * @param directory the data directory, which this process has locked
   */
  public SessionsFile(Storage directory) {
    this.directory = directory;
  }

  /**
   * Records the start of a session. Blocks.
   *
   * @return the boot ids of earlier sessions with the same address, all of which have ended
   */
  public List<Long> begin(SessionId session) {
    List<SessionId> earlier = read();
    List<SessionId> all = new ArrayList<>(earlier);
    all.add(session);
    write(all.subList(Math.max(0, all.size() - KEPT), all.size()));
    return earlier.stream()
        .filter(one -> one.name().equals(session.name()))
        .map(SessionId::life)
        .toList();
  }

  private List<SessionId> read() {
    try {
      return LAYOUT.read(directory, NAME).stream()
          .map(line -> new SessionId(line.key(), line.hexValue()))
          .toList();
    } catch (IOException | IllegalArgumentException damaged) {
      LOG.warn(
          "{} in {} is not used, so the leases of this node's last run have to run out: {}",
          NAME,
          directory.describe(),
          damaged.toString());
      return List.of();
    }
  }

  private void write(List<SessionId> sessions) {
    try {
      LAYOUT.write(
          directory,
          NAME,
          sessions.stream().map(one -> Line.ofHex(one.name(), one.life())).toList());
    } catch (IOException failed) {
      LOG.warn(
          "this session cannot be stored, so its leases have to run out if the process ends"
              + " without giving them back: {}",
          failed.toString());
    }
  }
}
