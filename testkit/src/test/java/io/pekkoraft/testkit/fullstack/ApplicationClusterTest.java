package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import io.pekkoraft.testkit.InvariantViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(QuietLog.class)
class ApplicationClusterTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void a_message_from_a_thread_outside_the_simulation_fails_the_run() throws InterruptedException {
    List<ActorRef<String>> actors = new ArrayList<>();
    ApplicationCluster cluster =
        ApplicationTestKit.of(system ->
                actors.add(system.systemActorOf(Behaviors.<String>ignore(), "told", Props.empty())))
            .processes(1)
            .start();
    cluster.elapse(SECOND);
    Thread other = new Thread(() -> actors.get(0).tell("from elsewhere"));
    other.start();
    other.join();
    assertThatThrownBy(() -> cluster.elapse(SECOND))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("a thread outside the simulation")
        .hasMessageContaining("system.executionContext()");
  }

  @Test
  void processes_can_be_crashed_started_and_terminated_by_name() {
    List<String> starts = new ArrayList<>();
    ApplicationCluster cluster =
        ApplicationTestKit.of(system -> starts.add(system.address().toString())).start();
    assertThat(cluster.names()).containsExactly("a", "b", "c");
    cluster.crash("b");
    assertThat(cluster.isRunning("b")).isFalse();
    cluster.elapse(SECOND);
    cluster.start("b");
    cluster.terminate("b");
    assertThat(cluster.isRunning("b")).isFalse();
    assertThat(cluster.now()).isGreaterThanOrEqualTo(SECOND);
    assertThat(starts).hasSize(4);
    String id =
        cluster.on("c", system -> system.settings().config().getString("pekko-raft.node.id"));
    assertThat(id).isEqualTo("c");
  }

  @Test
  void the_calm_method_delivers_held_messages_and_starts_all_processes() {
    List<String> heard = new ArrayList<>();
    ApplicationCluster cluster =
        ApplicationTestKit.of(system ->
                system.systemActorOf(
                    Behaviors.<String>receiveMessage(message -> {
                      heard.add(message);
                      return Behaviors.same();
                    }),
                    "ear",
                    Props.empty()))
            .start();
    cluster.hold(String.class);
    tell(cluster, "held");
    cluster.elapse(SECOND);
    cluster.isolate("a");
    cluster.crash("c");
    cluster.heal();
    tell(cluster, "held too");
    cluster.elapse(SECOND);
    assertThat(heard).isEmpty();
    cluster.isolate("a");
    cluster.calm();
    tell(cluster, "not held");
    cluster.elapse(SECOND);
    assertThat(heard).containsExactly("held", "held too", "not held");
    assertThat(cluster.names()).allMatch(cluster::isRunning);
  }

  @Test
  void an_unreadable_message_is_reported_with_the_reason_and_a_remedy() {
    ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {})
            .config("a", "pekko.actor.allow-java-serialization = on")
            .start();
    tell(cluster, Duration.ZERO);
    assertThatThrownBy(() -> cluster.elapse(SECOND))
        .hasMessageContainingAll(
            "cannot be deserialized: a -> b  Duration",
            "allow-java-serialization",
            "serializer of java.time.Duration");
  }

  private static void tell(ApplicationCluster cluster, Object message) {
    String path = cluster.machine("b").address() + "/system/ear";
    cluster.on(
        "a",
        system -> {
          ActorRefResolver.get(system).resolveActorRef(path).tell(message);
          return true;
        });
  }

  @Test
  void each_process_can_have_a_configuration_of_its_own() {
    ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {})
            .processes(2)
            .config("colour = grey, size = 1, taste = sour")
            .config("a", "colour = red, size = 2")
            .config("a", "size = 3")
            .start();
    assertThat(settingsOf(cluster, "a")).isEqualTo("red 3 sour");
    assertThat(settingsOf(cluster, "b")).isEqualTo("grey 1 sour");
    cluster.configure("b", "colour = blue");
    assertThat(settingsOf(cluster, "b")).isEqualTo("grey 1 sour");
    cluster.crash("b");
    cluster.start("b");
    assertThat(settingsOf(cluster, "b")).isEqualTo("blue 1 sour");
    assertThatThrownBy(() -> ApplicationTestKit.of(system -> {}).config("x", "size = 1").start())
        .hasMessageContaining("x");
  }

  private static String settingsOf(ApplicationCluster cluster, String name) {
    return cluster.on(
        name,
        system -> {
          Config config = system.settings().config();
          return config.getString("colour")
              + " "
              + config.getInt("size")
              + " "
              + config.getString("taste");
        });
  }

  @Test
  void extensions_start_in_one_order_whatever_the_order_of_the_class_path_is() {
    List<String> usual = extensions("");
    List<String> reversed = new ArrayList<>();
    usual.forEach(name -> reversed.add(0, '"' + name + '"'));
    assertThat(extensions("pekko.library-extensions = " + reversed))
        .hasSizeGreaterThan(1)
        .isEqualTo(usual);
  }

  private static List<String> extensions(String config) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> {}).processes(1).config(config).start()) {
      return cluster.system("a").settings().config().getStringList("pekko.library-extensions");
    }
  }

  private record Question(ActorRef<String> replyTo) {}

  /**
   * Asks an actor that replies after a second. Returns the sum of the reply time and the run's
   * trace hash, so that one number shows whether two runs are the same.
   */
  private static long answeredAfterNanos() {
    List<ActorRef<Question>> actors = new ArrayList<>();
    ApplicationCluster cluster =
        ApplicationTestKit.of(
                system -> actors.add(system.systemActorOf(slow(), "slow", Props.empty())))
            .processes(1)
            .start();
    CompletionStage<String> answer =
        cluster.on(
            "a",
            system ->
                AskPattern.ask(
                    actors.get(0), Question::new, Duration.ofSeconds(3), system.scheduler()));
    assertThat(cluster.await("an answer", Duration.ofSeconds(4), answer)).isEqualTo("late");
    assertThat(cluster.now()).isGreaterThanOrEqualTo(SECOND);
    return cluster.now().toNanos() + cluster.world().traceHash();
  }

  private static Behavior<Question> slow() {
    return Behaviors.setup(context ->
        Behaviors.receiveMessage(question -> {
          context.scheduleOnce(SECOND, question.replyTo(), "late");
          return Behaviors.same();
        }));
  }

  @Test
  void an_ask_is_awaited_on_virtual_time_and_completes_at_the_same_instant_in_every_run() {
    long first = answeredAfterNanos();
    for (int i = 0; i < 2; i++) {
      assertThat(answeredAfterNanos()).isEqualTo(first);
    }
  }

  @Test
  void a_custom_invariant_stops_the_run_at_the_moment_it_is_violated() {
    ApplicationCluster cluster = ApplicationTestKit.of(system -> {}).processes(1).start();
    boolean[] wrong = new boolean[1];
    cluster.always("all is well", () -> !wrong[0]);
    cluster.world().schedule(500_000_000, () -> wrong[0] = true);
    assertThatThrownBy(() -> cluster.elapse(SECOND))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("all is well")
        .hasMessageContaining("at 500.0 ms");
  }

  @Test
  void the_run_fails_if_a_singleton_instance_acts_after_its_successor_has_acted() {
    Instances instances = Instances.of("one");
    List<ActorRef<String>> actors = new ArrayList<>();
    ApplicationCluster cluster =
        ApplicationTestKit.of(system ->
                actors.add(
                    system.systemActorOf(
                        instances.observed(actors.size() + 1, Behaviors.<String>ignore()),
                        "instance",
                        Props.empty())))
            .processes(2)
            .start();
    cluster.elapse(SECOND);
    assertThat(instances.processes()).containsExactly("a", "b");
    actors.get(1).tell("begin");
    cluster.elapse(SECOND);
    actors.get(0).tell("too late");
    assertThatThrownBy(() -> cluster.elapse(SECOND))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("one with token 1 acts in a after 2 has");
  }
}
