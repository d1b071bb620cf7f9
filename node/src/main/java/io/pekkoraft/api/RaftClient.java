package io.pekkoraft.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.annotation.DoNotInherit;

/**
 * Commands to a group, and questions about its state: from a process with a member ({@link
 * RaftGroup}), or without. Safe to use from any thread.
 *
 * <p>Callbacks of all stages that a client, its sessions or a group return may block: they run on
 * threads of their own, and hold up no member, other request or deadline. Those of different
 * requests may run at the same time, in any order. With {@code pekko-raft.direct-completion = on}
 * they run on the library's threads instead, and must not block.
 */
@DoNotInherit
public interface RaftClient {

  /**
   * Proposes a command. It finds its way to the leader.
   *
   * @param command opaque to the protocol; must not be changed afterwards
   * @param timeout how long the answer is worth waiting for; if it is not positive, nothing is done
   * @return completed with the outcome, at the latest when {@code timeout} is over; never with an
   *     exception
   * @throws NullPointerException if an argument is null
   */
  CompletionStage<Outcome> propose(byte[] command, Duration timeout);

  /**
   * Asks a member's state machine ({@link StateMachine#query}) once its state is as new as the read
   * wants. Costs neither an entry of the log nor a flush.
   *
   * @param query opaque to the protocol; must not be changed afterwards
   * @param consistency what the answer has to include
   * @param timeout how long the answer is worth waiting for; if it is not positive, nothing is done
   * @return completed with the answer, or with the reason why there is none, at the latest when
   *     {@code timeout} is over; never with an exception
   * @throws NullPointerException if an argument is null
   */
  default CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return CompletableFuture.completedFuture(
        new ReadOutcome.Refused(new Outcome.Rejected(getClass().getName() + " answers no reads")));
  }

  /**
   * Opens a session, whose commands take effect once though they are asked again until their result
   * is known. To {@link #propose} again after {@code Indeterminate} may act twice.
   *
   * @param timeToLive how long the group remembers the answers when it no longer hears of this
   *     client: longer than the client may be cut off, as a minute; by the clocks of the leaders,
   *     while there is one
   * @throws IllegalArgumentException if {@code timeToLive} is not positive
   */
  default RaftSession session(Duration timeToLive) {
    throw new UnsupportedOperationException(getClass().getName() + " has no sessions");
  }

  /**
   * Proposes a command that takes effect once for each key, also if it is asked again by another
   * process, or at another member: each time the answer is that of the first.
   *
   * @param key 1 to 255 bytes of UTF-8; nobody may use it for another command
   * @param remembered how long after it took effect, by the clocks of the leaders
   * @return as for {@link RaftSession#propose}; {@code Rejected} if the key was used for another
   *     command
   * @throws IllegalArgumentException if {@code key} is empty or too long, or {@code remembered} not
   *     positive
   */
  default CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    throw new UnsupportedOperationException(getClass().getName() + " has no sessions");
  }

  /**
   * The group's epoch, as far as this client knows. It changes when the group is recovered,
   * restored or formed again. Log indexes may then repeat, so an index, a revision or a session id
   * has a meaning only together with its epoch. Compare epochs for equality only.
   *
   * @return 0 while it is unknown; of a view made by {@link #inEpoch}, the epoch it is bound to
   */
  default long epoch() {
    return 0;
  }

  /**
   * A view of this client whose commands, reads and sessions are served in one epoch only, so that
   * each of its answers belongs to the view's {@link #epoch}. In another epoch a request is {@code
   * Rejected}, or {@code Indeterminate} if an earlier attempt may have taken effect; this client's
   * {@link #epoch} differs from the view's by then. A view need not be closed.
   *
   * @param epoch 0 binds the view to the epoch that serves its first request
   */
  default RaftClient inEpoch(long epoch) {
    long present = epoch();
    return epoch == 0 || present == 0 || epoch == present ? this : new OtherEpoch(this, epoch);
  }
}
