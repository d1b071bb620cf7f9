package io.pekkoraft.testkit;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random runs in which two processes use the same node id, or a member restarts from an older copy
 * of its disk. {@code -Draft.identity.seeds=N} sets the number of seeds, and {@code
 * -Draft.seed.first=S} the first.
 */
@Tag("sweep")
class IdentitySwarmTest {
  private static final int SEEDS = Integer.getInteger("raft.identity.seeds", 200);
  private static final long FIRST = Long.getLong("raft.seed.first", 1);

  @Test
  void a_duplicated_or_rolled_back_member_causes_no_loss_of_acknowledged_commands() {
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      IdentitySwarm.run(
          seed,
          "mvn -pl testkit -am test -Dtest=IdentitySwarmTest -Draft.identity.seeds=1"
              + " -Draft.seed.first="
              + seed);
    }
  }
}
