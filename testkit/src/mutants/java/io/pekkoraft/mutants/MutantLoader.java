package io.pekkoraft.mutants;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Loads an isolated copy of this project's classes, some of them patched. A mutant can therefore
 * share a JVM with the real code and with other mutants, and the production code needs no hooks.
 */
final class MutantLoader extends ClassLoader {
  private static final String OWN = "io.pekkoraft.";

  private final Map<String, byte[]> changed;
  private final List<Path> extraDirectories;

  static {
    registerAsParallelCapable();
  }

  /**
   * @param changed the patched classes by name, which replace those on the class path
   * @param extraDirectories directories of classes that may be missing on the class path
   */
  MutantLoader(Map<String, byte[]> changed, List<Path> extraDirectories) {
    super(MutantLoader.class.getClassLoader());
    this.changed = changed;
    this.extraDirectories = extraDirectories;
  }

  /** Instantiates the mutant's trial from this loader's classes. */
  @SuppressWarnings("unchecked") // Trial requires its classes to have this type
  LongFunction<@Nullable String> newTrial(Mutant mutant) {
    try {
      Class<?> type = loadClass(mutant.trial().className());
      Object trial =
          mutant.trial() == Trial.PRODUCT
              ? type.getConstructor(String.class).newInstance(mutant.features())
              : type.getConstructor().newInstance();
      return (LongFunction<@Nullable String>) trial;
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(OWN)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    byte[] bytes = changed.get(name);
    if (bytes == null) {
      bytes = original(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  private byte[] original(String name) throws ClassNotFoundException {
    String file = name.replace('.', '/') + ".class";
    try (InputStream in = getParent().getResourceAsStream(file)) {
      if (in != null) {
        return in.readAllBytes();
      }
      for (Path directory : extraDirectories) {
        Path path = directory.resolve(file);
        if (Files.exists(path)) {
          return Files.readAllBytes(path);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    throw new ClassNotFoundException(name);
  }
}
