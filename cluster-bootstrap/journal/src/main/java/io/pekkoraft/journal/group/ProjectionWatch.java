package io.pekkoraft.journal.group;

import io.pekkoraft.cluster.SystemService.Meters;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.time.TimeAndChance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Reports this process's projections in the meters and in {@code raft why}. This class uses no
 * types of Pekko Projections, which is an optional dependency. Thread-safe.
 */
public final class ProjectionWatch implements Extension {
  private static final ExtensionId<ProjectionWatch> ID =
      new ExtensionId<>() {
        @Override
        public ProjectionWatch createExtension(ActorSystem<?> system) {
          return new ProjectionWatch(TimeAndChance.of(system));
        }
      };

  private final TimeAndChance time;
  private final Map<ProjectionName, RunningProjection> running = new LinkedHashMap<>();
  private final Map<ProjectionName, ProjectionProgress> projections =
      new TreeMap<>(Comparator.comparing(ProjectionName::persistenceId));
  private final List<Meters> registries = new ArrayList<>();

  private ProjectionWatch(TimeAndChance time) {
    this.time = time;
  }

  public static ProjectionWatch of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the progress of a projection. The same object is kept when the projection restarts. */
  public synchronized ProjectionProgress progressOf(ProjectionName projection) {
    ProjectionProgress known = projections.get(projection);
    if (known != null) {
      return known;
    }
    ProjectionProgress added = new ProjectionProgress(time);
    projections.put(projection, added);
    registries.forEach(meters -> register(projection, added, meters));
    return added;
  }

  /**
   * Completes when all runs of the projection so far have ended. Unlike {@link #progressOf}, this
   * adds no meters for a projection that never ran here.
   */
  public synchronized CompletableFuture<Void> whenRunsEnded(ProjectionName projection) {
    ProjectionProgress known = projections.get(projection);
    return known == null ? CompletableFuture.allOf() : known.whenRunsEnded();
  }

  public synchronized void add(ProjectionName name, RunningProjection projection) {
    running.put(name, projection);
  }

  public synchronized void remove(ProjectionName name, RunningProjection projection) {
    running.remove(name, projection);
  }

  public synchronized Map<ProjectionName, RunningProjection> running() {
    return new LinkedHashMap<>(running);
  }

  synchronized void addMeters(Meters meters) {
    registries.add(meters);
    projections.forEach((name, progress) -> register(name, progress, meters));
  }

  private static void register(ProjectionName name, ProjectionProgress progress, Meters meters) {
    Map<String, String> tags = Map.of("projection", name.toString());
    meters.seconds(
        "pekko.raft.journal.projection.lag",
        "The age of the event that a projection is handling, or 0 while it waits for events",
        tags,
        () -> progress.leastLag().map(lag -> lag.toMillis() / 1000.0).orElse(Double.NaN));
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

  /** Describes the first stuck projection and counts the others; empty if none is stuck. */
  synchronized String remark() {
    List<String> stuck = new ArrayList<>();
    projections.forEach((name, progress) -> {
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
