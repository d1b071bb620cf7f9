package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.testkit.PictureExtension;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Fencing tokens must keep growing after the coordination group has lost its data, because an
 * external database still remembers the greatest token that it has seen.
 */
@ExtendWith({QuietLog.class, PictureExtension.class})
@Tag("slow")
class GroupFormedAgainTest {
  private final Invoicing invoicing = new Invoicing(1);
  private final ApplicationCluster cluster = invoicing.cluster;

  /** Moves the singleton several times, by crashing its host. */
  private void moveSingleton(int times) {
    for (int i = 0; i < times; i++) {
      String home = invoicing.awaitHost();
      cluster.crash(home);
      invoicing.awaitNext(invoicing.instances.newestToken());
      cluster.start(home);
    }
    invoicing.awaitHost();
  }

  private void tokensHaveGrownFrom(long token) {
    invoicing.awaitHost();
    assertThat(invoicing.instances.newestToken()).isGreaterThan(token);
    assertThat(invoicing.instances.tokens()).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void tokens_grow_though_the_group_was_formed_again_on_empty_disks() {
    moveSingleton(3);
    long token = invoicing.instances.newestToken();
    invoicing.formAgain();
    tokensHaveGrownFrom(token);
  }

  @Test
  void tokens_keep_growing_after_all_disks_are_reverted_to_older_copies() {
    invoicing.awaitHost();
    Map<String, Disk.Copy> backup = invoicing.backup();
    moveSingleton(3);
    long token = invoicing.instances.newestToken();
    invoicing.putBack(backup);
    tokensHaveGrownFrom(token);
  }

  /** Each member leads in turn, and uses its own wall clock. */
  @Test
  void tokens_grow_although_the_wall_clocks_of_the_members_disagree() {
    cluster.machine("a").setTimeOfDayError(Duration.ofDays(-400));
    cluster.machine("b").setTimeOfDayError(Duration.ofDays(20_000));
    for (String leader : new String[] {"b", "a", "c"}) {
      String home = invoicing.awaitHost();
      invoicing.lead(leader);
      long token = invoicing.instances.newestToken();
      cluster.isolate(home);
      invoicing.awaitNext(token);
      cluster.heal();
      tokensHaveGrownFrom(token);
    }
  }
}
