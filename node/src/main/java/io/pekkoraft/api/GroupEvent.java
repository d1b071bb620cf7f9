package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/**
 * An event about a member or its group, delivered to the listeners of {@link RaftGroup#subscribe}.
 * Later releases may add events, so a {@code switch} needs a default branch.
 */
@StableApi
@DoNotInherit
public interface GroupEvent {

  /**
   * This member has become the leader, and its state contains all earlier committed commands.
   *
   * @param leadership tells at any moment whether the member is still the leader
   */
  record LeadershipGranted(Leadership leadership) implements GroupEvent {}

  /**
   * The leadership that was last granted has ended or is being transferred. Another member may
   * already be the leader when this event arrives, so guard exclusive work with {@link
   * Leadership#holds}.
   */
  record LeadershipRevoked(long term) implements GroupEvent {}

  /**
   * The leader that this member knows of has changed, or the same leader now leads in another term.
   *
   * @param leader the leader, or null while none is known
   * @param term the member's current term
   */
  record LeaderChanged(@Nullable NodeId leader, long term) implements GroupEvent {}

  /** The members of the group have changed, and {@code members} is the new configuration. */
  record MembersChanged(Configuration members) implements GroupEvent {}

  /**
   * This member no longer takes part in the group. If it rejoins as a new member, the listener
   * receives {@link LeaderChanged} again.
   */
  record MemberFailed(String reason) implements GroupEvent {}
}
