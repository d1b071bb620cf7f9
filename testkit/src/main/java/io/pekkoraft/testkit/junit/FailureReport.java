package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.Pictures;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Reports a failed test with its seed, its replay command, its picture and its last events. */
record FailureReport(long seed, ExtensionContext context) {

  /** A suppressed exception that adds the replay command to a failure's stack trace. */
  private static final class HowToSeeItAgain extends RuntimeException {
    private static final long serialVersionUID = 1L;

    HowToSeeItAgain(String replay) {
      super(replay, null, false, false);
    }
  }

  /** Returns the command that repeats this test with this seed. */
  String replay() {
    return "mvn test -Dtest='"
        + context.getRequiredTestClass().getSimpleName()
        + "#"
        + context.getRequiredTestMethod().getName()
        + "' -Draft.seed="
        + seed;
  }

  /**
   * @param report returns the run's last events under a given headline
   */
  void tell(UnaryOperator<String> report, @Nullable Picture picture, Throwable failure) {
    StringBuilder how = new StringBuilder("seed " + seed);
    how.append(", replay: ").append(replay());
    if (picture != null) {
      picture.failed(failure.toString());
      how.append("\n  picture: ").append(write(picture));
    }
    failure.addSuppressed(new HowToSeeItAgain(how.toString()));
    boolean hasToldAllOfIt = String.valueOf(failure.getMessage()).contains(replay());
    if (!hasToldAllOfIt) {
      System.err.println(report.apply(context.getDisplayName() + ": " + failure));
    }
  }

  /** Writes the picture of a passed run, if pictures of all runs are enabled. */
  void passed(@Nullable Picture picture) {
    if (picture != null && Pictures.wanted() == Pictures.Wanted.ALL) {
      write(picture);
    }
  }

  private Path write(Picture picture) {
    String name =
        context.getRequiredTestClass().getSimpleName()
            + "-"
            + context.getRequiredTestMethod().getName()
            + "-"
            + seed;
    Path file = Pictures.file(name).toAbsolutePath();
    picture.titled(name).writeTo(file);
    return file;
  }
}
