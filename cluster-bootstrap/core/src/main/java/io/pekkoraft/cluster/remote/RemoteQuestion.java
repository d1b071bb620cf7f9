package io.pekkoraft.cluster.remote;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a process may ask another one. */
public sealed interface RemoteQuestion {

  /** Which groups have a member there? */
  record Groups() implements RemoteQuestion {}

  /** How is the group's member there? */
  record Status(String group) implements RemoteQuestion {}

  /** Why is it so? */
  record Why(String group) implements RemoteQuestion {}

  /**
   * Could the members there form these groups?
   *
   * @param groups empty for all groups that are meant for all processes
   * @param permitted the founders that may form a group from now on, by its name
   */
  record Founding(List<String> groups, Map<String, Configuration> permitted)
      implements RemoteQuestion {}

  /**
   * Form these groups on the members that are listed there.
   *
   * @param groups empty to form none, and to ask which could be formed
   */
  record Init(List<String> groups, Duration timeout) implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#changeMembers}. */
  record Change(String group, Configuration expected, Configuration wanted, Duration timeout)
      implements RemoteQuestion {}

  /** As {@link io.pekkoraft.api.RaftGroup#transferLeadership}. */
  record Transfer(String group, @Nullable NodeId to, Duration timeout) implements RemoteQuestion {}
}
