package io.pekkoraft.machine;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The state machine and the snapshot storage of a witness, both of which do nothing. They let a
 * witness compact its log like any other member. Its snapshots consist only of a descriptor and
 * have no file.
 */
public class Witness implements MachineAdapter, SnapshotFileAccess {
  private static final byte[] NOTHING = {};

  /** The placeholder for a snapshot without a file. */
  private static final SnapshotFile NO_FILE = new SnapshotFile("", 0, "");

  /** A witness supports every version, because it applies no commands. */
  @Override
  public int version() {
    return Integer.MAX_VALUE;
  }

  @Override
  public void useVersion(int version) {}

  @Override
  public byte[] apply(CommandContext context, LogEntry command) {
    return NOTHING;
  }

  @Override
  public void timer(CommandContext context, String name) {}

  @Override
  public void sessionEnded(CommandContext context, long session) {}

  @Override
  public CompletionStage<?> carryOut(Effect effect) {
    return CompletableFuture.completedStage(null);
  }

  @Override
  public byte[] query(byte[] query) {
    throw new UnsupportedOperationException("a witness has no state");
  }

  @Override
  public void writeSnapshot(OutputStream out) {}

  @Override
  public void restore(long index, InputStream in) {}

  @Override
  public SnapshotFile write(long index, SnapshotFileAccess.Content state) {
    return NO_FILE;
  }

  @Override
  public InputStream open(SnapshotFile file) {
    return InputStream.nullInputStream();
  }
}
