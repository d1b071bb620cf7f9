package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the shutdown of a singleton that stops on a timer, ten seconds after its stop message. */
@Tag("slow")
@ExtendWith(QuietLog.class)
class SingletonStopTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Instances instances = Instances.of("slow");
  private final List<String> heard = new ArrayList<>();
  private Duration timeToStop = Duration.ofSeconds(10);

  private ActorRef<String> proxy(ActorSystem<?> system) {
    Behavior<String> slow =
        Behaviors.withTimers(timers ->
            Behaviors.receiveMessage(message -> {
              heard.add(message);
              if (message.equals("stop")) {
                timers.startSingleTimer("finished", timeToStop);
              }
              return message.equals("finished") ? Behaviors.stopped() : Behaviors.same();
            }));
    return RaftSingleton.get(system)
        .init(
            RaftSingletonActor.of(token -> instances.observed(token.value(), slow), "slow")
                .withStopMessage("stop"));
  }

  private ApplicationCluster start(int processes, long seed) {
    ApplicationCluster cluster =
        ApplicationTestKit.of(this::proxy).processes(processes).seed(seed).start();
    cluster.await("an instance", LIMIT, () -> instances.alive() == 1);
    cluster.always("instances do not overlap", () -> instances.alive() <= 1);
    cluster.elapse(Duration.ofSeconds(1));
    return cluster;
  }

  private String host() {
    return instances.processes().get(0);
  }

  private static Duration timeToTerminate(ApplicationCluster cluster, String name) {
    Duration before = cluster.now();
    cluster.terminate(name);
    return cluster.now().minus(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void the_instance_gets_ten_seconds_to_stop_like_a_pekko_cluster_singleton(int processes) {
    try (ApplicationCluster cluster = start(processes, 1)) {
      assertThat(timeToTerminate(cluster, host())).isLessThan(Duration.ofSeconds(11));
      assertThat(heard).containsExactly("stop", "finished");
    }
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 0", "3, 2, 0", "3, 3, 150", "5, 4, 50", "3, 5, 2500", "5, 6, 2000"})
  void the_instance_finishes_stopping_when_its_host_is_the_last_to_begin_shutting_down(
      int processes, long seed, long laterMillis) {
    try (ApplicationCluster cluster = start(processes, seed)) {
      cluster.others(host()).forEach(name -> cluster.machine(name).beginTermination(() -> {}));
      cluster.elapse(Duration.ofMillis(laterMillis));
      cluster.terminate(host());
      assertThat(heard).containsExactly("stop", "finished");
      cluster.await(
          "all have ended",
          Duration.ofSeconds(1),
          () -> cluster.names().stream().noneMatch(cluster::isRunning));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void the_instance_finishes_stopping_when_the_processes_begin_to_shut_down_a_second_apart(
      int processes) {
    try (ApplicationCluster cluster = start(processes, 1)) {
      for (String name : cluster.others(host())) {
        cluster.machine(name).beginTermination(() -> {});
        cluster.elapse(Duration.ofSeconds(1));
      }
      cluster.terminate(host());
      assertThat(heard).containsExactly("stop", "finished");
    }
  }

  @Test
  void a_member_needed_for_the_majority_delays_its_shutdown_by_three_seconds() {
    try (ApplicationCluster cluster = start(3, 1)) {
      List<String> others = cluster.others(host());
      cluster.terminate(others.get(0));
      assertThat(timeToTerminate(cluster, others.get(1)))
          .isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
    }
  }

  @Test
  void no_message_is_lost_if_the_instance_does_not_stop_in_time() {
    timeToStop = Duration.ofHours(1);
    try (ApplicationCluster cluster = start(3, 1)) {
      String host = host();
      String sender = cluster.others(host).get(0);
      ActorRef<String> proxy = cluster.on(sender, this::proxy);
      cluster.machine(host).beginTermination(() -> {});
      for (int i = 0; i < 100; i++) {
        cluster.machine(sender).run(() -> proxy.tell("job"));
        cluster.elapse(Duration.ofMillis(2));
      }
      cluster.await("the host ends", Duration.ofSeconds(14), () -> !cluster.isRunning(host));
      cluster.elapse(Duration.ofSeconds(2));
      assertThat(Collections.frequency(heard, "job")).isEqualTo(100);
    }
  }

  @Test
  void remote_proxies_buffer_messages_while_the_instance_stops() {
    try (ApplicationCluster cluster = start(3, 1)) {
      String host = host();
      String sender = cluster.others(host).get(0);
      ActorRef<String> proxy = cluster.on(sender, this::proxy);
      cluster.machine(host).beginTermination(() -> {});
      cluster.elapse(Duration.ofMillis(200));
      cluster.machine(sender).run(() -> proxy.tell("job"));
      cluster.elapse(Duration.ofSeconds(1));
      cluster.crash(host);
      cluster.await("the successor gets the job", LIMIT, () -> heard.contains("job"));
    }
  }

  @Test
  void a_member_not_needed_for_the_majority_shuts_down_promptly() {
    try (ApplicationCluster cluster = start(3, 1)) {
      assertThat(timeToTerminate(cluster, cluster.others(host()).get(0)))
          .isLessThan(Duration.ofMillis(500));
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void without_a_majority_the_host_shuts_down_without_delivering_the_stop_message() {
    try (ApplicationCluster cluster = start(3, 1)) {
      String host = host();
      cluster.others(host).forEach(cluster::crash);
      cluster.elapse(Duration.ofSeconds(1));
      assertThat(timeToTerminate(cluster, host)).isLessThan(Duration.ofSeconds(5));
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void a_paused_instance_with_too_many_messages_is_stopped_and_replaced() {
    try (ApplicationCluster cluster = start(3, 1)) {
      String host = host();
      cluster.others(host).forEach(cluster::pause);
      cluster.elapse(Duration.ofSeconds(1));
      ActorRef<String> proxy = cluster.on(host, this::proxy);
      for (int batch = 0; batch < 10; batch++) {
        assertThat(instances.alive()).isOne();
        cluster.machine(host).run(() -> Collections.nCopies(10_000, "job").forEach(proxy::tell));
        cluster.elapse(Duration.ofMillis(60));
      }
      assertThat(instances.alive()).isZero();
      cluster.others(host).forEach(cluster::resume);
      cluster.await(
          "a successor gets the proxy's buffered messages", LIMIT, () -> heard.size() == 1000);
      assertThat(instances.tokens()).hasSize(2);
    }
  }
}
