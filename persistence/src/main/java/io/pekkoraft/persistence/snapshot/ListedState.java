package io.pekkoraft.persistence.snapshot;

import io.pekkoraft.persistence.file.StateFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that consists of files, verified and opened so that the state can be restored from it.
 * This stream contains only the protocol's state (sessions, timers and effects), and {@link #files}
 * returns the state machine's files. Those files are kept until the stream is closed.
 */
public final class ListedState extends ByteArrayInputStream {

  private final FilePool pool;
  private final FileListInput range;

  private ListedState(FilePool pool, FileListInput range) {
    super(range.list().protocolState());
    this.pool = pool;
    this.range = range;
  }

  static ListedState open(FilePool pool, SnapshotFile snapshot) throws IOException {
    FileListInput range = pool.open(snapshot);
    try {
      range.transferTo(OutputStream.nullOutputStream()); // verifies every chunk
      return new ListedState(pool, range);
    } catch (IOException e) {
      range.close();
      throw e;
    }
  }

  /** Returns the files in the order in which the state machine listed them for the snapshot. */
  public List<StateFile> files() {
    return range.list().files().stream().<StateFile>map(file -> new Pooled(pool, file)).toList();
  }

  @Override
  public void close() throws IOException {
    range.close();
  }

  private record Pooled(FilePool pool, ListedFile file) implements StateFile {
    @Override
    public String name() {
      return file.name();
    }

    @Override
    public InputStream open() throws IOException {
      return file.open(pool.storage(), file.storedName());
    }

    @Override
    public @Nullable Path path() {
      return pool.pathOf(file.storedName());
    }
  }
}
