package io.pekkoraft.role.request;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.ClientRequest;

/** What a member itself asks for. Nobody waits for it but the next one. */
public final class InternalRequest implements ClientRequest {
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
