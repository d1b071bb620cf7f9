package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.ClientRequest;
import io.pekkoraft.testkit.NodeUnderTest;
import java.util.function.Consumer;

/** A client request to a {@link NodeUnderTest}. It never times out by itself. */
public final class ScriptedRequest implements ClientRequest {
  private final byte[] command;
  private final Consumer<Outcome> then;
  private boolean done;

  public ScriptedRequest(byte[] command, Consumer<Outcome> then) {
    this.command = command;
    this.then = then;
  }

  @Override
  public byte[] command() {
    return command;
  }

  @Override
  public boolean mayTakeEffect() {
    return !done;
  }

  @Override
  public boolean isDone() {
    return done;
  }

  @Override
  public void complete(Outcome outcome) {
    if (!done) {
      done = true;
      then.accept(outcome);
    }
  }
}
