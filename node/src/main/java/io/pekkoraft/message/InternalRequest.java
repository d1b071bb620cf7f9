package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import org.apache.pekko.annotation.InternalApi;

/**
 * A command that a member proposes on its own initiative. The member ignores the outcome, and
 * proposes the command again if it is still needed.
 */
@InternalApi
public final class InternalRequest implements CommandRequest {
  private final byte[] command;
  private volatile boolean done;

  public InternalRequest(SessionRequest request) {
    this.command = request.toBytes();
  }

  @Override
  public byte[] command() {
    return command;
  }

  @Override
  public LogEntry.Kind kind() {
    return LogEntry.Kind.SESSION;
  }

  @Override
  public boolean mayTakeEffect() {
    return true;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public void complete(Outcome outcome) {
    done = true;
  }
}
