package io.pekkoraft.message;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadOutcome;
import org.apache.pekko.annotation.InternalApi;

/** Inside a member a read ends as a command does. */
@InternalApi
public final class ReadAnswer {
  private ReadAnswer() {}

  /** What whoever asked is told. */
  public static ReadOutcome read(Outcome outcome) {
    return outcome instanceof Outcome.Committed done
        ? new ReadOutcome.Answered(done.index(), done.result())
        : new ReadOutcome.Refused(outcome);
  }
}
