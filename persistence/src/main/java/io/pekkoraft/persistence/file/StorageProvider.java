package io.pekkoraft.persistence.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;

/**
 * Opens directories. The setting {@code storage-provider} names the implementation, which needs a
 * public no-argument constructor. Tests use their own implementations to inject faults.
 */
@InternalApi
public interface StorageProvider {

  /**
   * Opens a directory as its only owner, creating it if it does not exist.
   *
   * @throws DirectoryInUseException if another owner has it open, in this process or another
   * @throws IOException if it cannot be opened, or is not a plain directory
   */
  Storage open(Path directory) throws IOException;

  /** Durably renames a directory within its parent. The directory must not be open. */
  default void rename(Path directory, String name) throws IOException {
    Path to = directory.resolveSibling(name);
    Files.move(directory, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryStorage.sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
  }

  /** Returns the sorted names of the subdirectories. */
  default List<String> directories(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
          .map(path -> path.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  /**
   * Returns whether the files of a directory were copied or put back since {@link #markOriginal}.
   * Returns false if the directory has no mark, or if this provider cannot tell.
   */
  default boolean isCopy(Path directory) throws IOException {
    return false;
  }

  /** Declares the present files to be the originals, unlike all copies that were made so far. */
  default void markOriginal(Path directory) throws IOException {}

  /** Instantiates the provider with the given class name. */
  static StorageProvider named(String className, ClassLoader loader) {
    try {
      return Class.forName(className, true, loader)
          .asSubclass(StorageProvider.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException | ClassCastException failure) {
      throw new IllegalArgumentException(
          "storage-provider ["
              + className
              + "] cannot be used: it must be a class that implements "
              + StorageProvider.class.getName()
              + " and has a public constructor without parameters",
          failure);
    }
  }
}
