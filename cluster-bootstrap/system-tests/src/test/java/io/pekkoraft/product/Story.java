package io.pekkoraft.product;

import io.pekkoraft.testkit.fullstack.VirtualWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the timeline of a run, which failure reports show. It also counts the run's events, to
 * measure coverage.
 */
final class Story {
  private final VirtualWorld world;
  private final List<String> lines = new ArrayList<>();
  private final Map<String, Integer> counts = new TreeMap<>();

  Story(VirtualWorld world) {
    this.world = world;
  }

  void tell(String what) {
    lines.add(String.format(Locale.ROOT, "%8.3f s  %s", world.nowNanos() / 1e9, what));
    world.note("story", what);
  }

  void count(String name) {
    counts.merge(name, 1, Integer::sum);
  }

  void reached(Situation situation) {
    count(situation.name());
  }

  Map<String, Integer> counts() {
    return counts;
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}
