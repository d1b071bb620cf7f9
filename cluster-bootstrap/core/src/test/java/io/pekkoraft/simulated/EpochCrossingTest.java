package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static io.pekkoraft.simulated.Tallies.bytes;
import static io.pekkoraft.simulated.Tallies.count;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the requests of a remote client across leader changes and restores. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class EpochCrossingTest {
  private static final byte[] ADD = bytes("add");
  private static final Duration SHORT = Duration.ofSeconds(3);

  @TempDir Path files;

  @Test
  void each_command_of_a_burst_is_applied_once_although_the_leader_changes() {
    try (Tallies tallies = new Tallies()) {
      DistantGroup client = tallies.client();
      tallies.in("d", () -> client.propose(ADD, PATIENCE));
      List<CompletionStage<Outcome>> all =
          tallies.cluster.on(
              "d",
              system ->
                  IntStream.range(0, 1500).mapToObj(i -> client.propose(ADD, PATIENCE)).toList());
      tallies.cluster.elapse(Duration.ofMillis(3));
      tallies.cluster.crash(tallies.leader());

      assertThat(all.stream().map(one -> count(tallies.cluster.await("it", PATIENCE, one))))
          .doesNotHaveDuplicates()
          .allMatch(n -> n <= 1501);
    }
  }

  @Test
  void a_pending_command_with_an_idempotency_key_is_not_retried_after_a_restore() {
    try (Tallies tallies = new Tallies()) {
      ApplicationCluster cluster = tallies.cluster;
      DistantGroup client = tallies.client();
      tallies.in("d", () -> client.propose(ADD, PATIENCE));
      Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
      cluster
          .network()
          .hold(flight ->
              flight.message() instanceof ClientEnvelope envelope
                  && envelope.message() instanceof ClientMessage.Outcomes);
      CompletionStage<Outcome> pending =
          cluster.on("d", system -> client.proposeOnce("key", PATIENCE, ADD, PATIENCE));
      cluster.elapse(Duration.ofMillis(100));
      cluster.crash("a");
      backup.restoreAt("a");
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(5));
      cluster.network().dropHeld();
      cluster.network().holdNothing();

      assertThat(cluster.await("its end", PATIENCE, pending))
          .isInstanceOf(Outcome.Indeterminate.class);
      assertThat(count(tallies.in("d", () -> client.propose(ADD, PATIENCE)))).isEqualTo(2);
    }
  }

  @Test
  void a_client_advises_a_restart_if_the_group_returns_to_its_data_from_before_a_restore() {
    try (Tallies tallies = new Tallies()) {
      ApplicationCluster cluster = tallies.cluster;
      DistantGroup client = tallies.client();
      tallies.in("d", () -> client.propose(ADD, PATIENCE));
      Backup backup = new Backup(cluster, "a", tallies.member("a"), files);
      Tallies.MEMBERS.forEach(cluster::crash);
      var kept = cluster.machine("a").disk().copy();
      backup.restoreAt("a");
      cluster.start("a");
      cluster.elapse(Duration.ofSeconds(5));
      tallies.in("d", () -> client.propose(ADD, PATIENCE));

      cluster.crash("a");
      cluster.machine("a").disk().putBack(kept);
      Tallies.MEMBERS.forEach(cluster::start);
      cluster.elapse(Duration.ofSeconds(5));

      assertThat(tallies.in("d", () -> client.propose(ADD, SHORT)).toString()).contains("restart");
    }
  }
}
