package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each mutant of this module still fits the source that it changes. */
class MutantsFitTest {
  private static final Path MUTANTS = Path.of("src/test/resources/mutants");

  private interface Check {
    void look(Mutant mutant) throws IOException;
  }

  @Test
  void each_fits_the_source() throws IOException {
    Path root = Hunt.root();
    assertThat(misfits(mutant -> mutant.sources(root))).isEmpty();
  }

  @Test
  @Tag("sweep")
  @Tag("mutants")
  void each_compiles() throws IOException {
    MutantCompiler compiler =
        new MutantCompiler(Hunt.root(), System.getProperty("java.class.path", ""));
    assertThat(misfits(compiler::compile)).isEmpty();
  }

  /** All are named at once: a run of the mutants stops at the first. */
  private static List<String> misfits(Check check) throws IOException {
    List<Mutant> mutants = new ArrayList<>();
    try (Stream<Path> files = Files.walk(MUTANTS)) {
      for (Path directory : files.filter(Files::isDirectory).toList()) {
        mutants.addAll(Mutant.readAll(directory));
      }
    }
    assertThat(mutants).isNotEmpty();
    List<String> misfits = new ArrayList<>();
    for (Mutant mutant : mutants) {
      try {
        check.look(mutant);
      } catch (AssertionError misfit) {
        misfits.add(misfit.getMessage());
      }
    }
    return misfits;
  }
}
