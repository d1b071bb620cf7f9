package io.pekkoraft.cluster.member;

import io.pekkoraft.host.HostedMember;
import org.jspecify.annotations.Nullable;

/**
 * The lifecycle state of a member. A <em>run</em> is one start of the member's actors.
 *
 * <pre>
 * Forming   -&gt; Running      the group is formed, or found
 * Running   -&gt; Degraded     the formation actor has stopped
 * Running   -&gt; Suspended    the member must stop serving; it later fails or rejoins
 * Running   -&gt; Rejoining    the member has lost data (also from Forming or Suspended)
 * Rejoining -&gt; Forming      as a new member, with another incarnation
 *                           (as the same member if an unreadable log is read again)
 * any       -&gt; Failed       only Stopped can follow
 * any       -&gt; Stopped      final: a new start of the group creates a new LocalMember
 * </pre>
 *
 * <p>{@code Degraded} has the same transitions as {@code Running}.
 */
sealed interface MemberState {

  /** Returns a human-readable reason why the member is not running; empty if it is. */
  default String reason() {
    return "";
  }

  /** Returns the run that answers or rejects requests, or null if there is none. */
  default @Nullable HostedMember run() {
    return null;
  }

  default boolean isRunning() {
    return this instanceof Running || this instanceof Degraded;
  }

  /** Whether the member will never run again, so that retries are pointless. */
  default boolean isOver() {
    return this instanceof Failed || this instanceof Stopped;
  }

  /** The member is forming the group, or looking for it. */
  record Forming(String reason) implements MemberState {}

  /** The member's actors have started. Their status has the details. */
  record Running(HostedMember run) implements MemberState {}

  /** The member runs, but it can no longer admit new members or locate members that have moved. */
  record Degraded(HostedMember run, String warning) implements MemberState {}

  /** The run is stopping or has stopped, and the next state is not decided yet. */
  record Suspended(String reason) implements MemberState {}

  /**
   * The run is stopping, or its data is being set aside, so that the node can join as a new member.
   * A member also waits in this state while its log is {@linkplain UnreadableLog unreadable}.
   */
  record Rejoining(String reason) implements MemberState {}

  /** The member cannot take part until an operator acts. */
  record Failed(String reason, @Nullable HostedMember run) implements MemberState {}

  /** The application has stopped the member, or the actor system is terminating. */
  record Stopped(String reason, @Nullable HostedMember run) implements MemberState {}
}
