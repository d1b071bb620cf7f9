package io.pekkoraft.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The prefixes of the keys and locks for which a remote client waits. They fit into the text of a
 * {@link Query}, in which each ends with a line feed. To fit, they may be shorter than the waiters'
 * own, and then cover more.
 */
record Prefixes(List<String> all) {
  static final Prefixes NONE = new Prefixes(List.of());

  private static final String END = "\n";

  static Prefixes covering(Collection<String> awaited) {
    for (int length = StructuresLimits.MAX_NAME_BYTES; ; length = length * 3 / 4) {
      int most = length;
      Prefixes cut = new Prefixes(awaited.stream().map(one -> cut(one, most)).distinct().toList());
      if (cut.text().getBytes(UTF_8).length <= StructuresLimits.MAX_NAME_BYTES) {
        return cut;
      }
    }
  }

  private static String cut(String prefix, int length) {
    int end = Math.min(length, (prefix + END).indexOf(END));
    boolean splitsPair = end > 0 && Character.isHighSurrogate(prefix.charAt(end - 1));
    return prefix.substring(0, splitsPair ? end - 1 : end);
  }

  static Prefixes parse(String text) {
    List<String> parts = List.of(text.split(END, -1));
    return new Prefixes(parts.subList(0, parts.size() - 1));
  }

  String text() {
    return all.stream().map(prefix -> prefix + END).collect(Collectors.joining());
  }

  boolean cover(String name) {
    return all.stream().anyMatch(name::startsWith);
  }
}
