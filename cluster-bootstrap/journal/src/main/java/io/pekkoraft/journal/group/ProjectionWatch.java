package io.pekkoraft.journal.group;

import io.pekkoraft.cluster.SystemService.Meters;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Shows this process's projections in the meters and in {@code raft why}. It names no type of Pekko
 * Projections, which is optional. Safe to use from any thread.
 */
public final class ProjectionWatch implements Extension {
  private static final ExtensionId<ProjectionWatch> ID =
      new ExtensionId<>() {
        @Override
        public ProjectionWatch createExtension(ActorSystem<?> system) {
          return new ProjectionWatch(TimeAndChance.of(system)::monotonicNanos);
        }
      };

  private final LongSupplier monotonicNanos;
  private final Map<String, ProjectionProgress> projections = new TreeMap<>();
  private final List<Meters> registries = new ArrayList<>();

  private ProjectionWatch(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  public static ProjectionWatch of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the same object for all starts of a projection. */
  public synchronized ProjectionProgress progressOf(String projection) {
    ProjectionProgress known = projections.get(projection);
    if (known != null) {
      return known;
    }
    ProjectionProgress added = new ProjectionProgress(monotonicNanos);
    projections.put(projection, added);
    registries.forEach(meters -> register(projection, added, meters));
    return added;
  }

  synchronized void addMeters(Meters meters) {
    registries.add(meters);
    projections.forEach((name, progress) -> register(name, progress, meters));
  }

  private static void register(String name, ProjectionProgress progress, Meters meters) {
    Map<String, String> tags = Map.of("projection", name);
    meters.seconds(
        "pekko.raft.journal.projection.stalled",
        "For how long a projection has been failing, or waiting for its handler",
        tags,
        () -> (double) progress.stalled().toSeconds());
    meters.counter(
        "pekko.raft.journal.projection.failures",
        "How often a projection has failed in this process",
        tags,
        progress::failures);
  }

  /** Describes a projection that is stuck, and counts any others; empty if none is. */
  synchronized String remark() {
    List<String> stuck = new ArrayList<>();
    projections.forEach(
        (name, progress) -> {
          String trouble = progress.trouble();
          if (!trouble.isEmpty()) {
            stuck.add("the projection " + name + " " + trouble);
          }
        });
    return stuck.isEmpty()
        ? ""
        : stuck.get(0)
            + (stuck.size() > 1 ? " (and " + (stuck.size() - 1) + " more are stuck)" : "");
  }
}
