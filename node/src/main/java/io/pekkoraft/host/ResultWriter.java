package io.pekkoraft.host;

import io.pekkoraft.machine.ResultHistory;
import io.pekkoraft.persistence.snapshot.ResultFile;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies a member's {@link ResultHistory} to its file. Thread-safe. */
final class ResultWriter {
  private static final Logger LOG = LoggerFactory.getLogger(ResultWriter.class);

  private final ResultFile file;
  private final ResultHistory history;
  private final String directory;
  private boolean hasFailed;

  ResultWriter(ResultFile file, int revision, String directory) {
    this.file = file;
    this.history = new ResultHistory(revision, file.takeRecords());
    this.directory = directory;
  }

  ResultHistory history() {
    return history;
  }

  /** Writes what has changed. Blocks. */
  synchronized void write() throws IOException {
    ResultFile.Change change = history.takeUnwritten();
    if (change != null) {
      file.add(change);
    }
    file.write();
  }

  /** Like {@link #write}, but a failure only leaves the changes for the next call. */
  synchronized void tryToWrite() {
    try {
      write();
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        LOG.info(
            "[{}] cannot write the file {}, and tries again after the next command: {}",
            directory,
            ResultFile.FILE,
            e.getMessage());
      }
      hasFailed = true;
    }
  }
}
