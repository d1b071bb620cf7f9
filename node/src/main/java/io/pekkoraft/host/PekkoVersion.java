package io.pekkoraft.host;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.Version;
import org.slf4j.LoggerFactory;

/**
 * Checks the version of Pekko against the tested ones. Members and clients use Pekko's internals,
 * which any minor version may change. An application that only has the library on its class path is
 * not checked.
 */
public final class PekkoVersion {
  /** The minor version of the oldest Pekko 1.x that has all that the library uses. */
  private static final int OLDEST = 2;

  /** The minor version of the newest Pekko 1.x that the tests run on. */
  static final int NEWEST_TESTED = 7;

  private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private PekkoVersion() {}

  /**
   * Warns of an untested Pekko 1.x, once in each JVM. Call it before other classes of the library
   * are loaded, because those cannot be linked with Pekko 2.
   *
   * @throws IllegalStateException if the version is too old, or is 2 or later
   */
  public static void check() {
    warningFor(Version.current())
        .filter(warning -> !HAS_WARNED.getAndSet(true))
        .ifPresent(warning -> LoggerFactory.getLogger(PekkoVersion.class).warn(warning));
  }

  static Optional<String> warningFor(String version) {
    Matcher numbers = VERSION.matcher(version);
    if (!numbers.lookingAt()) {
      return Optional.empty();
    }
    int major = Integer.parseInt(numbers.group(1));
    int minor = Integer.parseInt(numbers.group(2));
    if (major > 1 || (major == 1 && minor < OLDEST)) {
      throw new IllegalStateException(
          "pekko-raft cannot run on Pekko %s, so use Pekko 1.%d (see \"Pekko versions\" in docs/setup.md)."
              .formatted(version, NEWEST_TESTED));
    }
    return major == 1 && minor > NEWEST_TESTED
        ? Optional.of(
            ("pekko-raft is not tested with Pekko %s, and relies on internals of Pekko that may"
                    + " have changed. Use Pekko 1.%d, or a release of pekko-raft that names your"
                    + " version under \"Pekko versions\" in docs/setup.md.")
                .formatted(version, NEWEST_TESTED))
        : Optional.empty();
  }
}
