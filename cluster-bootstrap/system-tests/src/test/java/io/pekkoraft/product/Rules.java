package io.pekkoraft.product;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The dependencies and exclusions between features. All other combinations are valid. */
final class Rules {
  /** Maps a feature to the feature that it requires. */
  private static final Map<String, String> NEEDS = new HashMap<>();

  static {
    needs("DURABLE_STATE", "LARGE_LEDGER");
    needs(
        "STRUCTURES",
        "maps",
        "map calls",
        "watches",
        "streams",
        "ephemeral keys",
        "contested key",
        "lock",
        "withLock",
        "semaphore",
        "latch");
    needs("JOURNAL", "PARTITIONS", "placement", "entities", "durable states");
    needs("entities", "events by tag", "events by slices", "projections");
    needs("durable states", "state changes");
    needs("SLEEP", "an unused group", "a rarely used group", "a lightly used group");
  }

  /** A rule that leaves {@code feature} out of any run that has {@code other}. */
  private record Exclusion(String feature, String other, String reason) {}

  private static final List<Exclusion> EXCLUSIONS =
      List.of(
          new Exclusion(
              "placement", "TWO_AND_A_WITNESS", "a cluster with a witness cannot use placement"),
          new Exclusion(
              "SLEEP", "STANDBY", "a standby needs the autopilot, which keeps all groups awake"));

  private Rules() {}

  private static void needs(String needed, String... features) {
    Stream.of(features).forEach(feature -> NEEDS.put(feature, needed));
  }

  /** Returns the feature, and all that it needs directly or indirectly. */
  static Stream<String> withNeeds(String feature) {
    return Stream.iterate(feature, one -> one != null, NEEDS::get);
  }

  /** Returns the reason why the feature cannot be combined with the others, or empty if it can. */
  static Optional<String> objection(String feature, Collection<String> features) {
    for (String needed : withNeeds(feature).toList()) {
      if (!features.contains(needed)) {
        return Optional.of(feature + " needs " + needed);
      }
      for (Exclusion exclusion : EXCLUSIONS) {
        if (exclusion.feature.equals(needed) && features.contains(exclusion.other)) {
          return Optional.of(exclusion.reason);
        }
      }
    }
    return Optional.empty();
  }

  /** Whether one run can have both features. */
  static boolean permits(String one, String other) {
    List<String> least = Stream.concat(withNeeds(one), withNeeds(other)).distinct().toList();
    return Mix.among(Mix.Founders.values(), least).size() <= 1
        && Mix.among(Mix.Fourth.values(), least).size() <= 1
        && least.stream().allMatch(feature -> objection(feature, least).isEmpty());
  }
}
