package io.pekkoraft.persistence.tool;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.snapshot.SnapshotInspection;
import io.pekkoraft.persistence.snapshot.SnapshotInspection.Snapshot;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/** The {@link LogTool} commands for the directory of the Pekko snapshot store. */
final class SnapshotCommands {
  private final Path directory;
  private final Storage storage;
  private final PrintStream out;
  private final PrintStream err;

  SnapshotCommands(Path directory, Storage storage, PrintStream out, PrintStream err) {
    this.directory = directory;
    this.storage = storage;
    this.out = out;
    this.err = err;
  }

  boolean isApplicable() throws IOException {
    return !SnapshotInspection.inspect(storage).isEmpty();
  }

  int run(LogAction command) throws IOException {
    List<Snapshot> snapshots = SnapshotInspection.inspect(storage);
    List<Snapshot> damaged = snapshots.stream().filter(one -> one.defect() != null).toList();
    if (command.printsLines()) {
      snapshots.forEach(snapshot -> out.println(line(snapshot)));
    } else {
      out.printf(
          "snapshots [%s]: %d stored, %d of them damaged%n",
          directory, snapshots.size(), damaged.size());
    }
    out.flush();
    for (Snapshot snapshot : damaged) {
      err.printf(
          "log-tool: stored snapshot [%s], offset 0: %s%s%n",
          directory.resolve(snapshot.file()),
          snapshot.defect(),
          snapshot.newer()
              ? ""
              : ". The node skips it, and uses an older snapshot if there is one. To see the"
                  + " consequences, verify the whole data directory");
    }
    if (damaged.stream().anyMatch(Snapshot::newer)) {
      return LogTool.NEWER_FORMAT;
    }
    return damaged.isEmpty() ? LogTool.OK : LogTool.DAMAGED;
  }

  private static JsonLine line(Snapshot snapshot) {
    JsonLine line = new JsonLine().with("file", snapshot.file());
    if (snapshot.defect() != null) {
      return line.with("damage", snapshot.defect());
    }
    line.with("persistenceId", snapshot.persistenceId())
        .with("sequenceNr", snapshot.sequenceNr())
        .with("timestamp", snapshot.timestamp());
    StoredEvents.describe(snapshot.serializerId(), snapshot.manifest(), snapshot.bytes(), line);
    return line;
  }
}
