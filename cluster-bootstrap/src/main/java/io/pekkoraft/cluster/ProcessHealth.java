package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.member.LocalMember;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The health of a process that hosts groups: that of its members, and whether all have started. */
final class ProcessHealth {
  private final AwaitedGroups awaited;
  private final LocalGroups groups;
  private final List<SystemGroup> systemGroups;

  ProcessHealth(AwaitedGroups awaited, LocalGroups groups, List<SystemGroup> systemGroups) {
    this.awaited = awaited;
    this.groups = groups;
    this.systemGroups = systemGroups;
  }

  /** As {@link PekkoRaft#health}. */
  CompletionStage<RaftHealth> check() {
    CompletionStage<RaftHealth> all = CompletableFuture.completedFuture(ofStart());
    for (LocalMember member : groups.byName().values()) {
      String name = member.identity().group();
      all =
          member.isStopped()
              ? all.thenApply(others -> others.and(ofStopped(name)))
              : all.thenCombine(member.status(), (others, own) -> others.and(ofMember(name, own)));
    }
    return all;
  }

  /**
   * The application may use a system group only once it is ready, so system groups are started here
   * when no other group is missing. By then the application has bound its metrics.
   */
  private RaftHealth ofStart() {
    Set<String> started = groups.byName().keySet();
    List<String> missing = awaited.missing(started);
    List<SystemGroup> due =
        systemGroups.stream().filter(group -> missing.contains(group.name())).toList();
    if (due.size() == missing.size()) {
      try {
        due.forEach(SystemGroup::start);
      } catch (OperatorException | IllegalStateException cannotStart) {
        return new RaftHealth(true, false, String.valueOf(cannotStart.getMessage()));
      }
    }
    return awaited.health(started);
  }

  /** A stop is no failure, so the process stays alive. */
  private RaftHealth ofStopped(String group) {
    return awaited.isOptional(group)
        ? RaftHealth.GOOD
        : new RaftHealth(
            true, false, group + ": its member has stopped, and was not started again or deleted");
  }

  private static RaftHealth ofMember(String group, RaftStatus status) {
    RaftHealth health = RaftHealth.of(status);
    return health.ready()
        ? health
        : new RaftHealth(health.alive(), false, group + ": " + health.reason());
  }
}
