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
 * Opens directories. Named by class in the configuration ({@code storage-provider}), so it has a
 * public constructor without parameters; a test names its own to inject faults.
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

  /**
   * Gives a directory that nobody has open, and all in it, another name beside its present one;
   * durable when this returns.
   */
  default void rename(Path directory, String name) throws IOException {
    Path to = directory.resolveSibling(name);
    Files.move(directory, to, StandardCopyOption.ATOMIC_MOVE);
    DirectoryStorage.sync(Objects.requireNonNull(to.toAbsolutePath().getParent()));
  }

  /** The names of the directories in a directory. */
  default List<String> directories(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
          .map(path -> path.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  /** The provider with the given class name. */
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
