package io.pekkoraft.singleton.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.singleton.RaftSingleton;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.Lease;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's examples for Pekko's singleton and lease APIs in one real process. */
@Tag("slow")
class WithoutClusterTest {
  @SuppressWarnings("NullAway.Init")
  private static ActorSystem<Void> system;

  @BeforeAll
  static void start(@TempDir Path data) {
    int port = FreePorts.take();
    Config config =
        ConfigFactory.parseString(
            """
            include classpath("pekko-raft-application.conf")
            pekko.loglevel = ERROR
            pekko.actor.provider = remote
            pekko.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
            pekko-raft.node { id = a, data-dir = "%s" }
            pekko-raft.node.members = [ { id = a, host = "127.0.0.1", port = %d } ]
            pekko-raft.persistence.journal.segment-size = 1 MiB
            pekko-raft.lease { heartbeat-timeout = 2 minutes, lease-operation-timeout = 1 minute }
            """
                .formatted(port, data, port));
    system = Billing.inPlaceOfClusterSingleton(Behaviors.empty(), ConfigFactory.load(config));
  }

  @AfterAll
  static void stop() {
    system.terminate();
    await(system.getWhenTerminated());
  }

  @Test
  void code_for_cluster_singleton_runs_unchanged() {
    ActorRef<InvoiceNumbers.Command> proxy = WithClusterSingleton.start(system, new InvoiceTable());
    RaftSingleton singletons = RaftSingleton.get(system);
    Systems.await(
        "an instance acts",
        () -> singletons.status("invoice-numbers").orElseThrow().actingAt().isPresent());
    assertThat(await(Billing.next(system, proxy)).number()).isEqualTo(1);
    assertThat(WithRaftSingleton.start(system, new InvoiceTable())).isEqualTo(proxy);
  }

  @Test
  void the_report_runs_only_while_nobody_else_has_its_lease() {
    AtomicInteger ran = new AtomicInteger();
    List<Runnable> steps = List.of(ran::incrementAndGet, ran::incrementAndGet);
    Lease other = LeaseProvider.get(system).getLease("nightly-report", "pekko-raft.lease", "other");
    assertThat(await(other.acquire())).isTrue();
    assertThat(await(NightlyReport.run(system, steps))).isFalse();
    assertThat(ran).hasValue(0);

    await(other.release());
    assertThat(await(NightlyReport.run(system, steps))).isTrue();
    assertThat(ran).hasValue(2);
    Systems.await("the report has released its lease", () -> await(other.acquire()));
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
