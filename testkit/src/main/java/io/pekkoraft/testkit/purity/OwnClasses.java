package io.pekkoraft.testkit.purity;

import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;

/**
 * Tells the classes of an application from those of its libraries. A class is its own if it comes
 * from a directory, from the same jar as a known class, or from a package with the same first two
 * names.
 *
 * @param home a class of the application
 */
public record OwnClasses(Class<?> home) {
  public boolean contains(Class<?> type) {
    String source = sourceOf(type);
    boolean isNear = source.endsWith("/") || domainOf(type).equals(domainOf(home));
    return !source.isEmpty()
        && (source.equals(sourceOf(home))
            || (isNear && !type.getName().startsWith("io.pekkoraft.")));
  }

  private static String sourceOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    return source == null ? "" : String.valueOf(source.getLocation());
  }

  private static List<String> domainOf(Class<?> type) {
    return Arrays.stream(type.getPackageName().split("\\.", -1)).limit(2).toList();
  }
}
