package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ManyGroups.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.admin.health.ConditionSurvey;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.NodesHealth;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.RaftSingletonSettings;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a singleton whose instance has stopped shows in {@code raft health} and the meters. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FailedSingletonTest {
  private static final Duration SETTLE = Duration.ofSeconds(5);

  private final Map<String, MeterRegistry> meters = new HashMap<>();
  private final Map<String, ActorRef<String>> proxies = new HashMap<>();
  private String host = "";

  private static String name(ActorSystem<?> system) {
    return system.settings().config().getString("pekko-raft.node.id");
  }

  private Behavior<String> instance(String ending) {
    Behavior<String> plain =
        Behaviors.setup(context -> {
          boolean isFirst = host.isEmpty();
          host = name(context.getSystem());
          if (isFirst && ending.equals("throws in its setup")) {
            throw new IllegalStateException("no database");
          }
          return Behaviors.receiveMessage(message -> {
            if (ending.equals("stops itself")) {
              return Behaviors.stopped();
            }
            throw new IllegalStateException("no invoice");
          });
        });
    return switch (ending) {
      case "is restarted" -> Behaviors.supervise(plain).onFailure(SupervisorStrategy.restart());
      case "is given up" -> Behaviors.supervise(plain).onFailure(SupervisorStrategy.stop());
      default -> plain;
    };
  }

  private ApplicationCluster startAndEnd(String ending) {
    ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> {
                  MeterRegistry registry = new SimpleMeterRegistry();
                  meters.put(name(system), registry);
                  RaftMetrics.bind(system, registry);
                  proxies.put(
                      name(system),
                      RaftSingleton.get(system)
                          .init(RaftSingletonActor.of(instance(ending), "billing")));
                })
            .start();
    cluster.expectError(IllegalStateException.class);
    cluster.await("an instance", LIMIT, () -> !host.isEmpty());
    if (!ending.equals("throws in its setup")) {
      cluster.machine(host).run(() -> requireNonNull(proxies.get(host)).tell("work"));
    }
    cluster.elapse(SETTLE);
    return cluster;
  }

  private double failedAt(String process) {
    return requireNonNull(meters.get(process)).get("pekko.raft.singletons.failed").gauge().value();
  }

  private static NodesHealth survey(ApplicationCluster cluster, String from) {
    var survey =
        cluster.on(
            from, system -> ConditionSurvey.from(system, system.address().toString(), SETTLE));
    return cluster.await("a survey", LIMIT, survey);
  }

  @ParameterizedTest
  @ValueSource(strings = {"throws", "throws in its setup", "is given up"})
  void a_failed_singleton_shows_until_it_moves_and_leaves_its_process_ready(String ending) {
    try (ApplicationCluster cluster = startAndEnd(ending)) {
      String failed = host;
      String other = cluster.others(failed).get(0);
      NodesHealth nodes = survey(cluster, other);
      HealthVerdict verdict = nodes.verdict().orElseThrow();
      assertThat(verdict.headline()).isEqualTo("A singleton has failed on " + failed);
      assertThat(verdict.level()).isEqualTo(HealthVerdict.Level.FAILING);
      assertThat(nodes.problems()).singleElement().asString().contains("'billing'");
      assertThat(failedAt(failed)).isOne();
      assertThat(failedAt(other)).isZero();
      var health = cluster.on(failed, system -> PekkoRaft.get(system).health());
      assertThat(cluster.await("the health", LIMIT, health)).isEqualTo(RaftHealth.GOOD);

      cluster.isolate(failed);
      cluster.await("another instance", LIMIT, () -> !host.equals(failed));
      cluster.heal();
      cluster.elapse(SETTLE);
      assertThat(failedAt(failed)).isZero();
      assertThat(survey(cluster, other).problems()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stops itself", "is restarted"})
  void a_singleton_that_no_exception_has_stopped_is_not_reported(String ending) {
    try (ApplicationCluster cluster = startAndEnd(ending)) {
      NodesHealth nodes = survey(cluster, host);
      assertThat(nodes.rows()).hasSize(3);
      assertThat(nodes.problems()).isEmpty();
      assertThat(failedAt(host)).isZero();
    }
  }

  @Test
  void a_singleton_that_has_stopped_itself_is_reported_when_messages_wait_for_it() {
    try (ApplicationCluster cluster = startAndEnd("stops itself")) {
      cluster.elapse(Duration.ofSeconds(15));
      assertThat(failedAt(host)).isZero();
      String other = cluster.others(host).get(0);
      cluster.machine(other).run(() -> requireNonNull(proxies.get(other)).tell("work"));
      cluster.elapse(Duration.ofSeconds(1));
      NodesHealth nodes = survey(cluster, other);
      assertThat(nodes.verdict().orElseThrow().headline())
          .isEqualTo("A singleton has failed on " + host);
      assertThat(nodes.problems()).singleElement().asString().contains("'billing'");
      assertThat(failedAt(host)).isOne();
    }
  }

  @Test
  void a_singleton_that_no_process_may_host_is_reported() {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system ->
                RaftSingleton.get(system)
                    .init(
                        RaftSingletonActor.of(Behaviors.empty(), "billing")
                            .withSettings(
                                RaftSingletonSettings.create(system).withRole("backend"))))
            .start()) {
      cluster.elapse(SETTLE);
      assertThat(survey(cluster, "a").problems()).isEmpty();
      cluster.elapse(Duration.ofSeconds(11));
      assertThat(survey(cluster, "a").problems())
          .isNotEmpty()
          .allMatch(problem ->
              problem.toString().contains("no process works as the singleton 'billing'"));
    }
  }
}
