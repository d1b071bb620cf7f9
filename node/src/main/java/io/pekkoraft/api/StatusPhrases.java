package io.pekkoraft.api;

import org.apache.pekko.annotation.InternalApi;

/**
 * The conditions of a member that its status carries only as phrases in its reason.
 *
 * <p>{@link RaftStatus} is a released record, so it cannot gain a component for them, and {@link
 * RaftHealth#of} is given nothing but a status, which may come from another process. This class is
 * therefore the only one that looks into the reason of a status. Members of earlier releases send
 * the same phrases, so the phrases must never change.
 */
@InternalApi
public final class StatusPhrases {
  /** The phrase for {@link #isOutvoted}. */
  public static final String OUTVOTED = "on which a majority agrees";

  /** The phrase for {@link #cannotWriteSnapshots}. */
  public static final String UNWRITABLE = "no snapshot can be written";

  /** The phrase for {@link #hasOldEffects}. */
  public static final String EFFECTS_WAIT = "effects wait to be carried out";

  private StatusPhrases() {}

  /** Whether a majority of the voters agrees on a result that differs from this member's. */
  public static boolean isOutvoted(RaftStatus status) {
    return status.reason().contains(OUTVOTED);
  }

  /** Whether this leader has been unable to carry out an effect for a long time. */
  static boolean hasOldEffects(RaftStatus status) {
    return status.reason().contains(EFFECTS_WAIT);
  }

  /** Whether the state machine fails to write its state, so that the log fills up. */
  static boolean cannotWriteSnapshots(RaftStatus status) {
    return status.reason().contains(UNWRITABLE);
  }
}
