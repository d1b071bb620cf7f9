package io.pekkoraft.machine;

import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.message.NodeCommand;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Completes a {@link PreparedCommit} once, on the first thread that needs its outcome. If the
 * background task has not begun yet, the state machine's thread completes the commit itself instead
 * of waiting for that task.
 */
final class BackgroundCommit {
  private final long index;
  private final PreparedCommit prepared;
  private @Nullable NodeCommand report;

  BackgroundCommit(long index, PreparedCommit prepared) {
    this.index = index;
    this.prepared = prepared;
  }

  /**
   * Blocks until the commit is durable or has failed, and returns the message that tells the member
   * the outcome.
   */
  synchronized NodeCommand finish() {
    if (report == null) {
      report = complete();
    }
    return report;
  }

  private NodeCommand complete() {
    try {
      StateCalls.guarded(() -> {
        prepared.complete();
        return prepared;
      });
      return new NodeCommand.SnapshotTaken(index, "", 0, "");
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
  }
}
