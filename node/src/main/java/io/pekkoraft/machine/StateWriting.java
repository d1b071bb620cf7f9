package io.pekkoraft.machine;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.SnapshotFileAccess.Content;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a snapshot for an {@link Applier}. If the state machine can capture its state, the
 * snapshot is written in the background while later commands are applied; otherwise it is written
 * at once. Called between two commands.
 */
final class StateWriting {
  private static final Logger LOG = LoggerFactory.getLogger(StateWriting.class);

  /**
   * A snapshot can be written as a list of files only if the session table is at most this large.
   * The list embeds the table and is limited to 256 MiB. With a larger table, the snapshot is
   * written as a stream.
   */
  private static final long MAX_SESSION_BYTES_IN_LIST = 192L << 20;

  /** One step of writing the state, which calls the application's code. */
  interface Step<T> {
    @Nullable T run() throws IOException;
  }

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
      if (mayBeList
          && own.sessions().bytes() <= MAX_SESSION_BYTES_IN_LIST
          && machine.store() instanceof FileBackedState store
          && beginList(store, index, own, background)) {
        return null;
      }
      CapturedState captured = capture();
      if (captured == null) {
        return written(index, out -> writeAtOnce(own, out));
      }
      Content capturedProtocolState = captured(own);
      isWritingInBackground.set(true);
      background.accept(() -> writeInBackground(index, capturedProtocolState, captured));
      return null;
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e);
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
  }

  private @Nullable CapturedState capture() throws IOException {
    try {
      return guarded(machine::capture);
    } catch (IOException e) {
      throw UnwritableStateException.unlessPostponed(e);
    }
  }

  /** Returns false if the state machine wants its snapshot written as a stream. */
  private boolean beginList(
      FileBackedState store,
      long index,
      ProtocolState own,
      Consumer<Supplier<NodeCommand>> background)
      throws IOException {
    ByteArrayOutputStream protocolState = new ByteArrayOutputStream();
    SessionSnapshot.write(own, protocolState, out -> {});
    CapturedFiles captured = guarded(store::captureFiles);
    if (captured == null) {
      return false;
    }
    isWritingInBackground.set(true);
    background.accept(() -> writeList(index, protocolState.toByteArray(), captured));
    return true;
  }

  private NodeCommand writeList(long index, byte[] protocolState, CapturedFiles captured) {
    try {
      return report(
          index, () -> guarded(() -> files.writeList(index, protocolState, captured.files())));
    } finally {
      UserCode.run(captured::close, e -> LOG.warn("CapturedFiles.close threw", e));
      isWritingInBackground.set(false);
    }
  }

  /**
   * Serializes the initial state. Returns null on failure, in which case only a restart can restore
   * that state.
   */
  byte @Nullable [] inMemory(ProtocolState own) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      writeAtOnce(own, out);
      return out.toByteArray();
    } catch (IOException e) {
      LOG.warn(
          "The state machine cannot write its empty state. If a command is skipped before the first"
              + " snapshot, this process has to be restarted.",
          e);
      return null;
    }
  }

  /** Runs on another thread, so it must not access state that commands change. */
  private NodeCommand writeInBackground(
      long index, @Nullable Content capturedProtocolState, CapturedState captured) {
    try {
      return written(
          index,
          out ->
              guarded(
                  () -> {
                    SessionSnapshot.write(capturedProtocolState, out, captured::writeTo);
                    return out;
                  }));
    } finally {
      UserCode.run(captured::close, e -> LOG.warn("CapturedState.close threw", e));
      isWritingInBackground.set(false);
    }
  }

  private NodeCommand written(long index, Content state) {
    return report(index, () -> files.write(index, out -> WatchedOutput.write(state, out)));
  }

  private static NodeCommand report(long index, Step<SnapshotFile> writing) {
    try {
      SnapshotFile file = Objects.requireNonNull(writing.run());
      return new NodeCommand.SnapshotTaken(index, file.name(), file.length(), file.contentHash());
    } catch (IOException e) {
      return new NodeCommand.SnapshotNotTaken(e); // the previous snapshot is intact
    } catch (VirtualMachineError fatal) {
      return new NodeCommand.StateMachineFailed(index, fatal);
    }
  }

  private void writeAtOnce(ProtocolState own, OutputStream out) throws IOException {
    guarded(
        () -> {
          SessionSnapshot.write(own, out, machine::writeSnapshot);
          return out;
        });
  }

  /**
   * Captures the protocol state now, so that it matches the captured state of the state machine.
   */
  private static @Nullable Content captured(ProtocolState own) throws IOException {
    return own.isNew() ? null : own.capture();
  }

  /**
   * @throws IOException if the step fails. Any other non-fatal exception is wrapped in an {@code
   *     IOException}, because a failed write leaves the state intact and need not stop the member
   */
  static <T> @Nullable T guarded(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      throw new IOException("the state machine cannot write its state: " + e, e);
    }
  }
}
