package io.pekkoraft.machine;

import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the snapshots of an {@link Applier}, one at a time, and turns each result into a message
 * for the member. A {@link SnapshotSource} that is captured is written in the background while
 * later commands are applied, and any other at once. Called between two commands.
 */
final class StateWriting {
  private final MachineAdapter machine;
  private final SnapshotFileAccess files;

  /** True while a background task writes a captured state. */
  private final AtomicBoolean isWritingInBackground = new AtomicBoolean();

  StateWriting(MachineAdapter machine, SnapshotFileAccess files) {
    this.machine = machine;
    this.files = files;
  }

  /**
   * Writes a snapshot file.
   *
   * @param index the last applied entry
   * @param mayBeList whether a {@link FileBackedState} is asked for its files
   * @return the message that tells the member the result, or null if the background task will
   *     return that message
   */
  @Nullable NodeCommand write(
      long index,
      ProtocolState own,
      boolean mayBeList,
      Consumer<Supplier<NodeCommand>> background) {
    if (isWritingInBackground.get()) {
      return new NodeCommand.SnapshotNotTaken(
          new SnapshotLaterException("another snapshot is still being written"));
    }
    try {
      SnapshotSource source = SnapshotSource.of(machine, own, mayBeList);
      if (!source.isCaptured()) {
        return writeNow(index, source);
      }
      isWritingInBackground.set(true);
      background.accept(() -> writeInBackground(index, source));
      return null;
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
  }

  private NodeCommand writeInBackground(long index, SnapshotSource source) {
    try {
      return writeNow(index, source);
    } finally {
      source.close();
      isWritingInBackground.set(false);
    }
  }

  private NodeCommand writeNow(long index, SnapshotSource source) {
    try {
      SnapshotFile file = source.write(files, index);
      return new NodeCommand.SnapshotTaken(index, file.name(), file.length(), file.contentHash());
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e); // the previous snapshot is intact
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
  }
}
