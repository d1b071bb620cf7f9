package io.pekkoraft.product;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the random test of the whole product with fixed seeds. {@link FixedSweep} splits those seeds
 * into three parts, and this class runs the second.
 */
@ExtendWith(QuietLog.class)
@Tag("sweep")
class ProductSweepSecondTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // It needs about three minutes of CPU time.
  void these_seeds_violate_no_invariant() throws Exception {
    FixedSweep.SECOND.run(
        Map.of(Situation.FAULT_IN_SLEEP, "SLEEP", Situation.SLEEPING_LEADER_LOST, "SLEEP"));
  }
}
