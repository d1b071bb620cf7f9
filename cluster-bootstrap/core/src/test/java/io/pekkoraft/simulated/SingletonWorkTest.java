package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.singleton.FencingToken;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when the work of a singleton ends. The singleton has a child with a timer, and a task
 * outside all actors that it cancels at {@code PostStop}, like a stream.
 */
@Tag("slow")
@Tag("pekko-internals")
@ExtendWith(QuietLog.class)
class SingletonWorkTest {
  private static final Duration STEP = Duration.ofMillis(10);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final Instances instances = Instances.of("worker");
  private final Map<Long, Duration> started = new HashMap<>();
  private final Map<Long, Duration> childWorked = new HashMap<>();
  private final Map<Long, Duration> streamWorked = new HashMap<>();
  private long leastAcceptedToken;
  private boolean stopThrows;

  private final ApplicationCluster cluster = ApplicationTestKit.of(this::main).start();
  private final String host = awaitHost();
  private final long first = instances.newestToken();

  @AfterEach
  void close() {
    cluster.close();
  }

  private void main(ActorSystem<?> system) {
    RaftSingleton.get(system)
        .init(RaftSingletonActor.of(this::supervised, "worker").withStopMessage("stop"));
  }

  private Behavior<String> supervised(FencingToken token) {
    return instances.observed(
        token.value(),
        Behaviors.supervise(worker(token.value()))
            .onFailure(
                SupervisorStrategy.restartWithBackoff(
                    Duration.ofMillis(200), Duration.ofSeconds(2), 0.2)));
  }

  private Behavior<String> worker(long token) {
    return Behaviors.setup(context -> {
      if (token < leastAcceptedToken) {
        throw new IllegalStateException("the database has seen a greater token");
      }
      started.putIfAbsent(token, cluster.now());
      context.spawnAnonymous(child(token));
      Cancellable stream =
          context
              .getSystem()
              .scheduler()
              .scheduleWithFixedDelay(
                  STEP,
                  STEP,
                  () -> streamWorked.put(token, cluster.now()),
                  context.getExecutionContext());
      return Behaviors.receive(
          (unused, message) -> {
            if (stopThrows || message.equals("write")) {
              stopThrows = false;
              throw new IllegalStateException("a write has failed");
            }
            return Behaviors.stopped();
          },
          (unused, signal) -> {
            if (signal instanceof PostStop || signal instanceof PreRestart) {
              stream.cancel();
            }
            return Behaviors.same();
          });
    });
  }

  private Behavior<String> child(long token) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay("work", STEP);
      return Behaviors.receiveMessage(work -> {
        childWorked.put(token, cluster.now());
        return Behaviors.same();
      });
    });
  }

  private String awaitHost() {
    cluster.await("an instance", LIMIT, () -> instances.alive() == 1);
    cluster.elapse(Duration.ofSeconds(1));
    return instances.processes().get(0);
  }

  private void lead(String name) {
    for (String other : cluster.others(name)) {
      var unused =
          cluster.on(
              other,
              system ->
                  PekkoRaft.get(system)
                      .group("coordination")
                      .orElseThrow()
                      .transferLeadership(NodeId.of(name), LIMIT));
    }
    cluster.elapse(Duration.ofSeconds(1));
  }

  private Duration besideSuccessor(Map<Long, Duration> worked) {
    assertThat(instances.tokens()).hasSize(2);
    return Objects.requireNonNull(worked.get(first)).minus(started.get(instances.newestToken()));
  }

  private void tell(String message) {
    cluster
        .machine(host)
        .run(() ->
            RaftSingleton.get(cluster.system(host))
                .init(RaftSingletonActor.of(this::supervised, "worker"))
                .tell(message));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void on_an_isolated_host_children_pause_and_streams_end_as_the_successor_starts(
      boolean hostLeads) {
    lead(hostLeads ? host : cluster.others(host).get(0));
    cluster.isolate(host);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(besideSuccessor(childWorked)).isNegative();
    assertThat(besideSuccessor(streamWorked)).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void on_a_host_that_misses_only_the_leader_children_pause_and_streams_end_after_the_limit() {
    String leader = cluster.others(host).get(0);
    lead(leader);
    cluster.cut(host, leader);
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(besideSuccessor(childWorked)).isNegative();
    assertThat(besideSuccessor(streamWorked)).isLessThan(Duration.ofMillis(2500));
  }

  @ParameterizedTest
  @ValueSource(strings = {"the leader crashes", "both others freeze", "all freeze"})
  void the_instance_and_its_child_go_on_after_a_gap_in_the_leadership(String gap) {
    String leader = cluster.others(host).get(0);
    lead(leader);
    switch (gap) {
      case "the leader crashes" -> cluster.crash(leader);
      case "both others freeze" -> cluster.others(host).forEach(cluster::pause);
      default -> cluster.names().forEach(cluster::pause);
    }
    cluster.elapse(Duration.ofMillis(gap.equals("all freeze") ? 60_000 : 1500));
    cluster.names().forEach(cluster::resume);
    cluster.elapse(Duration.ofSeconds(4));
    assertThat(instances.tokens()).containsExactly(first);
    assertThat(childWorked.get(first)).isGreaterThan(cluster.now().minusMillis(50));
  }

  @Test
  void a_singleton_moves_although_its_supervisor_has_restarted_it_at_the_stop_message() {
    stopThrows = true;
    cluster
        .machine(host)
        .run(() -> PekkoRaft.get(cluster.system(host)).session().withdraw("singleton/worker"));
    cluster.await("a successor", Duration.ofSeconds(12), () -> instances.newestToken() > first);
    assertThat(stopThrows).isFalse();
    assertThat(instances.alive()).isOne();
  }

  @Test
  void a_singleton_whose_own_check_refuses_its_token_gets_a_greater_one() {
    leastAcceptedToken = first + 1;
    tell("write");
    cluster.await("another working instance", LIMIT, () -> childWorked.size() == 2);
    assertThat(failedAt(host)).isZero();
  }

  @Test
  void a_singleton_that_no_new_token_helps_counts_as_failed() {
    leastAcceptedToken = Long.MAX_VALUE;
    tell("write");
    cluster.await("a report", Duration.ofMinutes(1), () -> failedAt(host) == 1);
    assertThat(instances.tokens()).hasSizeLessThanOrEqualTo(3);
  }

  private int failedAt(String name) {
    return FailedSingletons.of(cluster.system(name)).count();
  }
}
