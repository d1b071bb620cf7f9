package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.OperatorRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An operator's wish that a command be skipped, and what became of it. */
public final class SkipOperation extends OperatorRequest {
  private final SkippedEntry skip;
  private Consumer<Outcome> then = outcome -> {};

  SkipOperation(SkippedEntry skip) {
    super(LogEntry.Kind.SKIP, skip.toPayload());
    this.skip = skip;
  }

  /** Null while it waits. */
  public @Nullable Outcome outcome() {
    return answer();
  }

  /** Tells somebody the outcome, once. */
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
