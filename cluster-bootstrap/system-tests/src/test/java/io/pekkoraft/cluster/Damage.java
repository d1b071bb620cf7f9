package io.pekkoraft.cluster;

import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.StorageProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;

/** Ways to damage a stored file. */
public enum Damage {
  FLIPPED,
  TRUNCATED,
  EMPTIED,
  REMOVED;

  public void to(Path file) {
    to(new DirectoryStorageProvider(), file);
  }

  void to(StorageProvider disk, Path file) {
    String name = String.valueOf(file.getFileName());
    try (Storage directory = disk.open(Objects.requireNonNull(file.getParent()))) {
      byte[] bytes = read(directory, name);
      int used = bytes.length; // excludes the zeros at the end of a log segment
      while (used > 0 && bytes[used - 1] == 0) {
        used--;
      }
      if (this == FLIPPED && used > 0) {
        bytes[used / 2] ^= 1;
      }
      directory.delete(name);
      if (this != REMOVED) {
        try (StorageFile left = directory.create(name)) {
          left.write(
              0, bytes, 0, this == FLIPPED ? bytes.length : this == TRUNCATED ? used / 2 : 0);
          left.flush();
        }
      }
      directory.syncDirectory();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static byte[] read(Storage directory, String name) throws IOException {
    try (StorageFile file = directory.openForReading(name)) {
      byte[] bytes = new byte[(int) file.size()];
      file.read(0, bytes, 0, bytes.length);
      return bytes;
    }
  }
}
