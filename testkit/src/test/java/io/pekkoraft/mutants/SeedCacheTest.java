package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeedCacheTest {
  private final Path file;

  SeedCacheTest(@TempDir Path directory) {
    file = directory.resolve("recorded.tsv");
  }

  @Test
  void the_recorded_seed_is_tried_first_and_then_the_other_seeds_up_to_the_limit()
      throws IOException {
    assertThat(new SeedCache(file, false).candidates("A", 3)).containsExactly(1L, 2L, 3L);
    Files.writeString(file, "A\t2\n");
    assertThat(new SeedCache(file, false).candidates("A", 3)).containsExactly(2L, 1L, 3L);
  }

  @Test
  void recording_a_seed_keeps_the_other_seeds_unless_their_mutants_are_gone() throws IOException {
    Files.writeString(file, "A\t2\nB\t3\nC\t4\n");
    SeedCache cache = new SeedCache(file, true);
    cache.retain(List.of("A", "B"));
    cache.record("A", 7);
    assertThat(file).hasContent("A\t7\nB\t3\n");
  }

  @Test
  void a_read_only_cache_writes_no_file() throws IOException {
    new SeedCache(file, false).record("A", 7);
    assertThat(file).doesNotExist();
  }

  @Test
  void the_error_for_a_malformed_line_quotes_that_line() throws IOException {
    Files.writeString(file, "A 2\n");
    assertThatIOException()
        .isThrownBy(() -> new SeedCache(file, false))
        .withMessageEndingWith("Delete it: A 2");
  }
}
