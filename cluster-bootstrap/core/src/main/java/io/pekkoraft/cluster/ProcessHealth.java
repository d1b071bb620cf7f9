package io.pekkoraft.cluster;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.member.LocalMember;
import io.pekkoraft.observe.GroupNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/** Checks that this process has started all awaited groups, and that its members are healthy. */
final class ProcessHealth {
  private static final int REASONS_SHOWN = 3;

  private record GroupHealth(String name, RaftHealth health) {}

  private final AwaitedGroups awaited;
  private final LocalGroups groups;
  private final List<SystemGroup> systemGroups;

  ProcessHealth(AwaitedGroups awaited, LocalGroups groups, List<SystemGroup> systemGroups) {
    this.awaited = awaited;
    this.groups = groups;
    this.systemGroups = systemGroups;
  }

  /** Implements {@link PekkoRaft#health}. */
  CompletionStage<RaftHealth> check() {
    RaftHealth start = startupHealth();
    List<GroupHealth> answers = new ArrayList<>();
    CompletionStage<?> all = CompletableFuture.completedFuture(Done.done());
    List<String> exempt =
        systemGroups.stream()
            .filter(group -> !group.decidesReadiness())
            .map(SystemGroup::name)
            .toList();
    for (LocalMember member : groups.byName().values()) {
      String name = member.identity().group();
      if (exempt.contains(name) || awaited.isBeingAdded(member, groups)) {
        continue;
      }
      CompletionStage<RaftHealth> own =
          member.isStopped()
              ? CompletableFuture.completedFuture(ofStopped(name))
              : member.status().thenApply(status -> ofMember(name, status));
      all = all.thenAcceptBoth(own, (others, health) -> answers.add(new GroupHealth(name, health)));
    }
    return all.thenApply(done -> start.and(combined(answers)));
  }

  /**
   * Combines the results. If many groups are not ready, only the reasons of a few are shown, and
   * failed groups come first.
   */
  private static RaftHealth combined(List<GroupHealth> all) {
    List<GroupHealth> unready = new ArrayList<>(all);
    unready.removeIf(group -> group.health().ready());
    if (unready.isEmpty()) {
      return joined(
          all.stream()
              .filter(group -> !group.health().reason().isEmpty())
              .limit(REASONS_SHOWN)
              .toList());
    }
    if (unready.size() <= GroupNames.FEW) {
      return joined(unready);
    }
    unready.sort(
        Comparator.comparing((GroupHealth group) -> group.health().alive())
            .thenComparing(GroupHealth::name));
    RaftHealth worst = joined(unready.subList(0, REASONS_SHOWN));
    String names = GroupNames.brief(unready.stream().map(GroupHealth::name).toList());
    return new RaftHealth(
        worst.alive(),
        false,
        "%s of %s groups are not ready (%s). %s"
            .formatted(unready.size(), all.size(), names, worst.reason()));
  }

  private static RaftHealth joined(List<GroupHealth> groups) {
    return groups.stream().map(GroupHealth::health).reduce(RaftHealth.GOOD, RaftHealth::and);
  }

  /**
   * Checks that all awaited groups have started. Some system groups start on first use, but an
   * application might use them only after the process is ready. So this method starts them itself.
   * It starts them only when no other group is missing, because by then the application has
   * registered its metrics, which should cover the system groups too.
   */
  private RaftHealth startupHealth() {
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

  /** A stopped member has not failed, so the process still counts as alive. */
  private RaftHealth ofStopped(String group) {
    return awaited.isOptional(group)
        ? RaftHealth.GOOD
        : new RaftHealth(
            true, false, group + ": its member has stopped, and was not started again or deleted");
  }

  private static RaftHealth ofMember(String group, RaftStatus status) {
    RaftHealth health = RaftHealth.of(status);
    return health.equals(RaftHealth.GOOD)
        ? health
        : new RaftHealth(health.alive(), health.ready(), group + ": " + health.reason());
  }
}
