package io.pekkoraft.structures;

import java.util.concurrent.CompletableFuture;
import org.apache.pekko.annotation.InternalApi;

/** One wait for a change with some prefix. The waiter reads the state after the wait has begun. */
@InternalApi
public final class ChangeWait {

  /**
   * @param isChange false if the wait has timed out
   * @param quietThrough no change up to this index has the prefix, apart from those that the waiter
   *     has read
   */
  public record End(boolean isChange, long quietThrough) {}

  private final CompletableFuture<End> end = new CompletableFuture<>();
  private final Changes changes;
  private final long toldAtStart;

  ChangeWait(Changes changes) {
    this.changes = changes;
    this.toldAtStart = changes.told();
  }

  /** To stop waiting, complete or cancel this future. */
  public CompletableFuture<End> end() {
    return end;
  }

  void wake() {
    end.complete(new End(true, quietThrough()));
  }

  /** Returns an end that is true only if no change has woken this wait before it. */
  End timeout() {
    return new End(false, quietThrough());
  }

  /** An index that stands still may be that of a state machine which no member runs any more. */
  private long quietThrough() {
    long told = changes.told();
    return told == toldAtStart ? 0 : told;
  }
}
