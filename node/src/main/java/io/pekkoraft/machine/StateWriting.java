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
 * Writes a snapshot for an {@link Applier}. If the state machine can capture its state, it is
 * written in the background while later commands are applied; otherwise it is written at once.
 * Called between two commands.
 */
final class StateWriting {
  private static final Logger LOG = LoggerFactory.getLogger(StateWriting.class);

  /** A list of files holds the protocol state, and has at most 256 MiB. A stream has no limit. */
  private static final long MOST_SESSION_BYTES_IN_LIST = 192L << 20;

  /** What the application's code does when its state is written. */
  interface Step<T> {
    @Nullable T run() throws IOException;
  }

  private final MachineAdapter machine;
  private final SnapshotFileAccess files;

  /** A captured state is not closed yet. */
  private final AtomicBoolean writesBeside = new AtomicBoolean();

  StateWriting(MachineAdapter machine, SnapshotFileAccess files) {
    this.machine = machine;
    this.files = files;
  }

  /**
   * Makes the file of a snapshot.
   *
   * @param index of the last entry that was applied
   * @param mayBeList whether a {@link FileBackedState} is asked for its files
   * @return null if {@code beside} was given the writing, which then has the report
   */
  @Nullable NodeCommand write(
      long index, ProtocolState own, boolean mayBeList, Consumer<Supplier<NodeCommand>> beside) {
    if (writesBeside.get()) {
      return new NodeCommand.SnapshotNotTaken(
          new SnapshotLaterException("one is still being written"));
    }
    try {
      if (mayBeList
          && own.sessions().bytes() <= MOST_SESSION_BYTES_IN_LIST
          && machine.store() instanceof FileBackedState store
          && beginList(store, index, own, beside)) {
        return null;
      }
      CapturedState captured = capture();
      if (captured == null) {
        return written(index, out -> writeAtOnce(own, out));
      }
      Content ownThen = captured(own);
      writesBeside.set(true);
      beside.accept(() -> writeBeside(index, ownThen, captured));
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
      FileBackedState store, long index, ProtocolState own, Consumer<Supplier<NodeCommand>> beside)
      throws IOException {
    ByteArrayOutputStream protocolState = new ByteArrayOutputStream();
    SessionSnapshot.write(own, protocolState, out -> {});
    CapturedFiles captured = guarded(store::captureFiles);
    if (captured == null) {
      return false;
    }
    writesBeside.set(true);
    beside.accept(() -> writeList(index, protocolState.toByteArray(), captured));
    return true;
  }

  private NodeCommand writeList(long index, byte[] protocolState, CapturedFiles captured) {
    try {
      return report(
          index, () -> guarded(() -> files.writeList(index, protocolState, captured.files())));
    } finally {
      UserCode.run(captured::close, e -> LOG.warn("CapturedFiles.close threw", e));
      writesBeside.set(false);
    }
  }

  /** Null if the state machine cannot write it; then no way leads back to it but a restart. */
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

  /** By another thread: touches nothing that commands change. */
  private NodeCommand writeBeside(long index, @Nullable Content ownThen, CapturedState captured) {
    try {
      return written(
          index,
          out ->
              guarded(
                  () -> {
                    SessionSnapshot.write(ownThen, out, captured::writeTo);
                    return out;
                  }));
    } finally {
      UserCode.run(captured::close, e -> LOG.warn("CapturedState.close threw", e));
      writesBeside.set(false);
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
      return new NodeCommand.SnapshotNotTaken(e); // what was there before is untouched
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

  /** What stands beside the state machine's state belongs to the same entry. */
  private static @Nullable Content captured(ProtocolState own) throws IOException {
    return own.isNew() ? null : own.capture();
  }

  /**
   * @throws IOException also in place of whatever the state machine throws, unless that is fatal:
   *     its state is as it was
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
