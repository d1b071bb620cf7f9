package io.pekkoraft.machine;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.SnapshotFileAccess.Content;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that goes into one snapshot, in one of the three forms that a state machine offers. */
abstract class SnapshotSource {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotSource.class);

  /**
   * A snapshot can be written as a list of files only if the session table is at most this large.
   * The list embeds the table and is limited to 256 MiB. With a larger table, the snapshot is
   * written as a stream.
   */
  private static final long MAX_SESSION_BYTES_IN_LIST = 192L << 20;

  private SnapshotSource() {}

  /**
   * Returns the first form that the state machine offers: a list of files, a captured state, or the
   * live state. Called between two commands.
   *
   * @param mayBeList whether a {@link FileBackedState} is asked for its files
   */
  static SnapshotSource of(MachineAdapter machine, ProtocolState own, boolean mayBeList)
      throws IOException {
    if (mayBeList
        && own.sessions().bytes() <= MAX_SESSION_BYTES_IN_LIST
        && machine.store() instanceof FileBackedState store) {
      ByteArrayOutputStream protocolState = new ByteArrayOutputStream();
      SessionSnapshot.write(own, protocolState, out -> {});
      CapturedFiles files = StateCalls.guarded(store::captureFiles);
      if (files != null) {
        return new Listed(protocolState, files);
      }
    }
    CapturedState captured = capture(machine);
    if (captured == null) {
      return new Live(machine, own);
    }
    try {
      // The protocol state is captured now as well, so that both parts belong to the same index.
      Content capturedProtocolState = own.isNew() ? null : own.capture();
      return new Captured(capturedProtocolState, captured);
    } catch (Throwable e) {
      release(captured); // the copy of large tables can exhaust the heap
      throw e;
    }
  }

  private static void release(CapturedState state) {
    UserCode.run(state::close, e -> LOG.warn("CapturedState.close threw", e));
  }

  private static @Nullable CapturedState capture(MachineAdapter machine) throws IOException {
    try {
      return StateCalls.guarded(machine::capture);
    } catch (IOException e) {
      throw UnwritableStateException.unlessPostponed(e);
    }
  }

  /**
   * Whether later commands leave this source unchanged, so that another thread can write it.
   * Otherwise it must be written before the next command.
   */
  abstract boolean isCaptured();

  abstract SnapshotFile write(SnapshotFileAccess files, long index) throws IOException;

  /** Releases what the state machine has captured. */
  abstract void close();

  /** The state itself, which the next command changes. */
  static final class Live extends SnapshotSource {
    private final MachineAdapter machine;
    private final ProtocolState own;

    Live(MachineAdapter machine, ProtocolState own) {
      this.machine = machine;
      this.own = own;
    }

    @Override
    boolean isCaptured() {
      return false;
    }

    @Override
    SnapshotFile write(SnapshotFileAccess files, long index) throws IOException {
      return files.write(index, out -> WatchedOutput.write(this::writeTo, out));
    }

    /**
     * Serializes the initial state. Returns null on failure, in which case only a restart can
     * restore that state.
     */
    byte @Nullable [] inMemory() {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      try {
        writeTo(out);
        return out.toByteArray();
      } catch (IOException e) {
        LOG.warn(
            "The state machine cannot write its empty state. If a command is skipped before the"
                + " first snapshot, this process has to be restarted.",
            e);
        return null;
      }
    }

    private void writeTo(OutputStream out) throws IOException {
      StateCalls.guarded(() -> {
        SessionSnapshot.write(own, out, machine::writeSnapshot);
        return out;
      });
    }

    @Override
    void close() {}
  }

  /** A state that the state machine has captured, and writes as a stream. */
  private static final class Captured extends SnapshotSource {
    private final @Nullable Content protocolState;
    private final CapturedState state;

    Captured(@Nullable Content protocolState, CapturedState state) {
      this.protocolState = protocolState;
      this.state = state;
    }

    @Override
    boolean isCaptured() {
      return true;
    }

    @Override
    SnapshotFile write(SnapshotFileAccess files, long index) throws IOException {
      return files.write(index, out -> WatchedOutput.write(this::writeTo, out));
    }

    private void writeTo(OutputStream out) throws IOException {
      StateCalls.guarded(() -> {
        SessionSnapshot.write(protocolState, out, state::writeTo);
        return out;
      });
    }

    @Override
    void close() {
      release(state);
    }
  }

  /** The captured files of a store. The snapshot is a list of them. */
  private static final class Listed extends SnapshotSource {
    private final ByteArrayOutputStream protocolState;
    private final CapturedFiles captured;

    Listed(ByteArrayOutputStream protocolState, CapturedFiles captured) {
      this.protocolState = protocolState;
      this.captured = captured;
    }

    @Override
    boolean isCaptured() {
      return true;
    }

    @Override
    SnapshotFile write(SnapshotFileAccess files, long index) throws IOException {
      return Objects.requireNonNull(
          StateCalls.guarded(
              () -> files.writeList(index, protocolState.toByteArray(), captured.files())));
    }

    @Override
    void close() {
      UserCode.run(captured::close, e -> LOG.warn("CapturedFiles.close threw", e));
    }
  }
}
