package io.pekkoraft.mutants;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Remembers the seed that last found each mutant. A missing or outdated entry only makes the search
 * longer. Each line of the file has a name, a tab and a seed. Thread-safe.
 */
public final class SeedCache {
  private final Path file;
  private final boolean writes;
  private final Map<String, Long> seeds = new TreeMap<>();

  SeedCache(Path file, boolean writes) throws IOException {
    this.file = file;
    this.writes = writes;
    if (Files.exists(file)) {
      for (String line : Files.readAllLines(file)) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 2 || !fields[1].matches("\\d+")) {
          throw new IOException(file + " has a line without a name and a seed. Delete it: " + line);
        }
        seeds.put(fields[0], Long.parseLong(fields[1]));
      }
    }
  }

  /**
   * Reads a cache file in the directory of the module's mutants. The file is written only with
   * {@code -Draft.mutants.record=true}. Test classes run in several JVMs, so each needs its own
   * file.
   */
  public static SeedCache open(String fileName) {
    try {
      return new SeedCache(
          Mutant.DIRECTORY.resolve(fileName), Boolean.getBoolean("raft.mutants.record"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the seeds to try: the recorded one, and then the others from 1 to {@code last}. */
  public synchronized List<Long> candidates(String mutant, int last) {
    return Stream.concat(
            Stream.ofNullable(seeds.get(mutant)), LongStream.rangeClosed(1, last).boxed())
        .distinct()
        .toList();
  }

  /** Writes the file at once, so that a run which fails or is interrupted keeps its results. */
  public synchronized void record(String mutant, long seed) {
    seeds.put(mutant, seed);
    if (writes) {
      StringBuilder text = new StringBuilder();
      seeds.forEach((name, known) -> text.append(name).append('\t').append(known).append('\n'));
      try {
        Files.writeString(file, text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Keeps only the seeds of the given mutants. */
  synchronized void retain(List<String> mutants) {
    seeds.keySet().retainAll(mutants);
  }
}
