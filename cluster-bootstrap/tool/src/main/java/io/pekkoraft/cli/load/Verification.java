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
   * The result of checking one node.
   *
   * @param found how many keys have the value that was written
   * @param missing one key that is absent or has another value; empty if there is none
   */
  public record Result(int found, String missing) {}

  /** Waits until the node has applied an index. Returns false on timeout. */
  public static boolean awaitApplied(NodeClient node, long index, Duration timeout) {
    Deadline deadline = Deadline.in(timeout);
    do {
      if (node.status().map(status -> status.appliedIndex() >= index).orElse(false)) {
        return true;
      }
    } while (deadline.pause());
    return false;
  }

  /**
   * Compares the node's local state with the written pairs.
   *
   * @throws IOException if the node does not answer
   */
  public static Result compare(NodeClient node, Map<String, byte[]> written) throws IOException {
    Set<String> missing = new HashSet<>(written.keySet());
    node.readLocal((key, value) -> {
      if (Arrays.equals(written.get(key), value)) {
        missing.remove(key);
      }
    });
    return new Result(written.size() - missing.size(), missing.stream().findFirst().orElse(""));
  }
}
