package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import org.apache.pekko.annotation.InternalApi;

/** A request of {@link JournalAdmin} was refused or timed out. */
@StableApi
public final class JournalAdminException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean mayBeDone;

  @InternalApi
  public JournalAdminException(String message, boolean mayBeDone) {
    super(message);
    this.mayBeDone = mayBeDone;
  }

  /** Returns false if the request has certainly changed nothing. */
  public boolean mayBeDone() {
    return mayBeDone;
  }
}
