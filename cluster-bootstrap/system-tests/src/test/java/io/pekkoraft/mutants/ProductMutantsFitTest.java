package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pekkoraft.product.ProductTrial;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/**
 * Validates the files that describe mutants, which are deliberate bugs that the random test of the
 * whole product has to detect. This test does not run the mutants.
 */
class ProductMutantsFitTest {
  @Test
  void each_mutant_names_an_invariant_and_a_valid_combination_of_features() throws IOException {
    assertThat(Mutant.all())
        .filteredOn(mutant -> mutant.trial() == Trial.PRODUCT)
        .isNotEmpty()
        .allSatisfy(mutant -> {
          assertThat(mutant.violates()).isNotEmpty();
          assertThatCode(() -> new ProductTrial(mutant.features())).doesNotThrowAnyException();
        });
  }
}
