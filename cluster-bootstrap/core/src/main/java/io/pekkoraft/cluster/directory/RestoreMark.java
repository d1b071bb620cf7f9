package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.file.Storage;
import java.io.IOException;

/**
 * The marker file of a data directory that a restore or a recovery has written, and whose groups
 * have not run yet. The node deletes it at its first start, or renames it if the groups that it
 * would replace are still running. All methods block.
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

  /** Marks a directory that {@link DirectoryRewrite} is writing, and will sync. */
  public void set() throws IOException {
    files.create(NAME).close();
  }

  /**
   * @throws OperatorException if an earlier start was refused, or the directory cannot be read
   */
  public boolean isSet() {
    try {
      if (files.list().contains(REFUSED)) {
        throw OperatorException.refused(
            refusal("the groups were still running on other nodes at its first start"));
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
   * Refuses all later starts. A supervisor would otherwise restart the node until the others happen
   * to be away.
   */
  public void refuse() throws IOException {
    files.rename(NAME, REFUSED);
    files.syncDirectory();
  }

  /** Returns the message for the operator. */
  public String refusal(String finding) {
    return ("the data directory %s was restored or recovered, but %s. This node takes no part,"
            + " because it would discard their later writes. To keep those, move this directory"
            + " aside, and let the node join with an empty data directory. To discard them, stop"
            + " all nodes, give the others empty data directories, and delete the file %s")
        .formatted(data.path(), finding, data.path().resolve(REFUSED));
  }
}
