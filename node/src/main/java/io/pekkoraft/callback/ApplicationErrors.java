package io.pekkoraft.callback;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tells a simulation about the errors of the application that the library survives, such as an
 * exception from a handler. In production nobody listens.
 *
 * <p>A simulation runs all its members on one thread, so the listener belongs to that thread. Tests
 * that run in parallel therefore do not see each other's errors.
 */
public final class ApplicationErrors {
  /** Receives the errors. */
  public interface Listener {
    /**
     * @param what a sentence without a full stop, such as "the handler of Book threw"
     */
    void error(String what, Throwable thrown);

    /**
     * Receives each request to a replicated state, so that a report can show what has led to an
     * error.
     */
    default void requested(Object request, CompletionStage<?> reply) {}

    /** Returns the stage that the application gets in place of this reply. */
    default <R> CompletionStage<R> watchingCallbacks(CompletionStage<R> reply) {
      return reply;
    }

    /** Receives the definition of each replicated state that gets a member. */
    default void starts(Object definition) {}
  }

  private static final Listener NOBODY = (what, thrown) -> {};
  private static final ThreadLocal<@Nullable Listener> OF_THREAD = new ThreadLocal<>();

  private ApplicationErrors() {}

  /** Reports an error to the listener of this thread. */
  public static void report(String what, Throwable thrown) {
    listener().error(what, thrown);
  }

  /** Returns the listener of this thread, for an object that is later used outside its scope. */
  public static Listener listener() {
    Listener listener = OF_THREAD.get();
    return listener == null ? NOBODY : listener;
  }

  /** Sets the listener of this thread. Returns the previous one, which the caller must restore. */
  public static Listener listen(Listener listener) {
    Listener previous = listener();
    OF_THREAD.set(listener);
    return previous;
  }
}
