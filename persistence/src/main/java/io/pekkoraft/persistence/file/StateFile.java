package io.pekkoraft.persistence.file;

import io.pekkoraft.annotation.StableApi;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** One file in a snapshot that consists of several files. The file's content must never change. */
@StableApi
public interface StateFile {

  /**
   * Returns a name that is unique in the snapshot: up to 200 ASCII letters, digits, dots, hyphens
   * and underscores, not beginning with a dot.
   */
  String name();

  /** Opens the content. The caller closes the stream. */
  InputStream open() throws IOException;

  /**
   * Returns the path from which hard links can be made, or null if the content has to be copied.
   */
  default @Nullable Path path() {
    return null;
  }

  /**
   * Checks the file against the checksums of the database that wrote it, if there are any. A member
   * calls this method before it hashes the file. Otherwise a file that is already damaged would get
   * a valid hash, and could spread to other members.
   */
  default void verify() throws IOException {}

  /**
   * Creates {@code target} as a hard link, or as a copy if that is impossible, and flushes it.
   * Never write to that file. The caller has to flush its directory.
   */
  default void linkTo(Path target) throws IOException {
    Path source = path();
    if (source == null || !DirectoryStorage.tryLink(target, source)) {
      copyTo(target);
    }
  }

  /** Creates {@code target} as a copy that may be changed, and flushes it. */
  default void copyTo(Path target) throws IOException {
    try (InputStream in = open()) {
      Files.copy(in, target);
    }
    DirectoryStorage.sync(target);
  }

  /** Returns a {@code StateFile} for a local file. Its name is the last element of the path. */
  static StateFile of(Path file) {
    return new StateFile() {
      @Override
      public String name() {
        return String.valueOf(file.getFileName());
      }

      @Override
      public InputStream open() throws IOException {
        return Files.newInputStream(file);
      }

      @Override
      public Path path() {
        return file;
      }
    };
  }

  /** Returns a file whose content is in the heap. The array is not copied. */
  static StateFile of(String name, byte[] content) {
    return new StateFile() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public InputStream open() {
        return new ByteArrayInputStream(content);
      }
    };
  }
}
