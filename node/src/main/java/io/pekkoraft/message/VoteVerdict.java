package io.pekkoraft.message;

import io.pekkoraft.annotation.StableApi;

/**
 * Says whether a vote or pre-vote is granted, and if not, why. The numeric code of each verdict is
 * part of the wire format.
 */
@StableApi
public enum VoteVerdict {
  GRANT(0),
  /**
   * Refused because of leader stickiness: the voter heard from a leader, or started, less than an
   * election timeout ago (thesis 4.2.3 and 9.6). After a restart, a voter asks the other members
   * what it had acknowledged, to find out whether its disk is an old copy. A restarted voter also
   * gives this verdict to a candidate that has not answered that question yet. A voter whose files
   * are copies gives it until it knows that no other voter has a newer log than the candidate.
   */
  HOLD_OFF(1),
  /** Refused because the requested term is over (Raft 5.1). */
  OLD_TERM(2),
  /** Refused because the voter has voted for another candidate in this term (Raft 5.2). */
  ALREADY_VOTED(3),
  /** Refused because the candidate's log is less up to date than the voter's (Raft 5.4.1). */
  LOG_BEHIND(4);

  private final byte code;

  VoteVerdict(int code) {
    this.code = (byte) code;
  }

  public byte code() {
    return code;
  }

  public boolean granted() {
    return this == GRANT;
  }

  /**
   * Returns the verdict with this code.
   *
   * @throws IllegalArgumentException if no verdict has this code
   */
  public static VoteVerdict of(byte code) {
    return switch (code) {
      case 0 -> GRANT;
      case 1 -> HOLD_OFF;
      case 2 -> OLD_TERM;
      case 3 -> ALREADY_VOTED;
      case 4 -> LOG_BEHIND;
      default -> throw new IllegalArgumentException("no vote verdict has the code " + code);
    };
  }
}
