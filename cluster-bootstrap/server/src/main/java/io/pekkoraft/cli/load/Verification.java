package io.pekkoraft.cli.load;

import io.pekkoraft.cli.admin.Deadline;
import io.pekkoraft.cli.admin.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Checks that one node's own state has all the keys that were acknowledged. */
public final class Verification {
  private Verification() {}

  /**
   * What a node has.
   *
   * @param found how many keys have the value that was written
   * @param missing an example of one that has not; empty if none
   */
  public record Result(int found, String missing) {}

  /** Waits until the node has applied an index; false if it does not within {@code patience}. */
  public static boolean awaitApplied(NodeClient node, long index, Duration patience) {
    Deadline deadline = Deadline.in(patience);
    do {
      if (node.status().map(status -> status.appliedIndex() >= index).orElse(false)) {
        return true;
      }
    } while (deadline.pause());
    return false;
  }

  /**
   * Compares all that the node has applied with what was written.
   *
   * @throws IOException if the node does not answer
   */
  public static Result compare(NodeClient node, Map<String, byte[]> written) throws IOException {
    Set<String> missing = new HashSet<>(written.keySet());
    node.readLocal(
        (key, value) -> {
          if (Arrays.equals(written.get(key), value)) {
            missing.remove(key);
          }
        });
    return new Result(written.size() - missing.size(), missing.stream().findFirst().orElse(""));
  }
}
