package io.pekkoraft.machine;

import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.message.ReadRequest;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Lets the library's state machines keep readers waiting for changes. It is a scoped value and no
 * interface, because an application's state machine may contain theirs, and then only passes the
 * bytes of a query on.
 */
@InternalApi
public final class RunningQuery {
  static final ScopedValue<RunningQuery> CURRENT = ScopedValue.newInstance();

  private final QueryAnswers answers;
  private final ReadRequest read;
  private final long index;
  private boolean isHeld;

  RunningQuery(QueryAnswers answers, ReadRequest read, long index) {
    this.answers = answers;
    this.read = read;
    this.index = index;
  }

  /** Returns the query that this thread answers, or null if no member has asked it. */
  public static @Nullable RunningQuery current() {
    return CURRENT.isBound() ? CURRENT.get() : null;
  }

  /**
   * Tells the member how to find out whether anybody waits for changes of the state. While that is
   * so, a follower asks the leader to announce each commit at once.
   *
   * @param exist called on any thread
   */
  public void reportWaiters(BooleanSupplier exist) {
    answers.waiters(exist);
  }

  /**
   * Answers the read later, instead of with what the query returns.
   *
   * @param hurry must complete the stage at once. See {@link ReadRequest#hold}
   * @return false if the read cannot wait, and is answered as usual
   */
  public boolean answerLater(CompletionStage<byte[]> answer, Runnable hurry) {
    isHeld = read.hold(hurry);
    if (isHeld) {
      var unused =
          answer.thenAccept(bytes -> read.complete(new ReadOutcome.Answered(index, bytes)));
    }
    return isHeld;
  }

  /**
   * Runs the task once the entries are complete that the state machine is applying, unless it fails
   * at one. Call this on the state machine's thread.
   */
  public void afterEntries(Runnable task) {
    answers.afterEntries(task);
  }

  boolean isHeld() {
    return isHeld;
  }
}
