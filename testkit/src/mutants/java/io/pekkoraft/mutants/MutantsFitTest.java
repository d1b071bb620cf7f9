package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A {@link Mutant} is a patch that puts a deliberate bug into the source. Checks that each mutant
 * of this module can still be applied to the source, without compiling or running the result.
 */
class MutantsFitTest {
  private interface Check {
    void verify(Mutant mutant) throws IOException;
  }

  @Test
  void each_mutant_applies_to_the_source() throws IOException {
    assertThat(misfits(Mutant::sources)).isEmpty();
  }

  @Test
  void each_mutant_names_only_tests_that_exist() throws IOException {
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
        check.verify(mutant);
      } catch (AssertionError misfit) {
        misfits.add(mutant.id() + ": " + misfit.getMessage());
      }
    }
    return misfits;
  }
}
