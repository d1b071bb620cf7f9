package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.Picture;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.search.BuildTool;
import io.pekkoraft.testkit.search.KitOptions;
import io.pekkoraft.testkit.search.RunResult;
import io.pekkoraft.testkit.search.Story;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.MultipleFailuresError;

/**
 * Writes the report of a failed test, which fits on one screen. It shows the failure's message, a
 * timeline of the test's steps, and how to repeat the run.
 */
final class FailureReport {
  private static final int MESSAGE_LINES = 8;
  private static final int WIDTH = 600;

  /** Matches library classes, such as assertions, that throw on behalf of their callers. */
  private static final Pattern LIBRARY =
      Pattern.compile(
          "(java|jdk|scala|kotlin|org\\.(junit|assertj|hamcrest|scalatest))\\."
              + "|io\\.pekkoraft\\.testkit\\.fullstack\\.VirtualWorld$");

  private static final Pattern ASSERTJ = Pattern.compile("(?s)\n[Ee]xpect(ing|ed).*");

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
  private final String replay;
  private final ExtensionContext context;
  private final HowToSeeItAgain note = new HowToSeeItAgain();

  FailureReport(long seed, ExtensionContext context) {
    this.seed = seed;
    this.context = context;
    this.replay =
        BuildTool.command(
            context.getRequiredTestClass(),
            context.getRequiredTestMethod().getName(),
            "-D" + KitOptions.SEED + "=" + seed);
  }

  String name() {
    return context.getRequiredTestClass().getSimpleName()
        + "#"
        + context.getRequiredTestMethod().getName();
  }

  /** Returns the command that repeats this test with this seed. */
  String replay() {
    return replay;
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
      text.append("  ").append(shortened(line)).append('\n');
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
        new ArrayList<>(
            compact(Objects.requireNonNullElse(message, failure.toString())).lines().toList());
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

  /** Shortens a long line in the middle, because an error ends with its remedy. */
  static String shortened(String line) {
    return line.length() <= WIDTH
        ? line
        : line.substring(0, WIDTH / 2) + " ... " + line.substring(line.length() - WIDTH / 2);
  }

  /** Joins the lines of a list, because AssertJ gives each element a line of its own. */
  static String compact(String message) {
    return message.replaceAll(",\\R +", ", ");
  }

  /**
   * Returns a key that is equal for two failures if they violate the same invariant, or come from
   * the same assertion in the same line of the test. The values in their messages may differ.
   */
  String kindOf(Throwable failure) {
    String cause = failure.getCause() == null ? "" : origin(failure.getCause());
    if (failure instanceof InvariantViolation violation) {
      boolean wait = String.valueOf(violation.getMessage()).contains(Story.WAITED);
      return violation.invariant().replaceAll("\\b(\\d+|[a-z])\\b", "")
          + (wait ? linesOfTest(failure) : cause);
    }
    if (failure instanceof MultipleFailuresError several && several.hasFailures()) {
      return kindOf(several.getFailures().get(0));
    }
    return origin(failure) + linesOfTest(failure) + cause;
  }

  /**
   * Names the exception, the line that has failed, which may be in a helper of the test, and the
   * assertion that this line has called. One line may hold a chain of assertions.
   */
  private static String origin(Throwable failure) {
    StackTraceElement[] frames = failure.getStackTrace();
    int line = 0;
    while (line < frames.length && LIBRARY.matcher(frames[line].getClassName()).lookingAt()) {
      line++;
    }
    return failure.getClass().getName()
        + (line < frames.length ? frames[line] : "")
        + (line > 0 ? frames[line - 1].getMethodName() : "")
        + wording(failure);
  }

  /**
   * Returns a message of AssertJ without its values. AssertJ removes its own methods from a stack
   * trace, so only the wording tells its assertions apart. Its values are on indented lines, or
   * follow a colon or a bracket.
   */
  private static String wording(Throwable failure) {
    Matcher expectation = ASSERTJ.matcher(String.valueOf(failure.getMessage()));
    return failure instanceof AssertionError && expectation.find()
        ? expectation
            .group()
            .lines()
            .filter(line -> line.matches("\\p{Alpha}.*"))
            .map(line -> line.replaceAll("[^\\p{Alpha} ].*", ""))
            .limit(2)
            .collect(Collectors.joining("|"))
        : "";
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

  /** Tells apart the invocations of a parameterized or repeated test, which share their seeds. */
  private String invocations() {
    boolean seeded =
        AnnotationSupport.isAnnotated(context.getTestMethod(), RaftTest.class)
            || AnnotationSupport.isAnnotated(context.getTestMethod(), ApplicationTest.class);
    return Pattern.compile((seeded ? "class-template" : "") + "-invocation:#(\\d+)")
        .matcher(context.getUniqueId())
        .results()
        .map(number -> "-" + number.group(1))
        .collect(Collectors.joining());
  }

  private Path write(Picture picture) {
    String name = name().replace('#', '-') + invocations() + "-" + seed;
    Path file = Pictures.file(name).toAbsolutePath();
    picture.titled(name).writeTo(file);
    return file;
  }
}
