package io.pekkoraft.testkit;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/** An administrative request to a group, with its outcome. */
@InternalApi
public abstract class OperatorRequest implements ClientRequest {
  private final LogEntry.Kind kind;
  private final byte[] payload;
  private boolean mayTakeEffect;
  private @Nullable Outcome answer;

  public OperatorRequest(LogEntry.Kind kind, byte[] payload) {
    this.kind = kind;
    this.payload = payload;
  }

  /**
   * Called once with the outcome. Making this method abstract would change the released API of the
   * subclasses.
   */
  public void answered(Outcome outcome) {}

  /** Returns the outcome, or null while the request is pending. */
  public final @Nullable Outcome answer() {
    return answer;
  }

  /** Returns whether a member has begun to process the request and has not answered yet. */
  public final boolean isUnderWay() {
    return mayTakeEffect && answer == null;
  }

  public final void deadline() {
    complete(
        mayTakeEffect
            ? new Outcome.Indeterminate("no answer in time")
            : new Outcome.NoLeader("not begun in time"));
  }

  @Override
  public final byte[] command() {
    return payload;
  }

  @Override
  public final LogEntry.Kind kind() {
    return kind;
  }

  @Override
  public final boolean mayTakeEffect() {
    mayTakeEffect |= answer == null;
    return answer == null;
  }

  @Override
  public final boolean isDone() {
    return answer != null;
  }

  @Override
  public final void complete(Outcome outcome) {
    if (answer == null) {
      answer = outcome;
      answered(outcome);
    }
  }
}
