package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.downing.Expulsion.Cause;
import io.pekkoraft.testkit.fullstack.QuietLog;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The seeds of {@link ProductSwarmTest} that have node leases. */
@ExtendWith(QuietLog.class)
class ProductDowningTest {

  @Test
  @Tag("sweep")
  void no_node_runs_after_its_expulsion_and_all_run_again() throws Exception {
    Sweep sweep = Sweep.of(DowningWorkload.FIRST_SEED, 3, 1, false);
    sweep.requirePassed();
    assertThat(sweep.counts()).containsKey(DowningWorkload.expulsion(Cause.DOWNED));
  }
}
