package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.fullstack.QuietLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The seeds of {@link ProductSwarmTest} in which the journal's partitions move. */
@ExtendWith(QuietLog.class)
class ProductPlacementTest {
  @Test
  @Tag("sweep")
  void partitions_that_move_under_faults_keep_all_promises() throws Exception {
    Sweep sweep = Sweep.of(Catalog.FIRST_PLACEMENT_SEED, 1, 1, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKey(Catalog.RETIREMENT.name());
  }
}
