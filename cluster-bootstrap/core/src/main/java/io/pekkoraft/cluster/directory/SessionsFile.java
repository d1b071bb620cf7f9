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
 * The SESSIONS file of a data directory: the newest sessions that this node had, the last one last.
 *
 * <pre>
 * pekko-raft sessions, format 1
 * pekko://shop@10.0.0.1:2551 = 5f3c1d0a77e2b941
 * </pre>
 *
 * <p>One process at a time has the directory, and one the address. So all that stand here under the
 * present address are over when the next one begins, and nobody has to wait until their leases have
 * run out. Under another address a copy of the directory may be in use.
 */
public final class SessionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(SessionsFile.class);
  private static final String NAME = "SESSIONS";
  private static final KeyValueText LAYOUT = new KeyValueText("sessions");

  /** A process that fails at once may be started several times while a lease lasts. */
  private static final int KEPT = 16;

  private final Storage directory;

  /**
   * @param directory the data directory, which this process has for itself
   */
  public SessionsFile(Storage directory) {
    this.directory = directory;
  }

  /**
   * A session begins. Blocks.
   *
   * @return the boot ids of earlier sessions under its name, all of them over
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
          "this session cannot be remembered, so its leases have to run out if the process ends"
              + " without giving them back: {}",
          failed.toString());
    }
  }
}
