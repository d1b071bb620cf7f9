package io.pekkoraft.cluster.membership;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Makes one attempt to change a group's membership. The current configuration is taken from the
 * status of one member.
 */
public final class MemberChange {
  private MemberChange() {}

  /** Thrown if the requested change does not apply to the current configuration. */
  public static final class RefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private final Cause why;

    public RefusedException(Cause why, String message) {
      super(message);
      this.why = why;
    }
  }

  /**
   * @param edit derives the new configuration from the current one; may throw {@link
   *     IllegalArgumentException}
   * @param group sends the change to the group, given the current and the new configuration
   * @param done creates the response for a successful change
   */
  public static CompletionStage<MembersResponse> attempt(
      RaftStatus status,
      UnaryOperator<Configuration> edit,
      BiFunction<Configuration, Configuration, CompletionStage<MembershipOutcome>> group,
      Function<MembershipOutcome.Changed, MembersResponse> done) {
    if (!isFormed(status)) {
      return CompletableFuture.completedFuture(notFormed(status));
    }
    Configuration present = status.configuration().settled();
    Configuration wanted;
    try {
      wanted = edit.apply(present);
    } catch (IllegalArgumentException wrong) {
      Cause why = wrong instanceof RefusedException refused ? refused.why : Cause.MALFORMED;
      return CompletableFuture.completedFuture(
          MembersResponse.notDone(why, String.valueOf(wrong.getMessage())));
    }
    return group
        .apply(present, wanted)
        .thenApply(outcome ->
            outcome instanceof MembershipOutcome.Changed changed
                ? done.apply(changed)
                : MembersResponse.of(outcome));
  }

  public static boolean isFormed(RaftStatus status) {
    return status.group().incarnation() != 0;
  }

  public static MembersResponse notFormed(RaftStatus status) {
    return MembersResponse.notDone(Cause.NO_GROUP, status.reason());
  }

  /**
   * Returns the member with this id, if its process has joined the group. A member that is only
   * listed, and has not joined yet, cannot become a voter.
   *
   * @param advice the text that follows the id in the error message
   * @throws RefusedException if the process has not joined
   */
  public static Member joined(Configuration present, NodeId id, String advice) {
    Member known = present.member(id);
    if (known == null || !known.hasJoined()) {
      throw new RefusedException(Cause.UNKNOWN_MEMBER, "'" + id + "' " + advice);
    }
    return known;
  }
}
