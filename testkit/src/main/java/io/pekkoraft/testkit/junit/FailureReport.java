package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.Pictures;
import io.pekkoraft.testkit.search.RunResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.MultipleFailuresError;

/**
 * Writes the report of a failed test, which fits on one screen. It shows the failure's message, a
 * timeline of the test's steps, and how to repeat the run.
 */
final class FailureReport {
  private static final int MESSAGE_LINES = 8;
  private static final int WIDTH = 200;

  /** Matches library classes, such as assertions, that throw on behalf of their callers. */
  private static final Pattern LIBRARY =
      Pattern.compile("(java|jdk|scala|kotlin|org\\.(junit|assertj|hamcrest|scalatest))\\.");

  /** A suppressed exception that adds the report to a failure's stack trace. */
  private static final class HowToSeeItAgain extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private String text = "";

    HowToSeeItAgain() {
      super(null, null, false, false);
    }

    @Override
    public String getMessage() {
      return text;
    }
  }

  private final long seed;
  private final ExtensionContext context;
  private final HowToSeeItAgain note = new HowToSeeItAgain();

  FailureReport(long seed, ExtensionContext context) {
    this.seed = seed;
    this.context = context;
  }

  String name() {
    return context.getRequiredTestClass().getSimpleName()
        + "#"
        + context.getRequiredTestMethod().getName();
  }

  /** Returns the command that repeats this test with this seed. */
  String replay() {
    return "mvn test -Dtest='" + name() + "' -Draft.seed=" + seed;
  }

  /**
   * Sets the text of the report, and writes the {@link Picture} of the run to a file. The text can
   * still be replaced after the report was attached to a failure.
   */
  void describe(RunResult run, String order, String advice, @Nullable Picture picture) {
    Throwable failure = Objects.requireNonNull(run.failure());
    StringBuilder text = new StringBuilder(name() + " failed with seed " + seed + order);
    linesOfTest(failure).stream().findFirst().ifPresent(line -> text.append(", at ").append(line));
    text.append(":\n");
    for (String line : expectation(failure)) {
      text.append("  ")
          .append(line.length() > WIDTH ? line.substring(0, WIDTH) + "..." : line)
          .append('\n');
    }
    text.append(run.story()).append(advice).append("replay: ").append(replay());
    if (picture != null) {
      text.append("\npicture: ").append(write(picture));
    }
    note.text = text.toString();
  }

  /**
   * Returns the lines of the failure's message. A long message is shortened in the middle, because
   * the last lines of an assertion's message say what was wrong.
   */
  private List<String> expectation(Throwable failure) {
    String message = failure instanceof AssertionError ? failure.getMessage() : null;
    List<String> lines =
        new ArrayList<>(Objects.requireNonNullElse(message, failure.toString()).lines().toList());
    lines.removeIf(line -> line.isBlank() || line.contains(replay()));
    if (failure instanceof InvariantViolation violation) {
      // The name of an invariant says what should be true. Add "failed", or the reader would take
      // the name for a description of what happened.
      lines.replaceAll(
          line -> line.equals(violation.invariant()) ? "The check \"" + line + "\" failed:" : line);
    }
    if (lines.size() > MESSAGE_LINES) {
      lines.subList(MESSAGE_LINES / 2, lines.size() - MESSAGE_LINES / 2).clear();
      lines.add(MESSAGE_LINES / 2, "...");
    }
    return lines;
  }

  /**
   * Returns a key that is equal for two failures if they violate the same invariant, or occur at
   * the same line of the test. The values in their messages may differ.
   */
  String kindOf(Throwable failure) {
    if (failure instanceof InvariantViolation violation) {
      return violation.invariant().replaceAll("\\b(\\d+|[a-z])\\b", "");
    }
    if (failure instanceof MultipleFailuresError several && several.hasFailures()) {
      return kindOf(several.getFailures().get(0));
    }
    return failure.getClass().getName() + origin(failure) + linesOfTest(failure);
  }

  /** Returns the line that has failed, which may be in a helper of the test. */
  private static Optional<StackTraceElement> origin(Throwable failure) {
    return Arrays.stream(failure.getStackTrace())
        .filter(frame -> !LIBRARY.matcher(frame.getClassName()).lookingAt())
        .findFirst();
  }

  private List<String> linesOfTest(Throwable failure) {
    String test = context.getRequiredTestMethod().getDeclaringClass().getName();
    return Arrays.stream(failure.getStackTrace())
        .filter(frame -> frame.getClassName().equals(test))
        .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
        .toList();
  }

  void attachTo(Throwable failure) {
    failure.addSuppressed(note);
  }

  void print() {
    System.err.println(note.text);
  }

  /** Writes the picture of a passed run, if pictures of all runs are enabled. */
  void passed(@Nullable Picture picture) {
    if (picture != null && Pictures.wanted() == Pictures.Wanted.ALL) {
      write(picture);
    }
  }

  private Path write(Picture picture) {
    String name = name().replace('#', '-') + "-" + seed;
    Path file = Pictures.file(name).toAbsolutePath();
    picture.titled(name).writeTo(file);
    return file;
  }
}
