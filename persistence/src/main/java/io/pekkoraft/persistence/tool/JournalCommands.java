package io.pekkoraft.persistence.tool;

import io.pekkoraft.log.Printable;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.wal.format.UnsupportedWalVersionException;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import io.pekkoraft.persistence.wal.inspection.TornTail;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;

/** The {@link LogTool} commands for a write-ahead log. */
final class JournalCommands {
  private static final String STORE_FILE = "store";

  private final Path directory;
  private final LogInspection log;
  private final PrintStream out;
  private final PrintStream err;

  JournalCommands(Path directory, Storage storage, PrintStream out, PrintStream err) {
    this.directory = directory;
    this.log = LogInspection.of(storage);
    this.out = out;
    this.err = err;
  }

  boolean isApplicable() throws IOException {
    return log.isLog();
  }

  /**
   * @throws WalException if the log has a newer format, or the directory is not a log
   */
  int run(LogAction command) throws IOException {
    try {
      return switch (command) {
        case DUMP -> dump();
        case STATS -> stats();
        case REPAIR -> repair();
        case VERIFY -> verify();
      };
    } catch (WalDamagedException damage) {
      out.flush();
      return report(damage, command == LogAction.DUMP);
    }
  }

  /**
   * Prints each damaged place in the log, the effect on the node's next start, and advice for the
   * operator.
   */
  private int report(WalDamagedException firstDamage, boolean dumped) throws IOException {
    try {
      LogInspection.Salvage salvage = log.salvage(firstDamage);
      salvage.damage().forEach(this::print);
      if (salvage.lost().isEmpty()) {
        err.println(
            "  No events are lost. The next start recovers all events, and keeps the damaged file"
                + " with the suffix .damaged. Check the disk.");
      } else {
        explain(salvage, dumped);
      }
    } catch (WalException refused) {
      print(firstDamage);
      err.println(
          "  Such a log is not opened. The next start sets all of its files aside, and the"
              + " members in it come back as new ones. With pekko-raft.node.readmission ="
              + " by-operator, they stay inactive instead. Until that start, "
              + (firstDamage.file().equals(STORE_FILE)
                  ? "that file can be put back from a copy of this directory: it identifies the"
                      + " store, and never changes."
                  : "files that were moved away can be moved back."));
    }
    return LogTool.DAMAGED;
  }

  private void explain(LogInspection.Salvage salvage, boolean dumped) {
    err.println(
        "  The next start serves the intact ids, and refuses these ids, which may have lost events"
            + " (NEEDS_REPAIR):");
    salvage.lost().forEach(id -> err.println("    " + Printable.of(owner(id))));
    err.println(
        "  Their members come back as new members. With pekko-raft.node.readmission = by-operator,"
            + " they stay inactive until an operator removes them and lets them join again. Copy"
            + " the directory before anything else. A file that is missing or was truncated can be"
            + " put back, but only before the next start, which records the loss permanently."
            + (dumped ? "" : " What can still be read: log-tool dump " + directory));
  }

  private void print(WalDamagedException damage) {
    err.printf(
        "log-tool: log [%s] is damaged: file [%s], offset %d: %s%n",
        directory, directory.resolve(damage.file()), damage.offset(), damage.reason());
  }

  private static String owner(String id) {
    return id.isEmpty() ? "ids that the log does not know" : "[" + id + "]";
  }

  private int verify() throws IOException {
    LogInspection.Contents contents = log.verify();
    long events = contents.ids().stream().mapToLong(LogInspection.PersistenceId::events).sum();
    out.printf(
        "log [%s]: %d segments, %d persistence ids, %d live events, no damage in the files%n",
        directory, contents.segments().size(), contents.ids().size(), events);
    for (String name : contents.leftOvers()) {
      out.printf("  [%s] is a left-over, which the next start deletes%n", name);
    }
    return reportProblems(contents, out);
  }

  /**
   * Reports lost events and an incompletely written last batch (a torn tail), if there are any.
   * Returns the exit code.
   */
  private int reportProblems(LogInspection.Contents contents, PrintStream target) {
    out.flush();
    contents
        .lost()
        .forEach(id ->
            target.printf(
                "  earlier damage may have destroyed events of %s. Such a member is"
                    + " refused (NEEDS_REPAIR), and comes back as a new one%n",
                Printable.of(owner(id))));
    TornTail tail = contents.tornTail();
    if (tail != null) {
      target.printf(
          "  file [%s], offset %d: the last batch, up to %d bytes, was not completely"
              + " written; it was never acknowledged. The next start cuts it off. To do that now,"
              + " run: log-tool repair --torn-tail %s%n",
          directory.resolve(tail.file()), tail.offset(), tail.bytes(), directory);
    }
    if (!contents.lost().isEmpty()) {
      return LogTool.DAMAGED;
    }
    return tail == null ? LogTool.OK : LogTool.TORN;
  }

  private int stats() throws IOException {
    LogInspection.Contents contents = log.verify();
    for (LogInspection.Segment segment : contents.segments()) {
      out.println(
          new JsonLine()
              .with("segment", segment.file())
              .with("bytes", segment.bytes())
              .with("liveEvents", segment.liveEvents()));
    }
    for (LogInspection.PersistenceId id : contents.ids()) {
      out.println(
          new JsonLine()
              .with("persistenceId", id.id())
              .with("highest", id.highest())
              .with("deletedTo", id.deletedTo())
              .with("events", id.events())
              .with("bytes", id.bytes()));
    }
    return reportProblems(contents, err);
  }

  /** Prints all readable records, then verifies the log and returns the exit code. */
  private int dump() throws IOException {
    log.visit(new Lines());
    return reportProblems(log.verify(), err);
  }

  private final class Lines implements LogInspection.Visitor {
    @Override
    public void batch(LogInspection.Batch batch) {
      out.println(
          new JsonLine()
              .with("file", batch.file())
              .with("offset", batch.offset())
              .with("batch", batch.number())
              .with("kind", batch.kind())
              .with("bytes", batch.bytes())
              .with("records", batch.records()));
    }

    @Override
    public void record(LogInspection.Entry entry) {
      JsonLine line =
          new JsonLine()
              .with("file", entry.file())
              .with("offset", entry.offset())
              .with("type", entry.type());
      switch (entry.type()) {
        case "event", "copied event" -> {
          line.with("persistenceId", entry.persistenceId())
              .with("sequenceNr", entry.sequenceNr())
              .with("timestamp", entry.timestamp())
              .with("writer", entry.writerUuid());
          if (!entry.tags().isEmpty()) {
            line.with("tags", entry.tags());
          }
          StoredEvents.describe(entry.serializerId(), entry.manifest(), entry.payload(), line);
        }
        case "deletion" ->
            line.with("persistenceId", entry.persistenceId()).with("deletedTo", entry.sequenceNr());
        case "catalogue" ->
            line.with("persistenceId", entry.persistenceId())
                .with("highest", entry.sequenceNr())
                .with("deletedTo", entry.timestamp());
        case "lost" -> {
          line.with("persistenceId", entry.persistenceId()).with("from", entry.sequenceNr());
          if (entry.timestamp() != Long.MAX_VALUE) {
            line.with("to", entry.timestamp());
          }
        }
        case "never used" -> line.with("persistenceId", entry.persistenceId());
        default -> line.with("segment", entry.sequenceNr());
      }
      out.println(line);
    }

    @Override
    public void unreadable(WalException problem) {
      boolean newer = problem instanceof UnsupportedWalVersionException;
      out.println(
          new JsonLine().with(newer ? "newer" : "damage", String.valueOf(problem.getMessage())));
    }
  }

  private int repair() throws IOException {
    TornTail tail = log.verify().tornTail();
    if (tail == null) {
      out.printf("log [%s]: no torn batch, nothing to repair%n", directory);
      return LogTool.OK;
    }
    log.cutOffTornTail();
    out.printf(
        "log [%s]: cut off the torn batch of file [%s], offset %d%n",
        directory, tail.file(), tail.offset());
    return LogTool.OK;
  }
}
