package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/** The permitted pairs of features that have not yet occurred together in a run. */
final class Coverage {
  /**
   * For some features, the {@link Situation} that proves that a run has exercised the feature. The
   * workloads that are not listed need no such proof, because a round ends only after every
   * workload has made progress.
   */
  private static final Map<String, Situation> EVIDENCE =
      Map.of(
          "THROWING_CODE", Situation.USER_CODE_THREW,
          "SCHEDULED_BACKUPS", Situation.SCHEDULED_BACKUP_WRITTEN,
          "SLEEP", Situation.FELL_ASLEEP,
          "SPREADING", Situation.LEADERS_EVEN,
          "manual backups", Situation.BACKUP_WRITTEN,
          "timers and effects", Situation.TIMER_FIRED);

  private static final int CANDIDATES = 5_000;

  private final Set<List<String>> missing = new LinkedHashSet<>();

  Coverage() {
    pairs(Catalog.FEATURES).stream()
        .filter(pair -> Rules.permits(pair.get(0), pair.get(1)))
        .forEach(missing::add);
  }

  /**
   * Returns the features that a successful run has exercised. Features that had no effect in the
   * run are left out.
   */
  static List<String> exercised(Mix mix, Map<String, Integer> counts) {
    return mix.features().stream()
        .filter(feature ->
            Rules.withNeeds(feature)
                .filter(EVIDENCE::containsKey)
                .map(EVIDENCE::get)
                .allMatch(situation -> counts.containsKey(situation.name())))
        .toList();
  }

  /**
   * @param features the features of one run, in the order of {@link Catalog#FEATURES}
   */
  void add(List<String> features) {
    pairs(features).forEach(missing::remove);
  }

  Collection<List<String>> missing() {
    return missing;
  }

  /**
   * Searches a few thousand seeds, starting at {@code first}, for the one that would cover the most
   * missing pairs.
   */
  OptionalLong bestSeedFrom(long first) {
    record Candidate(long seed, long gain) {}
    return LongStream.range(first, first + CANDIDATES)
        .mapToObj(seed -> new Candidate(seed, gain(Draw.featuresOf(seed))))
        .filter(candidate -> candidate.gain > 0)
        .max(Comparator.comparingLong(Candidate::gain))
        .stream()
        .mapToLong(Candidate::seed)
        .findFirst();
  }

  private long gain(List<String> features) {
    return pairs(features).stream().filter(missing::contains).count();
  }

  private static List<List<String>> pairs(List<String> features) {
    List<List<String>> pairs = new ArrayList<>();
    for (int i = 0; i < features.size(); i++) {
      for (String later : features.subList(i + 1, features.size())) {
        pairs.add(List.of(features.get(i), later));
      }
    }
    return pairs;
  }
}
