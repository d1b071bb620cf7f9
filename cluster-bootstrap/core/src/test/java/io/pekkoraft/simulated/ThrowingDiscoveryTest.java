package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;

/** A custom Pekko Discovery method throws instead of returning a failed future. */
@ExtendWith(QuietLog.class)
class ThrowingDiscoveryTest {
  private static final String CONFIG =
      """
      pekko.discovery {
        method = throwing
        throwing.class = "io.pekkoraft.simulated.ThrowingDiscoveryTest$ThrowsAtFirst"
        config.services.members.endpoints = [{host = a, port = 2551}]
      }
      pekko-raft.addresses { from = discovery, discovery.service-name = members }
      """;

  /**
   * A discovery method whose first two lookups throw. Later lookups return the endpoints from the
   * configuration.
   */
  public static final class ThrowsAtFirst extends ServiceDiscovery {
    private final ExtendedActorSystem system;
    private int lookups;

    public ThrowsAtFirst(ExtendedActorSystem system) {
      this.system = system;
    }

    @Override
    public Future<Resolved> lookup(Lookup lookup, FiniteDuration timeout) {
      if (++lookups <= 2) {
        throw new IllegalStateException("the registry is down");
      }
      return Discovery.get(system).loadServiceDiscovery("config").lookup(lookup, timeout);
    }
  }

  @Test
  void a_remote_client_reports_the_exception_and_retries_the_lookup() {
    try (Tallies tallies = new Tallies(kit -> kit.config("d", CONFIG))) {
      DistantGroup client = tallies.cluster.on("d", system -> DistantGroup.find(system, "tally"));

      byte[] add = Tallies.bytes("add");
      assertThat(tallies.in("d", () -> client.propose(add, Duration.ofMillis(500))))
          .asString()
          .contains("NoLeader", "the registry is down");
      assertThat(Tallies.count(tallies.in("d", () -> client.propose(add, PATIENCE)))).isEqualTo(1);
    }
  }
}
