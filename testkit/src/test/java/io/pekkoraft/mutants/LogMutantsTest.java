package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Every mutant of the log and the snapshot store is caught: by a power loss at one of the calls to
 * the disk of a workload, or by the tests that it names. {@code -Draft.mutants.only=L06} looks at
 * those alone whose names begin so.
 */
@Tag("mutants")
class LogMutantsTest {
  /** In it, segments are used again; in a few others none is, and what guards that is not seen. */
  private static final List<Long> WORKLOADS = List.of(5L);

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void every_mutant_of_the_log_is_caught() throws Exception {
    List<Mutant> all = Mutant.readAll(Path.of("src/test/resources/mutants/log"));
    assertThat(all).isNotEmpty();
    List<Mutant> mutants = all.stream().filter(MutantsTest::isSelected).toList();
    System.out.println(table(new Hunt().catchAll(mutants, mutant -> WORKLOADS)));
  }

  private static String table(Map<Mutant, Hunt.Catch> caught) {
    StringBuilder table = new StringBuilder("| mutant | what is wrong | caught by |%n".formatted());
    caught.forEach(
        (mutant, c) -> {
          String by =
              mutant.trial() == Trial.TESTS ? c.by() : "a power loss in workload " + c.seed();
          table.append("| %s | %s | %s |%n".formatted(mutant.id(), mutant.title(), by));
        });
    return table.toString();
  }
}
