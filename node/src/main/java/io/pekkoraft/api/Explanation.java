package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.time.Duration;
import java.util.List;

/**
 * A human-readable diagnosis of a member, as returned by {@link RaftGroup#why}.
 *
 * @param status the member's status. If there is no leader, its {@code reason} says why
 * @param members what each of the other members is waiting for; empty if this member is not the
 *     leader
 * @param requests what the client requests at this member are waiting for, oldest first
 * @param queues how full this member's queues are. A request that does not fit is refused with
 *     {@link Outcome.Overloaded}
 * @param votes the recent vote refusals that this member sent or received, newest last
 * @param changes the recent changes that this member has seen in itself or its group, newest last
 */
@StableApi
public record Explanation(
    RaftStatus status,
    List<String> members,
    List<String> requests,
    List<Queue> queues,
    List<Change> votes,
    List<Change> changes) {

  /**
   * The fill level of one queue.
   *
   * @param name {@code requests} for unanswered requests, {@code uncommitted} for the bytes that
   *     this leader has appended but not committed, {@code log} for the bytes of the log in memory,
   *     or {@code idempotency_keys} for the bytes of the stored idempotency keys, if there are any
   * @param holds the present size
   * @param limit the maximum size
   */
  public record Queue(String name, long holds, long limit) {}

  /**
   * A recent event.
   *
   * @param ago how long ago it last happened
   * @param times how often it has happened, as far as the member remembers
   * @param what a description of the event
   */
  public record Change(Duration ago, int times, String what) {}

  /** Creates an explanation that contains only a status. */
  public Explanation(RaftStatus status) {
    this(status, List.of(), List.of(), List.of(), List.of(), List.of());
  }

  /** Returns one line that names the leader, or says why this member knows of none. */
  public String summary() {
    String node = status.node().value();
    String reason = status.reason();
    String part =
        switch (status.role()) {
          case LEADER -> " leads term " + status.term();
          case RECOVERING -> " has not started yet";
          case FAILED -> " takes no part";
          case FOLLOWER, PRE_CANDIDATE, CANDIDATE ->
              status.leader() == null
                  ? " knows no leader in term " + status.term()
                  : " follows " + status.leader() + " in term " + status.term();
        };
    return node + part + (reason.isEmpty() ? "" : ": " + reason);
  }
}
