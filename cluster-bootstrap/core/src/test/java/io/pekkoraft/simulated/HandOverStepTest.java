package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test finds the host of a singleton, and moves the singleton in one step. */
@Tag("slow")
class HandOverStepTest {
  private static final String NAME = "clerk";
  private static final String STOP = "stop";
  private static final String GET_STUCK = "get stuck";

  private final Instances instances = Instances.of(NAME);
  private final List<String> received = new ArrayList<>();

  final ApplicationTestKit kit = ApplicationTestKit.of(this::clerk);

  private ActorRef<String> clerk(ActorSystem<?> system) {
    return RaftSingleton.get(system)
        .init(
            RaftSingletonActor.of(token -> instances.observed(token.value(), behavior()), NAME)
                .withStopMessage(STOP));
  }

  private Behavior<String> behavior() {
    return Behaviors.receiveMessage(message -> {
      received.add(message);
      return switch (message) {
        case STOP -> Behaviors.stopped();
        case GET_STUCK -> Behaviors.ignore();
        default -> Behaviors.same();
      };
    });
  }

  private void tell(ApplicationCluster cluster, String process, String message) {
    cluster.machine(process).run(() -> clerk(cluster.system(process)).tell(message));
    cluster.elapse(Duration.ofMillis(500));
  }

  @ApplicationTest(seeds = 2)
  void the_instance_gets_its_stop_message_and_its_process_goes_on(ApplicationCluster cluster) {
    String old = cluster.hostOf(NAME);
    assertThat(instances.processes()).containsExactly(old);

    String next = cluster.handOver(NAME);
    assertThat(next).isNotEqualTo(old).isEqualTo(cluster.hostOf(NAME));
    assertThat(instances.processes()).containsExactly(next);
    tell(cluster, old, "hello");
    assertThat(received).containsExactly(STOP, "hello");
  }

  @Test
  void a_singleton_moves_back_and_forth_between_two_processes() {
    try (ApplicationCluster cluster = kit.processes(2).start()) {
      String first = cluster.hostOf(NAME);
      String second = cluster.others(first).getFirst();
      assertThat(List.of(cluster.handOver(NAME), cluster.handOver(NAME), cluster.handOver(NAME)))
          .containsExactly(second, first, second);
    }
  }

  @Test
  void the_only_process_starts_a_new_instance_even_if_the_old_one_ignores_its_stop_message() {
    try (ApplicationCluster cluster = kit.processes(1).start()) {
      assertThat(cluster.hostOf(NAME)).isEqualTo("a");
      tell(cluster, "a", GET_STUCK);
      assertThat(cluster.handOver(NAME)).isEqualTo("a");
      assertThat(instances.tokens()).hasSize(2);
    }
  }

  @ApplicationTest(seeds = 1)
  void a_paused_or_crashed_process_is_no_host(ApplicationCluster cluster) {
    String paused = cluster.hostOf(NAME);
    cluster.pause(paused);
    String crashed = cluster.hostOf(NAME);
    assertThat(crashed).isNotEqualTo(paused);

    cluster.resume(paused);
    assertThat(cluster.hostOf(NAME)).isEqualTo(crashed);
    cluster.elapse(Duration.ofSeconds(2));
    cluster.crash(crashed);
    assertThat(cluster.hostOf(NAME)).isNotEqualTo(crashed);
  }

  @Test
  void a_wrong_name_is_refused_with_the_right_ones() {
    try (ApplicationCluster cluster = kit.processes(1).start()) {
      assertThatThrownBy(() -> cluster.handOver("clark"))
          .hasMessageContainingAll("an instance of clark", "singletons are [clerk]");
      assertThatThrownBy(
              () -> cluster.faults(Duration.ofSeconds(1), "at 0.5 s: handover singleton=clark"))
          .hasMessageContainingAll("[clark]", "singletons are [clerk]");
    }
  }

  @ApplicationTest(seeds = 1)
  void a_planned_fault_hands_the_singleton_over(ApplicationCluster cluster) {
    String old = cluster.hostOf(NAME);
    assertThat(cluster.faults(Duration.ofSeconds(2), "at 1 s: handover singleton=clerk"))
        .isEqualTo(Map.of("handover", 1));
    assertThat(received).containsExactly(STOP);
    assertThat(instances.processes()).hasSize(1).doesNotContain(old);
  }

  @Test
  void random_faults_include_handovers_and_record_them_as_steps() {
    for (long seed = 1; seed <= 20; seed++) {
      HandOverStepTest fresh = new HandOverStepTest();
      try (ApplicationCluster cluster = fresh.kit.processes(1).seed(seed).start()) {
        if (cluster.faults(Duration.ofSeconds(20)).containsKey("handover")) {
          String steps =
              cluster.choices().result(seed, null).steps().stream()
                  .map(choice -> choice.step().toString())
                  .collect(Collectors.joining("\n"));
          assertThat(steps).contains(" s: handover singleton=clerk");
          assertThat(cluster.hostOf(NAME)).isEqualTo("a");
          return;
        }
      }
    }
    throw new AssertionError("no seed has handed the singleton over");
  }
}
