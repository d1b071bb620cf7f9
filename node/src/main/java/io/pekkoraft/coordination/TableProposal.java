package io.pekkoraft.coordination;

import org.apache.pekko.annotation.InternalApi;

/**
 * A command for the {@link CoordinationTable} that may be appended to the log only in the given
 * term.
 *
 * @param id a number that is unique among the proposals of one {@link Grants} instance
 */
@InternalApi
public record TableProposal(long id, long term, TableCommand command) {

  /** The outcome of a proposal. */
  public enum Fate {
    /** The local table has applied the command, successfully or not. */
    APPLIED,
    /** The command will never be applied. */
    NOT_DONE,
    /** The command may have been applied, or may be applied later. */
    UNKNOWN
  }
}
