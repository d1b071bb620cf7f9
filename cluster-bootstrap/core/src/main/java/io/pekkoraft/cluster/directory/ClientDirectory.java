package io.pekkoraft.cluster.directory;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks the data directory of a client. A client needs no data directory, but may have one
 * configured because it shares the members' settings.
 */
public final class ClientDirectory {
  private ClientDirectory() {}

  /**
   * Refuses to run a client on a member's directory. The client would report that it is ready, and
   * nobody would notice that the member's groups lack a voter. This method neither creates nor
   * changes the directory. Blocks.
   *
   * @throws OperatorException if the directory holds a member, or cannot be read
   */
  public static void requireNoMember(StorageProvider provider, Path path) {
    Path directory = path.toAbsolutePath().normalize();
    List<String> groups;
    try {
      groups =
          provider.directories(directory).stream()
              .filter(name -> name.startsWith(DataDirectory.GROUP))
              .map(name -> name.substring(DataDirectory.GROUP.length()))
              .sorted()
              .toList();
    } catch (NoSuchFileException none) {
      return;
    } catch (IOException failed) {
      throw DataDirectory.refuse(directory, "cannot be read: " + failed);
    }
    if (!groups.isEmpty()) {
      throw DataDirectory.refuse(
          directory,
          "holds a member of ["
              + GroupNames.brief(groups)
              + "], but pekko-raft.node.id is not in pekko-raft.node.members. Correct the id or"
              + " the list. To make this process a client, first remove its member from the groups"
              + " (raft remove), and then empty the directory");
    }
  }
}
