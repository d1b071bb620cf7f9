package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The seeds that every commit runs. Together they draw each permitted pair of features, and each
 * operation and fault: {@code DrawTest} checks that, and proposes further seeds if they do not.
 * Each part has a test class of its own, so that several JVMs can share the work.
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

  /** Each pair that this part draws must really occur in it, and so must these situations. */
  void run(Situation... situations) throws Exception {
    Sweep sweep = new Sweep();
    sweep.run(LongStream.of(seeds), 1);
    sweep.requirePassed();
    Coverage drawn = new Coverage();
    mixes().forEach(mix -> drawn.add(mix.features()));
    assertThat(sweep.coverage().missing())
        .filteredOn(pair -> !drawn.missing().contains(pair))
        .as("pairs that were drawn, but never occurred")
        .isEmpty();
    assertThat(sweep.counts().keySet())
        .containsAll(Stream.of(situations).map(Situation::name).toList());
  }
}
