package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The seeds that every commit runs. Together they draw each permitted pair of features, and each
 * operation and fault: {@code DrawTest} checks that, and proposes further seeds if they do not. The
 * seeds are split into three parts, each with its own test class, so that several JVMs can share
 * the work.
 */
final class FixedSweep {
  static final FixedSweep FIRST =
      new FixedSweep(1, 2, 3, 4, 5, 6, 155, 13244, 24637, 27762, 29663, 31649, 32509, 38834);
  static final FixedSweep SECOND =
      new FixedSweep(7, 8, 9, 10, 11, 12, 8904, 10565, 14377, 21138, 30887, 33121, 39683, 40417);
  static final FixedSweep THIRD =
      new FixedSweep(
          13, 14, 15, 16, 17, 18, 66, 293, 4050, 13568, 24490, 26678, 32789, 33184, 36508);

  private final long[] seeds;

  private FixedSweep(long... seeds) {
    this.seeds = seeds;
  }

  static List<Mix> all() {
    return Stream.of(FIRST, SECOND, THIRD).flatMap(FixedSweep::mixes).toList();
  }

  private Stream<Mix> mixes() {
    return LongStream.of(seeds).mapToObj(Draw::of);
  }

  /**
   * Runs this part, and checks that it exercises its pairs of features and reaches the given
   * situations. Any change of timing in the product alters a seed's run, so a pair or a situation
   * may be missed. The method then tries extra seeds to reach it.
   *
   * @param situations maps each required situation to a feature or operation that it depends on
   */
  void run(Map<Situation, String> situations) throws Exception {
    Sweep sweep = new Sweep();
    sweep.run(LongStream.of(seeds), 1);
    sweep.requirePassed();
    for (List<String> pair : List.copyOf(sweep.coverage().missing())) {
      if (!mixesWith(pair).isEmpty()) {
        reach(sweep, "the pair " + pair, pair, () -> !sweep.coverage().missing().contains(pair));
      }
    }
    new TreeMap<>(situations)
        .forEach((situation, need) ->
            reach(
                sweep,
                situation.name(),
                List.of(need),
                () -> sweep.counts().containsKey(situation.name())));
  }

  private void reach(Sweep sweep, String goal, List<String> needs, BooleanSupplier isReached) {
    List<Mix> fitting = mixesWith(needs);
    assertThat(fitting).as("seeds that draw %s", needs).isNotEmpty();
    sweep.runUntil(isReached, fitting);
    sweep.requirePassed();
    assertThat(isReached.getAsBoolean()).as("%s has occurred", goal).isTrue();
  }

  private List<Mix> mixesWith(List<String> names) {
    return mixes().filter(mix -> mix.names().containsAll(names)).toList();
  }
}
