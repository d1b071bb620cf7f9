package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * Sends commands and queries to a group. In a process that has a member of the group, the client is
 * a {@link RaftGroup}. A process without a member uses {@code io.pekkoraft.cluster.DistantGroup}. A
 * client is thread-safe.
 *
 * <pre>{@code
 * Duration timeout = Duration.ofSeconds(5);
 * client.propose(command, timeout).thenAccept(outcome -> {
 *   if (outcome instanceof Outcome.Committed committed) {
 *     System.out.println("Applied at index " + committed.index());
 *   } else if (outcome.mayBeDone()) {
 *     System.out.println("The command may still take effect: " + outcome);
 *   } else {
 *     System.out.println("The command had no effect: " + outcome);
 *   }
 * });
 * client.read(query, ReadConsistency.linearizable(), timeout).thenAccept(System.out::println);
 * }</pre>
 *
 * <p>A client copies each command and query, and gives each caller its own array with the result.
 * So you may change or reuse any of these arrays.
 *
 * <p>You may attach blocking callbacks to any stage that a client, a session or a group returns.
 * Callbacks run on a separate thread pool, so they do not delay a member, another request or a
 * deadline. Callbacks of different requests may run concurrently and in any order. With {@code
 * pekko-raft.direct-completion = on} they run on the library's own threads instead, and must not
 * block.
 */
@StableApi
@DoNotInherit
public interface RaftClient {

  /**
   * Proposes a command to the group. The command is forwarded to the leader, wherever that is.
   *
   * @param command the bytes for {@link StateMachine#apply}
   * @param timeout how long to wait for the outcome. If it is zero or negative, the command is not
   *     sent
   * @return a stage that completes with the outcome within {@code timeout}, and never completes
   *     exceptionally
   * @throws NullPointerException if an argument is null
   */
  CompletionStage<Outcome> propose(byte[] command, Duration timeout);

  /**
   * Reads from the group's state. A member calls {@link StateMachine#query} as soon as its state is
   * recent enough for {@code consistency}. A read needs neither a log entry nor a disk flush.
   *
   * @param query the bytes for {@link StateMachine#query}
   * @param consistency which writes the answer must include
   * @param timeout how long to wait for the answer. If it is zero or negative, the query is not
   *     sent
   * @return a stage that completes within {@code timeout}, with the answer or with the reason why
   *     there is none. It never completes exceptionally
   * @throws NullPointerException if an argument is null
   */
  CompletionStage<ReadOutcome> read(byte[] query, ReadConsistency consistency, Duration timeout);

  /** Like {@link #read}, without a copy of the query, which the caller must never change. */
  @InternalApi
  default CompletionStage<ReadOutcome> readShared(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return read(query, consistency, timeout);
  }

  /**
   * Opens a session, which retries each command until its result is known and applies it at most
   * once. Without a session, a command that you {@link #propose} again after {@code Indeterminate}
   * may take effect twice.
   *
   * @param timeToLive how long the group keeps the session after it last heard from this client.
   *     Choose more than the longest network outage that you expect, for example one minute. The
   *     leader measures this time, and periods without a leader do not count
   * @throws IllegalArgumentException if {@code timeToLive} is not positive
   */
  RaftSession session(Duration timeToLive);

  /**
   * Proposes a command with an idempotency key. The command takes effect at most once per key, even
   * if it is proposed again by another process or through another member. Every retry gets the
   * answer of the first attempt.
   *
   * @param key 1 to 255 bytes in UTF-8, such as an order number. It must not be used for a
   *     different command
   * @param remembered how long the group remembers the key after the command took effect, as
   *     measured by the leader
   * @return the same as {@link RaftSession#propose}. The outcome is {@code Rejected} if the key was
   *     used for a different command
   * @throws IllegalArgumentException if {@code key} is empty or too long, or if {@code remembered}
   *     is not positive
   */
  CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout);

  /**
   * Returns the group's epoch, as far as this client knows it. The epoch changes when the group is
   * recovered, restored or formed again. Log indexes may then repeat, so an index, a revision or a
   * session id has a meaning only together with its epoch. Compare epochs for equality only.
   *
   * @return the epoch, or 0 while it is unknown. A view from {@link #inEpoch} returns the epoch
   *     that it is bound to
   */
  long epoch();

  /**
   * Returns whether the present epoch began with a recovery or a restore. The result may be false
   * until this client has found a leader of that epoch.
   */
  @InternalApi
  boolean isSuccessor();

  /**
   * Returns a view of this client whose commands, reads and sessions are served in one epoch only.
   * Every answer therefore belongs to the view's {@link #epoch}. A view does not need to be closed.
   *
   * <p>Once the group is in another epoch, a request is {@code Rejected}, or {@code Indeterminate}
   * if an earlier attempt may have taken effect. When such an outcome arrives, this client's {@link
   * #epoch} already differs from the view's.
   *
   * @param epoch the epoch to bind to, or 0 for the epoch that serves the view's first request
   */
  RaftClient inEpoch(long epoch);

  /**
   * Waits until the group can serve requests through this client. A member is ready when it has a
   * leader and has caught up with it ({@link RaftHealth#ready}). A remote client is ready when it
   * has found the leader. A group can lose its leader at any time, so a later request may still
   * fail.
   *
   * <p>This method sets no time limit, because the first start of a group waits for all members.
   *
   * @return a stage that fails with an {@link IllegalStateException} if the member fails or is
   *     stopped, the client is closed, or the actor system ends
   */
  default CompletionStage<Done> whenReady() {
    return whenReady(ChronoUnit.FOREVER.getDuration());
  }

  /**
   * Like {@link #whenReady()}, with a time limit.
   *
   * @return a stage that fails with a {@link java.util.concurrent.TimeoutException} when the
   *     timeout has passed. The exception's message says what the group is waiting for
   */
  CompletionStage<Done> whenReady(Duration timeout);
}
