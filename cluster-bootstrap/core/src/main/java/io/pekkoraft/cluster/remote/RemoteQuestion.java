package io.pekkoraft.cluster.remote;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What a process may ask another one. */
public sealed interface RemoteQuestion {

  /** Which groups have a member there? */
  record Groups() implements RemoteQuestion {}

  /** How is the group's member there? */
  record Status(String group) implements RemoteQuestion {}

  /** Why is it so? */
  record Why(String group) implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#changeMembers}. */
  record Change(String group, Configuration expected, Configuration wanted, Duration timeout)
      implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#transferLeadership}. */
  record Transfer(String group, @Nullable NodeId to, Duration timeout) implements RemoteQuestion {}
}
