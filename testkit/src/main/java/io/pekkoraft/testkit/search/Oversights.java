package io.pekkoraft.testkit.search;

import io.pekkoraft.callback.ApplicationErrors;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects what a passing run would hide: the errors of the application, and the messages that a
 * search could not reorder. An error fails the run, unless the test expects it or the kit is
 * lenient. Everything else becomes a note, which the kit prints.
 */
public final class Oversights implements ApplicationErrors.Listener {
  /** Creates the failure of a run. */
  public interface Failures {
    AssertionError of(String invariant, String what, Throwable cause);
  }

  private record Seen(String what, Throwable thrown) {}

  private record Expected<E extends Throwable>(Class<E> type, List<E> errors) {
    boolean takes(Throwable thrown) {
      for (Throwable cause : causes(thrown)) {
        if (type.isInstance(cause)) {
          return errors.add(type.cast(cause));
        }
      }
      return false;
    }
  }

  /** The note for a test that ends before the members have caught up. */
  public static final String LAST_COMMAND =
      "the test ended before a second member had applied the last command";

  private static final int MOST_CAUSES = 20;
  private static final int MOST_NOTES = 5;

  private final Story story;
  private final Failures failures;

  /**
   * The errors that have not been judged yet. They wait, because a test can expect an error of the
   * start-up code only after the cluster has started.
   */
  private final Deque<Seen> pending = new ArrayDeque<>();

  private final List<Runnable> atEnd = new ArrayList<>();
  private final List<Expected<?>> expected = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> unordered = new LinkedHashSet<>();
  private @Nullable AssertionError failure;
  private boolean on;
  private boolean strict;

  public Oversights(Story story, Failures failures) {
    this.story = story;
    this.failures = failures;
  }

  /** Starts collecting. A simulation that no kit has created collects nothing. */
  public void begin(boolean isStrict) {
    on = true;
    strict = isStrict;
  }

  public boolean isOn() {
    return on;
  }

  /** Allows errors of this type, and returns a view of those that occur. */
  public <E extends Throwable> List<E> expect(Class<E> type) {
    List<E> errors = new ArrayList<>();
    expected.add(new Expected<>(type, errors));
    return Collections.unmodifiableList(errors);
  }

  /** Returns whether the test expects this error, and adds it to the test's list if so. */
  public boolean isExpected(Throwable thrown) {
    boolean isExpected = false;
    for (Expected<?> one : expected) {
      isExpected |= one.takes(thrown);
    }
    return isExpected;
  }

  @Override
  public void error(String what, Throwable thrown) {
    if (on) {
      pending.add(new Seen(what, thrown));
    }
  }

  /** Notes an error that counts only if the application has not handled it when the run ends. */
  public void errorUnless(BooleanSupplier isHandled, String what, Throwable thrown) {
    atEnd.add(() -> {
      if (!isHandled.getAsBoolean()) {
        error(what, thrown);
      }
    });
  }

  /** Judges the errors since the last call. Returns the failure if one of them fails the run. */
  public @Nullable AssertionError judge() {
    for (Seen seen = pending.poll(); seen != null; seen = pending.poll()) {
      if (isExpected(seen.thrown())) {
        continue;
      }
      List<Throwable> causes = causes(seen.thrown());
      Class<?> root = causes.get(causes.size() - 1).getClass();
      String type = (root.getSimpleName().isEmpty() ? root.getSuperclass() : root).getSimpleName();
      if (!strict) {
        if (note(seen.what() + " (" + type + ")")) {
          story.event(seen.what() + ": " + seen.thrown());
        }
      } else if (failure == null) {
        failure =
            failures.of(
                "the application causes no " + type,
                "%s: %s\nIf the test causes this on purpose, call expectError(%s.class) first."
                    .formatted(seen.what(), seen.thrown(), type),
                seen.thrown());
        return failure;
      }
    }
    return null;
  }

  /**
   * Ends a run. Throws the failure for its first error, even if the test has caught it before.
   *
   * @param catchUp lets the work end that the test has left behind
   */
  public void finish(Runnable catchUp) {
    throwFailure();
    catchUp.run();
    atEnd.forEach(Runnable::run);
    atEnd.clear();
    throwFailure();
  }

  private void throwFailure() {
    var unused = judge();
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Notes something that the run has left unchecked.
   *
   * @return whether the note is new
   */
  public boolean note(String what) {
    boolean isNew = notes.size() < MOST_NOTES && notes.add(what);
    if (isNew && !story.isReportedSeparately()) {
      System.out.println("The test kit has overlooked that " + what + ".");
    }
    return isNew;
  }

  /** Notes a message of a held kind that took no part in the search. */
  public void unordered(String message) {
    unordered.add(message);
  }

  Set<String> notes() {
    return notes;
  }

  Set<String> unordered() {
    return unordered;
  }

  private static List<Throwable> causes(Throwable thrown) {
    List<Throwable> causes = new ArrayList<>();
    for (Throwable cause = thrown;
        cause != null && causes.size() < MOST_CAUSES;
        cause = cause.getCause()) {
      causes.add(cause);
    }
    return causes;
  }
}
