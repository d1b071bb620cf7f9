package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.OperatorRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An operator's request to skip a command, with its outcome. */
public final class SkipOperation extends OperatorRequest {
  private final SkippedEntry skip;
  private Consumer<Outcome> then = outcome -> {};

  SkipOperation(SkippedEntry skip) {
    super(LogEntry.Kind.SKIP, skip.toPayload());
    this.skip = skip;
  }

  /** Returns the outcome, or null while the request is pending. */
  public @Nullable Outcome outcome() {
    return answer();
  }

  /** Passes the outcome to the listener as soon as it is known. */
  public void then(Consumer<Outcome> listener) {
    Outcome known = answer();
    if (known == null) {
      then = listener;
    } else {
      listener.accept(known);
    }
  }

  @Override
  public void answered(Outcome outcome) {
    then.accept(outcome);
  }

  @Override
  public String toString() {
    return skip + ", answered " + answer();
  }
}
