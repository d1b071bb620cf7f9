package io.pekkoraft.cluster.member;

import io.pekkoraft.host.HostedMember;
import org.jspecify.annotations.Nullable;

/**
 * Where a member is in its lifecycle. A <em>run</em> is one start of the member's actors.
 *
 * <pre>
 * Forming   -&gt; Running      the group is formed, or found
 * Running   -&gt; Degraded     the formation's actor has ended
 * Running   -&gt; Suspended    it must not serve; it fails or rejoins when its run has ended
 * Running   -&gt; Rejoining    it has lost data; so can a member that is Forming or Suspended
 * Rejoining -&gt; Forming      as a new member, with another incarnation
 * any       -&gt; Failed       left only by stopping
 * any       -&gt; Stopped      final: starting the group again makes another member
 * </pre>
 *
 * <p>A degraded member goes on wherever a running one does.
 */
sealed interface MemberState {

  /** Why the member does not run, for people; empty if it does. */
  default String reason() {
    return "";
  }

  /** The run that answers requests, if only by refusing them; null if there is none. */
  default @Nullable HostedMember run() {
    return null;
  }

  default boolean isRunning() {
    return this instanceof Running || this instanceof Degraded;
  }

  /** Whether the member never runs again, so that asking again is of no use. */
  default boolean isOver() {
    return this instanceof Failed || this instanceof Stopped;
  }

  /** It helps to form the group, or looks for it. */
  record Forming(String reason) implements MemberState {}

  /** Its run has started. The status of the run says how it is doing. */
  record Running(HostedMember run) implements MemberState {}

  /** It takes part, but no longer admits new members or finds members that have moved. */
  record Degraded(HostedMember run, String warning) implements MemberState {}

  /** Its run is ending or has ended, and what follows is not decided yet. */
  record Suspended(String reason) implements MemberState {}

  /** Its run is ending, or its data is being set aside so that it can join as a new member. */
  record Rejoining(String reason) implements MemberState {}

  /** It cannot take part until an operator acts. */
  record Failed(String reason, @Nullable HostedMember run) implements MemberState {}

  /** The application has stopped it, or the actor system is ending. */
  record Stopped(String reason, @Nullable HostedMember run) implements MemberState {}
}
