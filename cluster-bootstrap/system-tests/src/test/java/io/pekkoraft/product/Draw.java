package io.pekkoraft.product;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Chooses the features, faults and operations for a seed (swarm testing). Each choice depends only
 * on the seed and the choice's name. Adding a catalog entry therefore leaves a seed's other choices
 * unchanged, unless the new entry displaces an alternative.
 */
final class Draw {
  private static final int ROUNDS = 3;

  /** The fraction of runs that have a fourth and a fifth round. */
  private static final double GROUP_ROUNDS_SHARE = 0.3;

  private static final double JOURNAL_ROUND_SHARE = 0.2;
  private static final double LAST_ROUND_SHARE = 0.2;
  private static final double FAULT_SHARE = 0.6;

  private final long seed;
  private final List<String> names = new ArrayList<>();

  private Draw(long seed) {
    this.seed = seed;
  }

  static Mix of(long seed) {
    return new Draw(seed).mix();
  }

  /**
   * Returns the features that {@link #of} would choose. It is faster, because it chooses no faults
   * or operations.
   */
  static List<String> featuresOf(long seed) {
    Draw draw = new Draw(seed);
    draw.addFeatures();
    return draw.names;
  }

  /** Returns an independent random stream for the given seed and name. */
  static SplittableRandom stream(long seed, String name) {
    return new SplittableRandom(new SplittableRandom(seed).nextLong() + name.hashCode()).split();
  }

  private Mix mix() {
    addFeatures();
    Catalog.FAULTS.forEach(fault -> addByChance(fault.name(), FAULT_SHARE));
    Mix deployment = new Mix(seed, names);
    List<List<Operation>> rounds = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      rounds.add(Catalog.OPERATIONS);
    }
    if (stream(seed, "group rounds").nextDouble() < GROUP_ROUNDS_SHARE) {
      rounds.addAll(List.of(Catalog.GROUP_OPERATIONS, Catalog.FINAL_OPERATIONS));
    }
    for (int round = 0; round < rounds.size(); round++) {
      Stream<Operation> fitting = rounds.get(round).stream().filter(one -> one.fits(deployment));
      addOneOf("round " + round, fitting, Operation::name, Operation::weight);
    }
    if (deployment.has(Mix.Feature.JOURNAL)) {
      Catalog.JOURNAL_OPERATIONS.forEach(one -> addByChance(one.name(), JOURNAL_ROUND_SHARE));
    }
    addByChance(Catalog.LAST_OPERATION.name(), LAST_ROUND_SHARE);
    return new Mix(seed, names);
  }

  private void addFeatures() {
    addOneOf("founders", Stream.of(Mix.Founders.values()), Enum::name, any -> 1);
    addOneOf("fourth", Stream.of(Mix.Fourth.values()), Enum::name, any -> 1);
    Stream.of(Mix.Feature.values()).forEach(one -> addByChance(one.name(), one.share));
    Catalog.WORKLOADS.forEach(one -> addByChance(one.name(), one.share()));
    List<String> drawn = List.copyOf(names);
    names.removeIf(name -> Rules.objection(name, drawn).isPresent());
  }

  private void addByChance(String name, double share) {
    if (stream(seed, name).nextDouble() < share) {
      names.add(name);
    }
  }

  /**
   * Makes a weighted choice: each alternative gets an exponential random time, and the earliest
   * wins.
   */
  private <T> void addOneOf(
      String choice, Stream<T> alternatives, Function<T, String> name, ToDoubleFunction<T> weight) {
    ToDoubleFunction<T> time =
        one ->
            -Math.log(stream(seed, choice + name.apply(one)).nextDouble())
                / weight.applyAsDouble(one);
    names.add(name.apply(alternatives.min(Comparator.comparingDouble(time)).orElseThrow()));
  }
}
