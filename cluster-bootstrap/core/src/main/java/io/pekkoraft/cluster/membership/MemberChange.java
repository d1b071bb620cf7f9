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

/** One attempt to change the members of a group, starting from the status of one of them. */
public final class MemberChange {
  private MemberChange() {}

  /** The wanted members cannot be derived from the present ones. */
  public static final class RefusedException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;
    private final Cause why;

    public RefusedException(Cause why, String message) {
      super(message);
      this.why = why;
    }
  }

  /**
   * @param edit derives the wanted members from the present ones; may throw {@link
   *     IllegalArgumentException}
   * @param group asks the group, given the present and the wanted members
   * @param done makes the response if the group has the wanted members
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
        .thenApply(
            outcome ->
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
   * Returns the member of this id, if its process has joined. Only such a member can vote.
   *
   * @param advice follows the id in the message of the refusal
   * @throws RefusedException if it has not joined
   */
  public static Member joined(Configuration present, NodeId id, String advice) {
    Member known = present.member(id);
    if (known == null || !known.hasJoined()) {
      throw new RefusedException(Cause.UNKNOWN_MEMBER, "'" + id + "' " + advice);
    }
    return known;
  }
}
