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
 * into three parts, and this class runs the first.
 */
@ExtendWith(QuietLog.class)
@Tag("sweep")
class ProductSweepFirstTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // It needs about three minutes of CPU time.
  void these_seeds_violate_no_invariant() throws Exception {
    FixedSweep.FIRST.run(
        Map.of(
            Situation.ENTITY_REFUSED, "entities",
            Situation.FLUSH_ANNOUNCED, "entities",
            Situation.NODE_DOWNED, "node leases",
            Situation.IDLE_CLIENT_SERVED, "SLEEP",
            Situation.ERASURE_COMPLETE, "erasure"));
  }
}
