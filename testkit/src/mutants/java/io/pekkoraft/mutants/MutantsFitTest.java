package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each mutant of this module still fits the sources. This test compiles and runs none of them. */
class MutantsFitTest {
  private interface Check {
    void look(Mutant mutant) throws IOException;
  }

  @Test
  void each_fits_the_source() throws IOException {
    assertThat(misfits(Mutant::sources)).isEmpty();
  }

  @Test
  void each_names_only_tests_that_exist() throws IOException {
    assertThat(misfits(MutantsFitTest::requireTests)).isEmpty();
  }

  private static void requireTests(Mutant mutant) throws IOException {
    for (String test : mutant.tests()) {
      NamedTests.requireSource(test);
    }
  }

  private static List<String> misfits(Check check) throws IOException {
    List<Mutant> mutants = Mutant.all();
    assertThat(mutants).isNotEmpty();
    List<String> misfits = new ArrayList<>();
    for (Mutant mutant : mutants) {
      try {
        check.look(mutant);
      } catch (AssertionError misfit) {
        misfits.add(mutant.id() + ": " + misfit.getMessage());
      }
    }
    return misfits;
  }
}
