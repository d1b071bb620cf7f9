package io.pekkoraft.failover.torture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Board;
import io.pekkoraft.failover.NodeProcess;
import io.pekkoraft.failover.SingletonNodes;
import io.pekkoraft.failover.Variant;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a singleton answers soon after a long network partition heals. {@code
 * -Draft.cut.seconds} sets the duration of the partition. Needs root, for network namespaces.
 */
@Tag("extended")
@Tag("downing")
class HealedCutIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /**
   * The duration of the partition. TCP backs off, and retransmits about 53 s and 106 s after the
   * partition begins. With the default duration of 60 s, the test therefore fails if the nodes wait
   * for the next retransmission instead of reconnecting.
   */
  private static final Duration CUT = Duration.ofSeconds(Long.getLong("raft.cut.seconds", 60));

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void all_users_of_a_singleton_are_answered_within_ten_seconds_after_the_cut_heals()
      throws Exception {
    try (Namespaces network = Namespaces.createForTest(SingletonNodes.IDS);
        SingletonNodes nodes =
            new SingletonNodes(
                Variant.RAFT,
                network.members(),
                network.around(),
                directory,
                "",
                new Board(),
                (node, report) -> {})) {
      nodes.start(200, PATIENCE);
      assertThat(nodes.awaitSettled(PATIENCE)).isPresent();
      for (NodeProcess from : nodes.all()) {
        for (NodeProcess to : nodes.othersThan(from)) {
          network.cut(from.id(), to.id());
        }
      }
      Waiting.letPass(CUT);
      network.heal();
      long healed = System.nanoTime();
      assertThat(nodes.awaitSettled(PATIENCE)).isPresent();
      Duration waited = Duration.ofNanos(System.nanoTime() - healed);
      System.out.printf("All users were answered %d ms after the cut healed%n", waited.toMillis());
      assertThat(waited).isLessThan(Duration.ofSeconds(10));
    }
  }
}
