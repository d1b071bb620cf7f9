package io.pekkoraft.persistence.tool;

import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.snapshot.ResultFile;
import io.pekkoraft.persistence.snapshot.SnapshotFileInspection;
import io.pekkoraft.persistence.snapshot.SnapshotFileInspection.File;
import io.pekkoraft.persistence.snapshot.SnapshotFileInspection.Kind;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link LogTool} commands for a state machine's snapshot files. */
final class SnapshotFileCommands {
  private final Path directory;
  private final Storage storage;
  private final List<NeededSnapshot> needed;
  private final PrintStream out;
  private final PrintStream err;

  /**
   * @param needed the snapshots that the members' logs are known to depend on
   */
  SnapshotFileCommands(
      Path directory,
      Storage storage,
      List<NeededSnapshot> needed,
      PrintStream out,
      PrintStream err) {
    this.directory = directory;
    this.storage = storage;
    this.needed = needed;
    this.out = out;
    this.err = err;
  }

  boolean isApplicable() throws IOException {
    return !needed.isEmpty()
        || SnapshotFileInspection.isApplicable(storage)
        || storage.list().stream().anyMatch(List.of(ResultFile.FILE, StoredVerdict.FILE)::contains);
  }

  int run(LogAction command) throws IOException {
    List<File> files = SnapshotFileInspection.inspect(storage);
    boolean asLines = command.printsLines();
    if (!asLines) {
      out.printf(
          "snapshot files [%s]: %d, %d of them damaged%n",
          directory,
          files.stream().filter(file -> file.kind() == Kind.SNAPSHOT).count(),
          files.stream().filter(file -> file.defect() != null && !file.newer()).count());
    }
    int worst = LogTool.OK;
    for (File file : files) {
      if (asLines) {
        out.println(line(file));
      } else {
        remark(file);
      }
      out.flush();
      worst = Math.max(worst, reportDefect(file));
    }
    for (NeededSnapshot snapshot : needed) {
      worst = Math.max(worst, lookFor(snapshot, files));
    }
    return worst;
  }

  private static JsonLine line(File file) {
    JsonLine line = new JsonLine().with("file", file.name()).with("size", file.bytes());
    if (file.defect() != null) {
      return line.with("offset", file.offset()).with("damage", file.defect());
    }
    return switch (file.kind()) {
      case SNAPSHOT ->
          line.with("snapshotIndex", file.index())
              .with("snapshotBytes", file.length())
              .with("contentHash", file.contentHash());
      case LISTED -> line.with("listed", true);
      case PUT_ASIDE -> line.with("putAside", true);
      case UNFINISHED -> line.with("leftOver", true);
      case FOREIGN ->
          line.with(
              isVerdict(file) ? "contradicted" : hasResults(file) ? "results" : "foreign", true);
    };
  }

  private static boolean isVerdict(File file) {
    return file.name().equals(StoredVerdict.FILE);
  }

  private static boolean hasResults(File file) {
    return file.name().equals(ResultFile.FILE);
  }

  /** Prints an informational note about the file, if there is one. */
  private void remark(File file) {
    String remark =
        switch (file.kind()) {
          case UNFINISHED ->
              "is a left-over of an unfinished snapshot, which the next start deletes"
                  + " unless its transfer can be resumed";
          case LISTED -> "";
          case PUT_ASIDE -> "was found damaged by an earlier start and put aside; nothing uses it";
          case FOREIGN ->
              isVerdict(file)
                  ? "records that other members have contradicted a result of this member"
                  : hasResults(file) ? "" : "is not a pekko-raft file; it is left alone";
          case SNAPSHOT ->
              needed.isEmpty() || neededAs(file) != null
                  ? ""
                  : "is not needed by any log; a later snapshot will replace it";
        };
    if (!remark.isEmpty()) {
      out.printf("  [%s] %s%n", file.name(), remark);
    }
  }

  private @Nullable NeededSnapshot neededAs(File file) {
    return needed.stream()
        .filter(snapshot -> snapshot.descriptor().file().equals(file.name()))
        .findFirst()
        .orElse(null);
  }

  /** Prints the file's defect, if any, and returns the exit code. */
  private int reportDefect(File file) {
    NeededSnapshot snapshot = neededAs(file);
    if (file.newer()) {
      return problem(LogTool.NEWER_FORMAT, "[" + directory + "]: " + file.defect());
    }
    String defect = file.defect() == null ? difference(file, snapshot) : file.defect();
    if (defect == null) {
      return LogTool.OK;
    }
    String consequence;
    if (snapshot != null) {
      consequence = snapshot.consequence();
    } else if (needed.isEmpty()) {
      consequence =
          "A member that needs this file cannot start. To find out whether one needs it, verify the"
              + " whole data directory. "
              + NeededSnapshot.ADVICE;
    } else {
      consequence = "No log depends on it, so the node starts without it. Check the disk";
    }
    return problem(
        LogTool.DAMAGED,
        "snapshot file ["
            + directory.resolve(file.name())
            + "], offset "
            + file.offset()
            + ": "
            + defect
            + ". "
            + consequence);
  }

  private static @Nullable String difference(File file, @Nullable NeededSnapshot snapshot) {
    if (snapshot == null) {
      return null;
    }
    SnapshotDescriptor descriptor = snapshot.descriptor();
    boolean same =
        descriptor.length() == file.length() && descriptor.contentHash().equals(file.contentHash());
    return same
        ? null
        : "it has "
            + file.length()
            + " bytes and hash "
            + file.contentHash()
            + ", its descriptor says "
            + descriptor.length()
            + " and "
            + descriptor.contentHash();
  }

  private int lookFor(NeededSnapshot snapshot, List<File> files) {
    String name = snapshot.descriptor().file();
    if (files.stream().anyMatch(file -> file.name().equals(name))) {
      return LogTool.OK;
    }
    boolean putAside =
        files.stream()
            .anyMatch(file -> file.kind() == Kind.PUT_ASIDE && file.name().startsWith(name));
    return problem(LogTool.DAMAGED, missing(directory, snapshot, putAside));
  }

  static String missing(Path directory, NeededSnapshot snapshot, boolean putAside) {
    return "snapshot file ["
        + directory.resolve(snapshot.descriptor().file())
        + "] is missing"
        + (putAside ? " (an earlier start has found it damaged and put it aside)" : "")
        + ". "
        + snapshot.consequence();
  }

  private int problem(int code, String text) {
    err.println("log-tool: " + text);
    return code;
  }
}
