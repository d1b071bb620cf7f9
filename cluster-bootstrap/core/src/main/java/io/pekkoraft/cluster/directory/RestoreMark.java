package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;

/**
 * The marker files that show that a data directory comes from a restore or a recovery. At its
 * start, this node asks the other nodes whether they still run the old groups, which the groups in
 * this directory would replace. The file RESTORED stays until this node has reached the other
 * nodes. The file REFUSED is added if they still run the old groups. All methods block.
 */
public final class RestoreMark {
  public static final String NAME = "RESTORED";
  public static final String REFUSED = "REFUSED";

  private final DataDirectory data;
  private final Storage files;

  public RestoreMark(DataDirectory data) {
    this.data = data;
    this.files = data.files();
  }

  /** Marks a directory that {@link DirectoryRewrite} is writing. */
  public void set() throws IOException {
    files.create(NAME).close();
    files.syncDirectory();
  }

  /**
   * @throws OperatorException if an earlier start was refused, or the directory cannot be read
   */
  public boolean isSet() {
    try {
      if (files.list().contains(REFUSED)) {
        throw OperatorException.refused(
            refusal("the groups were still running on other nodes at an earlier start"));
      }
      return files.list().contains(NAME);
    } catch (IOException failed) {
      throw DataDirectory.refuse(data.path(), "cannot be used: " + failed);
    }
  }

  public void remove() throws IOException {
    files.delete(NAME);
    files.syncDirectory();
  }

  /**
   * Refuses all later starts. Otherwise a supervisor would keep restarting the node, and a start
   * would succeed as soon as the other nodes happen to be unreachable. If the operator deletes the
   * file REFUSED, the next start asks the other nodes again whether they still run the groups.
   */
  public void refuse() throws IOException {
    files.create(REFUSED).close();
    files.syncDirectory();
  }

  /** Returns the message for the operator. */
  public String refusal(String finding) {
    return ("the data directory %s was restored or recovered, but %s. This node takes no part,"
            + " because it would discard their later writes. To go on with their data, move this"
            + " directory aside, and let the node join with an empty data directory. To go on with"
            + " this node's data, stop all nodes, give the others empty data directories, and"
            + " delete the file %s")
        .formatted(data.path(), finding, data.path().resolve(REFUSED));
  }
}
