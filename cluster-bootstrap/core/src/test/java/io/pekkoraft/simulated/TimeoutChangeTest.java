package io.pekkoraft.simulated;

import io.pekkoraft.testkit.PictureExtension;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A rolling restart changes {@code pekko-raft.election-timeout}. Each test isolates the leader at a
 * moment when its timeout is longer than that of the other members. {@link Invoicing} checks that
 * at most one process holds the singleton's lease.
 */
@ExtendWith({QuietLog.class, PictureExtension.class})
@Tag("slow")
class TimeoutChangeTest {
  private static final String SHORT = "pekko-raft.election-timeout = 500 ms";
  private static final String LONG = "pekko-raft.election-timeout = 3 s";

  @Test
  void at_most_one_process_holds_the_lease_while_the_timeout_is_lowered() {
    Invoicing shop = new Invoicing(1, 0, LONG);
    String home = shop.awaitHost();
    shop.lead(home);
    for (String other : shop.cluster.others(home)) {
      restart(shop, other, SHORT);
    }

    cutOff(shop, home);
  }

  @Test
  void at_most_one_process_holds_the_lease_while_the_timeout_is_raised() {
    Invoicing shop = new Invoicing(1, 0, SHORT);
    String first = shop.awaitHost();
    restart(shop, first, LONG);
    while (!shop.awaitHost().equals(first)) {
      restart(shop, shop.awaitHost(), SHORT);
    }

    cutOff(shop, first);
  }

  private static void restart(Invoicing shop, String name, String config) {
    ApplicationCluster cluster = shop.cluster;
    cluster.terminate(name);
    cluster.configure(name, config);
    cluster.start(name);
    shop.awaitHost();
  }

  private static void cutOff(Invoicing shop, String home) {
    shop.cluster.elapse(Duration.ofSeconds(4)); // waits until a restarted member can be elected
    shop.lead(home);
    long token = shop.instances.newestToken();
    shop.cluster.isolate(home);
    shop.awaitNext(token);
    shop.cluster.heal();
    shop.awaitHost();
  }
}
