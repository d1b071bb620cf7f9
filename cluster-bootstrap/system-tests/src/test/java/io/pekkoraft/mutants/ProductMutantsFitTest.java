package io.pekkoraft.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.pekkoraft.product.ProductTrial;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the mutants of the whole product record still fits the random test. */
class ProductMutantsFitTest {
  @Test
  void each_has_a_recorded_run_that_the_random_test_can_play() throws IOException {
    Map<String, Hunt.Catch> recorded = Records.read();
    List<String> ids =
        MutantsTest.all().stream()
            .filter(mutant -> mutant.trial() == Trial.PRODUCT)
            .map(Mutant::id)
            .toList();
    assertThat(recorded.keySet()).isNotEmpty().containsExactlyInAnyOrderElementsOf(ids);
    recorded.forEach(
        (id, run) ->
            assertThatCode(() -> ProductTrial.requireValid(run.features()))
                .as(id)
                .doesNotThrowAnyException());
  }
}
