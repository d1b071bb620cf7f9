package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pekkoraft.product.ProductTrial;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The mutants of the whole product still fit the random test. This test runs none of them. */
class ProductMutantsFitTest {
  @Test
  void each_names_an_invariant_and_features_that_a_run_can_have() throws IOException {
    assertThat(Mutant.all())
        .filteredOn(mutant -> mutant.trial() == Trial.PRODUCT)
        .isNotEmpty()
        .allSatisfy(
            mutant -> {
              assertThat(mutant.violates()).isNotEmpty();
              assertThatCode(() -> new ProductTrial(mutant.features())).doesNotThrowAnyException();
            });
  }
}
