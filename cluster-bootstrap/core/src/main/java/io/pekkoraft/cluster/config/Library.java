package io.pekkoraft.cluster.config;

import io.pekkoraft.cluster.OperatorException;
import java.security.CodeSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Checks that a library on the class path is new enough. The check looks for a required class or
 * method, because a shaded jar has no version information. It initializes no class. It logs only
 * with methods that SLF4J 1.7 already has, because SLF4J may be the outdated library. A library
 * that is missing altogether passes the check.
 *
 * @param name the library's name in build files
 * @param lowestVersion the first version that has the needed class or method
 * @param anyClass a class that all versions of the library have
 * @param neededMethod the name of a public, parameterless method that the needed class must have,
 *     or null
 */
public record Library(
    String name,
    String lowestVersion,
    String anyClass,
    String neededClass,
    @Nullable String neededMethod) {

  /**
   * Refuses a version with which the feature cannot work at all.
   *
   * @param feature the feature that needs the library, as a singular noun phrase that begins the
   *     error message
   * @throws OperatorException naming the jar that was found and the version that is needed
   */
  public void require(String feature, ClassLoader loader) {
    Optional<String> problem = problem(feature, loader);
    if (problem.isPresent()) {
      throw OperatorException.configuration(problem.get());
    }
  }

  /**
   * Like {@link #require}, but only warns. Use it for a feature that the application may never use.
   */
  public void recommend(String feature, ClassLoader loader) {
    problem(feature, loader).ifPresent(LoggerFactory.getLogger(Library.class)::warn);
  }

  private Optional<String> problem(String feature, ClassLoader loader) {
    return find(anyClass, loader)
        .filter(present -> !isNewEnough(loader))
        .map(present ->
            ("%s needs %s %s or newer, but the class path has an older version in %s. See"
                    + " \"Other libraries\" in docs/setup.md.")
                .formatted(feature, name, lowestVersion, jarOf(present)));
  }

  private boolean isNewEnough(ClassLoader loader) {
    try {
      Class<?> needed = Class.forName(neededClass, false, loader);
      if (neededMethod != null) {
        var unused = needed.getMethod(neededMethod);
      }
      return true;
    } catch (ReflectiveOperationException | LinkageError missing) {
      return false;
    }
  }

  static Optional<Class<?>> find(String className, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(className, false, loader));
    } catch (ClassNotFoundException | LinkageError missing) {
      return Optional.empty();
    }
  }

  /**
   * Returns the jar's file name, which usually contains the version. The trailing "!/" of a nested
   * jar's URL is removed.
   */
  private static String jarOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    if (source == null || source.getLocation() == null) {
      return "the jar of " + type.getName();
    }
    String path = source.getLocation().toString().replaceFirst("!?/$", "");
    return path.substring(path.lastIndexOf('/') + 1);
  }
}
