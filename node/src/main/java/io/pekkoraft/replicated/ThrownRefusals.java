package io.pekkoraft.replicated;

import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tells an exception with which a handler refuses a request from one that reveals a bug. */
final class ThrownRefusals {
  private static final List<String> CALLERS_OF_HANDLERS =
      List.of(Handlers.class.getName(), ReplicatedValue.class.getName());

  private ThrownRefusals() {}

  /** Returns whether a handler can refuse with an exception of this type. */
  static boolean hasTypeOfRefusal(Exception thrown) {
    return thrown instanceof IllegalArgumentException || thrown instanceof IllegalStateException;
  }

  /**
   * Returns whether the application itself has thrown a refusal, and not the JDK or a library. The
   * application is the code in the handler's jar, or below the first two names of its package. A
   * JVM may omit stack traces, so the result may decide only what is reported, and never a reply.
   */
  static boolean isDeliberate(Exception thrown, ClassLoader loader) {
    if (!hasTypeOfRefusal(thrown)) {
      return false;
    }
    StackTraceElement[] frames = thrown.getStackTrace();
    for (int i = 1; i < frames.length; i++) {
      if (CALLERS_OF_HANDLERS.contains(frames[i].getClassName())) {
        String thrower = frames[0].getClassName();
        String handler = frames[i - 1].getClassName();
        CodeSource jar = jarOf(thrower, loader);
        return !thrower.startsWith("java.")
            && (rootOf(thrower).equals(rootOf(handler))
                || (jar != null && Objects.equals(jar, jarOf(handler, loader))));
      }
    }
    return true;
  }

  private static List<String> rootOf(String className) {
    List<String> names = Arrays.asList(className.split("\\.", -1));
    return names.subList(0, Math.min(2, names.size() - 1));
  }

  private static @Nullable CodeSource jarOf(String className, ClassLoader loader) {
    try {
      return Class.forName(className, false, loader).getProtectionDomain().getCodeSource();
    } catch (ClassNotFoundException ofAnotherLoader) {
      return null;
    }
  }
}
