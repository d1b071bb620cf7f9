package io.pekkoraft.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * What was found last. Each line of the file has a mutant's id, the seed and what it violates. For
 * {@link Trial#PRODUCT} the features of the run follow, so that it does not depend on the draw.
 */
final class Records {
  private static final Path SEEDS = Path.of("src/test/resources/mutants/recorded.tsv");

  private Records() {}

  /** What is recorded of each mutant, by its id. */
  static Map<String, Hunt.Catch> read() throws IOException {
    Map<String, Hunt.Catch> seeds = new LinkedHashMap<>();
    if (Files.exists(SEEDS)) {
      for (String line : Files.readAllLines(SEEDS)) {
        String[] fields = line.split("\t", -1);
        String features = fields.length > 3 ? fields[3] : "";
        seeds.put(fields[0], new Hunt.Catch(Long.parseLong(fields[1]), 1, fields[2], features));
      }
    }
    return seeds;
  }

  /**
   * Records what was found; of others what was recorded before stays.
   *
   * @param all mutants that there are, in order
   */
  static void write(Map<Mutant, Hunt.Catch> found, List<Mutant> all) throws IOException {
    Map<String, Hunt.Catch> before = read();
    Map<Mutant, Hunt.Catch> caught = new LinkedHashMap<>();
    for (Mutant mutant : all) {
      Hunt.Catch now = found.getOrDefault(mutant, before.get(mutant.id()));
      if (now != null) {
        caught.put(mutant, now);
      }
    }
    StringBuilder seeds = new StringBuilder();
    caught.forEach((mutant, c) -> seeds.append(line(mutant, c)).append('\n'));
    Files.writeString(SEEDS, seeds);
  }

  private static String line(Mutant mutant, Hunt.Catch c) {
    return String.join("\t", mutant.id(), String.valueOf(c.seed()), c.by(), c.features()).strip();
  }

  /** For the console. */
  static String plain(Map<Mutant, Hunt.Catch> caught) {
    StringBuilder table = new StringBuilder();
    caught.forEach(
        (mutant, c) ->
            table.append(
                "%5d  %-4s %-70s %s%n".formatted(c.tried(), mutant.id(), mutant.title(), c.by())));
    return table
        .append(
            "%d mutants, seeds to catch: median %d, most %d%n"
                .formatted(caught.size(), median(caught), tried(caught).max().orElse(0)))
        .toString();
  }

  private static LongStream tried(Map<Mutant, Hunt.Catch> caught) {
    return caught.values().stream().mapToLong(Hunt.Catch::tried);
  }

  static long median(Map<Mutant, Hunt.Catch> caught) {
    List<Long> sorted = tried(caught).sorted().boxed().toList();
    return sorted.isEmpty() ? 0 : sorted.get(sorted.size() / 2);
  }
}
