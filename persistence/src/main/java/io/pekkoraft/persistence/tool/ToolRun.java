package io.pekkoraft.persistence.tool;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.LinkRefusedException;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.format.UnsupportedWalVersionException;
import io.pekkoraft.persistence.wal.format.WalException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link LogTool} command. It detects the type of the directory, and checks that the parts
 * of a data directory are consistent.
 */
final class ToolRun {
  /** The subdirectories of a data directory that this tool inspects. */
  private static final List<String> PARTS =
      List.of(StoreDirectories.JOURNAL, StoreDirectories.DESCRIPTORS);

  private static final String IDENTITY = "IDENTITY";
  private static final String INCARNATIONS = "INCARNATIONS";
  private static final String UNFINISHED = "UNFINISHED";
  private static final String GROUP = "group-";
  private static final String STARTED = "STARTED";
  private static final String SNAPSHOTS = "snapshots";

  private final LogAction command;
  private final PrintStream out;
  private final PrintStream err;

  ToolRun(LogAction command, PrintStream out, PrintStream err) {
    this.command = command;
    this.out = out;
    this.err = err;
  }

  /** Runs the command; returns its exit code. */
  int in(Path directory) {
    if (Files.isRegularFile(directory, NOFOLLOW_LINKS)) {
      return problem(
          LogTool.USAGE,
          "["
              + directory
              + "] is a file. Pass the directory that contains it: "
              + commandLineFor(directory.toAbsolutePath().normalize().getParent()));
    }
    try {
      boolean data = isDataDirectory(directory);
      return data ? inDataDirectory(directory) : runOn(directory, false);
    } catch (IOException failure) {
      return failed(directory, failure);
    }
  }

  private static boolean isDataDirectory(Path directory) throws IOException {
    if (Files.isSymbolicLink(directory)) {
      return false;
    }
    return names(directory).stream().anyMatch(n -> n.equals(IDENTITY) || PARTS.contains(n));
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  private int inDataDirectory(Path directory) throws IOException {
    int worst = onIdentity(directory);
    if (worst <= LogTool.DAMAGED && Files.exists(directory.resolve(INCARNATIONS), NOFOLLOW_LINKS)) {
      worst = Math.max(worst, onText(directory, INCARNATIONS));
    }
    if (Files.exists(directory.resolve(UNFINISHED), NOFOLLOW_LINKS)) {
      String why =
          "a node cannot start from [" + directory + "]: bin/raft recover or restore was cut short";
      worst = Math.max(worst, problem(LogTool.DAMAGED, why));
    }
    for (String name : PARTS) {
      Path part = directory.resolve(name);
      if (Files.exists(part, NOFOLLOW_LINKS)) {
        worst = Math.max(worst, runOn(part, true));
      }
    }
    if (command != LogAction.REPAIR) {
      worst = Math.max(worst, onMembers(directory, worst));
    }
    Path journal = directory.resolve(StoreDirectories.JOURNAL);
    if (Files.exists(journal, NOFOLLOW_LINKS) && (worst != LogTool.OK || !isUnused(journal))) {
      return worst;
    }
    return Math.max(worst, withoutLog(directory));
  }

  /**
   * Checks that the identity file is readable. The tool cannot check whether it is the right
   * identity for the node; the node checks that when it starts.
   */
  private int onIdentity(Path directory) {
    Path identity = directory.resolve(IDENTITY);
    if (!Files.exists(identity, NOFOLLOW_LINKS)) {
      return note(
          "["
              + identity
              + "] is not there: if this is a node's data directory, its members can only come back"
              + " as new ones, unless the file is put back");
    }
    return onText(directory, IDENTITY);
  }

  private int onText(Path directory, String file) {
    try (DirectoryStorage storage = DirectoryStorage.openExisting(directory)) {
      String unused = DurableText.read(storage, file);
      return LogTool.OK;
    } catch (IllegalArgumentException damaged) {
      return problem(
          LogTool.DAMAGED,
          "["
              + directory.resolve(file)
              + "] is damaged: "
              + damaged.getMessage()
              + ". The members of this directory can only come back as new ones");
    } catch (IOException failure) {
      return failed(directory, failure);
    }
  }

  /**
   * Checks that each member's log, snapshot descriptor and snapshot files are consistent with each
   * other.
   *
   * @param before the worst exit code from checking the subdirectories separately
   */
  private int onMembers(Path directory, int before) {
    StoredMembers members = new StoredMembers(err);
    List<Path> groups;
    try {
      // A code above DAMAGED means that a directory is unreadable, which has already been reported.
      if (before <= LogTool.DAMAGED) {
        members.read(directory);
      }
      groups = groups(directory);
    } catch (IOException failure) {
      return failed(directory, failure);
    }
    int worst = members.code();
    List<NeededSnapshot> needed = members.needed();
    for (Path group : groups) {
      List<NeededSnapshot> neededHere =
          needed.stream().filter(snapshot -> snapshot.group().equals(nameOf(group))).toList();
      worst = Math.max(worst, onGroup(group, neededHere));
      @Nullable Path trace = trace(group);
      if (trace != null && members.isWithout(nameOf(group))) {
        worst = Math.max(worst, withoutLog(directory, trace));
      }
    }
    for (NeededSnapshot snapshot : needed) {
      Path group = directory.resolve(GROUP + snapshot.group());
      if (!groups.contains(group)) {
        worst = Math.max(worst, withoutGroup(directory, group, snapshot));
      }
    }
    return worst;
  }

  private static String nameOf(Path group) {
    return String.valueOf(group.getFileName()).substring(GROUP.length());
  }

  private int onGroup(Path group, List<NeededSnapshot> needed) {
    // Reject the path if it is a link, a plain file or a directory that is in use. A starting node
    // does the same.
    try (DirectoryStorage storage = DirectoryStorage.openExisting(group)) {
      List<String> unused = storage.list();
    } catch (IOException failure) {
      return failed(group, failure);
    }
    Path snapshots = group.resolve(SNAPSHOTS);
    if (Files.exists(snapshots, NOFOLLOW_LINKS)) {
      return runOn(snapshots, true, needed);
    }
    int worst = LogTool.OK;
    for (NeededSnapshot snapshot : needed) {
      String missing = SnapshotFileCommands.missing(snapshots, snapshot, false);
      worst = problem(LogTool.DAMAGED, missing);
    }
    return worst;
  }

  /**
   * Reports a missing group directory. This is an error only if the data directory has an identity
   * file. A directory without one may have been laid out by the application, which may store
   * snapshots elsewhere.
   */
  private int withoutGroup(Path directory, Path group, NeededSnapshot snapshot) {
    Path snapshots = group.resolve(SNAPSHOTS);
    if (Files.exists(directory.resolve(IDENTITY), NOFOLLOW_LINKS)) {
      return problem(LogTool.DAMAGED, SnapshotFileCommands.missing(snapshots, snapshot, false));
    }
    return note(
        "["
            + snapshots
            + "] does not exist, so the snapshot files of ["
            + snapshot.persistenceId()
            + "] were not checked");
  }

  private static List<Path> groups(Path directory) throws IOException {
    return names(directory).stream()
        .filter(name -> name.startsWith(GROUP))
        .map(directory::resolve)
        .toList();
  }

  private static boolean isUnused(Path directory) throws IOException {
    try (DirectoryStorage storage = DirectoryStorage.openExisting(directory)) {
      return storage.list().isEmpty();
    }
  }

  /**
   * Reports an empty or missing journal directory. Either the node is new, or its log is stored
   * elsewhere, or the log is lost.
   */
  private int withoutLog(Path directory) throws IOException {
    List<Path> groups = groups(directory);
    for (Path group : groups) {
      @Nullable Path trace = trace(group);
      if (trace != null) {
        return withoutLog(directory, trace);
      }
    }
    String seen = "[" + directory + "]: no group was started here, and no log was written";
    return note(
        groups.isEmpty()
            ? seen
            : seen
                + ", as far as can be seen. But there is a directory for "
                + groups.stream().map(ToolRun::nameOf).toList()
                + ": if this node was a member of such a group, both its log and its STARTED marker"
                + " are lost. In that case, restore the missing files before you start the node");
  }

  /**
   * @param trace the file that proves that a log existed
   */
  private int withoutLog(Path directory, Path trace) {
    return problem(
        LogTool.DAMAGED,
        "["
            + directory.resolve(StoreDirectories.JOURNAL)
            + "] holds no log of a group in which this node takes part ("
            + directory.relativize(trace)
            + "). If the log is not elsewhere (pekko-raft.persistence.journal.directory, or another"
            + " pekko-raft.journal-plugin), it is lost, and the member cannot start"
            + " (NEEDS_READMISSION). If the directory was moved, move it back. Otherwise the member"
            + " can only come back as a new one");
  }

  /** Returns a hint for a user who has passed the parent of several data directories. */
  private static String dataDirectoriesIn(Path directory) throws IOException {
    try (Stream<Path> below = Files.list(directory)) {
      List<String> found =
          below
              .filter(path -> Files.isDirectory(path.resolve(StoreDirectories.JOURNAL)))
              .map(path -> directory.resolve(path.getFileName()).toString())
              .sorted()
              .toList();
      return found.isEmpty() ? "" : ". Data directories below it: " + String.join(", ", found);
    }
  }

  /** Returns a path that proves that this node was a member of the group, or null. */
  private static @Nullable Path trace(Path group) {
    Path started = group.resolve(STARTED);
    if (Files.exists(started, NOFOLLOW_LINKS)) {
      return started;
    }
    Path snapshots = group.resolve(SNAPSHOTS);
    try {
      boolean some = Files.isDirectory(snapshots, NOFOLLOW_LINKS) && !isUnused(snapshots);
      return some ? snapshots : null;
    } catch (IOException cannotLook) {
      return null; // The I/O error has already been reported.
    }
  }

  private int runOn(Path directory, boolean part) {
    return runOn(directory, part, List.of());
  }

  /**
   * @param part whether the directory is part of a data directory, and may therefore be empty
   * @param needed the snapshots that must exist, if this is a directory of snapshot files
   */
  private int runOn(Path directory, boolean part, List<NeededSnapshot> needed) {
    try (DirectoryStorage storage = open(directory)) {
      JournalCommands journal = new JournalCommands(directory, storage, out, err);
      if (journal.isApplicable()) {
        return journal.run(command);
      }
      SnapshotCommands snapshots = new SnapshotCommands(directory, storage, out, err);
      if (snapshots.isApplicable()) {
        return snapshots.run(command);
      }
      SnapshotFileCommands files = new SnapshotFileCommands(directory, storage, needed, out, err);
      if (files.isApplicable()) {
        return files.run(command);
      }
      List<String> names = storage.list();
      if (part && names.isEmpty()) {
        return note("[" + directory + "]: nothing is stored in it");
      }
      return problem(
          LogTool.USAGE,
          "["
              + directory
              + "] "
              + (names.isEmpty()
                  ? "holds no files"
                  : "holds neither a log nor snapshots; it contains "
                      + names.subList(0, Math.min(3, names.size())))
              + ". Name a node's data directory, or its journal, snapshot-descriptors or"
              + " group-NAME/snapshots"
              + dataDirectoriesIn(directory));
    } catch (UnsupportedWalVersionException newer) {
      return problem(LogTool.NEWER_FORMAT, "[" + directory + "]: " + newer.getMessage());
    } catch (WalException foreign) {
      return problem(LogTool.USAGE, String.valueOf(foreign.getMessage()));
    } catch (IOException failure) {
      return failed(directory, failure);
    }
  }

  /**
   * Prints a note. The note goes to standard error if the command writes JSON to standard output.
   */
  private int note(String text) {
    (command.printsLines() ? err : out).println(text);
    return LogTool.OK;
  }

  private DirectoryStorage open(Path directory) throws IOException {
    return command == LogAction.REPAIR
        ? DirectoryStorage.openExistingForRepair(directory)
        : DirectoryStorage.openExisting(directory);
  }

  private int failed(Path directory, IOException failure) {
    if (failure instanceof DirectoryInUseException) {
      return problem(
          LogTool.IN_USE,
          "["
              + directory
              + "] is in use by a process. Stop the node, or look at a copy: cp -r --sparse=always "
              + directory
              + " COPY");
    }
    if (failure instanceof LinkRefusedException) {
      return problem(
          LogTool.IO_ERROR,
          failure.getMessage()
              + ". A node cannot start with this link. To inspect the link's target, pass that"
              + " path");
    }
    if (failure instanceof NotDirectoryException) {
      return problem(
          LogTool.IO_ERROR,
          "[" + directory + "] is not a directory, so the node cannot start. Move it away");
    }
    if (failure instanceof NoSuchFileException && !Files.exists(directory, NOFOLLOW_LINKS)) {
      return problem(LogTool.USAGE, "[" + directory + "] does not exist");
    }
    return problem(LogTool.IO_ERROR, "[" + directory + "]: " + reason(failure));
  }

  private static String reason(IOException failure) {
    String message = String.valueOf(failure.getMessage());
    boolean denied =
        failure instanceof AccessDeniedException || message.endsWith("(Permission denied)");
    if (denied) {
      String file = message.replace(" (Permission denied)", "");
      return "no permission for [" + file + "]. Run log-tool as the owner, or on a copy";
    }
    return failure instanceof FileSystemException ? failure.toString() : message;
  }

  private String commandLineFor(@Nullable Path directory) {
    String options = command == LogAction.REPAIR ? " --torn-tail " : " ";
    return "log-tool " + command.name().toLowerCase(Locale.ROOT) + options + directory;
  }

  private int problem(int code, String text) {
    out.flush();
    err.println("log-tool: " + text);
    return code;
  }
}
