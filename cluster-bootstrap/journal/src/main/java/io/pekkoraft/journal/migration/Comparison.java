package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.protocol.FieldOutput;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares two sequences of items, which may have any length. The order of the items is ignored.
 * Each item's hash is added to one of a fixed number of buckets. If a bucket's sum differs between
 * the sequences, both sequences are read again to find the differing items.
 */
final class Comparison {
  private static final int BUCKETS = 1 << 16;
  private static final int EXAMPLES = 10;

  private final MessageDigest digest;

  Comparison() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException everyJavaHasIt) {
      throw new IllegalStateException(everyJavaHasIt);
    }
  }

  /**
   * Returns some of the differences, or none if the two sequences are equal. The source is read
   * after the target, so that a late write to the source shows up as a difference.
   */
  List<String> differences(Items source, Items target) {
    long[] sums = new long[BUCKETS];
    target.forEach(item -> sums[bucket(item)] += hash(item));
    source.forEach(item -> sums[bucket(item)] -= hash(item));
    Set<Integer> differing = new TreeSet<>();
    for (int bucket = 0; bucket < BUCKETS && differing.size() < EXAMPLES; bucket++) {
      if (sums[bucket] != 0) {
        differing.add(bucket);
      }
    }
    return differing.isEmpty()
        ? List.of()
        : describe(hashes(source, differing), hashes(target, differing));
  }

  private static List<String> describe(Map<String, Long> source, Map<String, Long> target) {
    List<String> found = new ArrayList<>();
    source.forEach((name, hash) -> {
      Long copy = target.remove(name);
      if (!hash.equals(copy)) {
        found.add(name + (copy == null ? " is only in the source" : " differs or is listed twice"));
      }
    });
    target.keySet().forEach(name -> found.add(name + " is only in the target"));
    return found.isEmpty()
        ? List.of("the data changed while it was compared")
        : found.stream().limit(EXAMPLES).toList();
  }

  private Map<String, Long> hashes(Items items, Set<Integer> buckets) {
    Map<String, Long> hashes = new TreeMap<>();
    items.forEach(item -> {
      if (buckets.contains(bucket(item))) {
        hashes.merge(item.name(), hash(item), Long::sum);
      }
    });
    return hashes;
  }

  private static int bucket(Item item) {
    return Math.floorMod(item.name().hashCode(), BUCKETS);
  }

  private long hash(Item item) {
    digest.update(new FieldOutput(64).putText(item.name()).toBytes());
    return ByteBuffer.wrap(digest.digest(item.content())).getLong();
  }
}
