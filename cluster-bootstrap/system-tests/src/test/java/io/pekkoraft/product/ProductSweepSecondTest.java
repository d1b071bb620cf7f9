package io.pekkoraft.product;

import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A part of {@link FixedSweep}. */
@ExtendWith(QuietLog.class)
@Tag("sweep")
class ProductSweepSecondTest {
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES) // it needs about three minutes of a core
  void these_seeds_keep_all_promises() throws Exception {
    FixedSweep.SECOND.run(
        Map.of(Situation.FAULT_IN_SLEEP, "SLEEP", Situation.SLEEPING_LEADER_LOST, "SLEEP"));
  }
}
