package io.pekkoraft.testkit.search;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Shrinks a list that makes a test fail, by removing the elements that the failure does not depend
 * on.
 */
public final class DeltaDebugging {
  private DeltaDebugging() {}

  /**
   * Tries to remove blocks of consecutive elements, and halves the block size in each round.
   *
   * @param smallest returns the smallest list that is known to make the test fail
   * @param adopt returns whether the test also fails with a candidate list. If it does, {@code
   *     smallest} returns that list or a part of it from then on
   */
  public static <T> void removeBlocks(Supplier<List<T>> smallest, Predicate<List<T>> adopt) {
    for (int length = Math.max(1, smallest.get().size() / 2); length > 0; length /= 2) {
      int from = 0;
      while (from < smallest.get().size()) {
        List<T> fewer = new ArrayList<>(smallest.get());
        fewer.subList(from, Math.min(from + length, fewer.size())).clear();
        if (!adopt.test(fewer)) {
          from += length;
        }
      }
    }
  }

  /** Like {@link #removeBlocks}, but tries to remove all elements of one kind at a time. */
  public static <T, K extends Comparable<K>> void removeKinds(
      Supplier<List<T>> smallest, Function<T, K> kindOf, Predicate<List<T>> adopt) {
    for (K kind : smallest.get().stream().map(kindOf).distinct().sorted().toList()) {
      var unused =
          adopt.test(
              smallest.get().stream().filter(one -> !kindOf.apply(one).equals(kind)).toList());
    }
  }
}
