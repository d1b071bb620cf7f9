package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.simulated.CarelessApplication.Diary;
import io.pekkoraft.simulated.CarelessApplication.FirstLine;
import io.pekkoraft.simulated.CarelessApplication.Note;
import io.pekkoraft.simulated.CarelessApplication.Unbound;
import io.pekkoraft.simulated.CarelessApplication.Write;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.RaftTest;
import io.pekkoraft.testkit.search.Choices;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An error of the application fails a test, and a lenient kit passes it with a note. */
@Tag("slow")
@Tag("pekko-internals")
class StrictErrorsTest {
  private static final RaftTestKit DIARY = RaftTestKit.replicating(new Diary());
  private static final ApplicationTestKit PLAIN = ApplicationTestKit.of(system -> {});
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Note THROW = new Note("throw");

  private final CarelessApplication application = new CarelessApplication();

  /** Runs a test as the JUnit extension does, and returns what the kit prints. */
  private static String run(RaftTestKit kit, Consumer<Cluster> test) {
    Choices.Plan plan = Choices.Plan.first(1);
    Cluster cluster = kit.start();
    cluster.choices().follow(plan);
    test.accept(cluster);
    cluster.finish();
    cluster.choices().checkComplete();
    return plan.orders().summary();
  }

  private static String run(ApplicationTestKit kit, Consumer<ApplicationCluster> test) {
    Choices.Plan plan = Choices.Plan.first(1);
    try (ApplicationCluster cluster = kit.start()) {
      cluster.choices().follow(plan);
      test.accept(cluster);
      cluster.finish();
      cluster.choices().checkComplete();
    }
    return plan.orders().summary();
  }

  private static void assertIsError(
      ApplicationTestKit kit, Consumer<ApplicationCluster> test, String error) {
    assertThatThrownBy(() -> run(kit, test))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(error);
    assertThat(run(kit.lenient(), test)).contains("overlooked", error);
  }

  private static ActorRef<Object> spawn(ApplicationCluster cluster, Behavior<Object> behavior) {
    return cluster.on("b", system -> system.systemActorOf(behavior, "mine", Props.empty()));
  }

  private static Behavior<Object> parentOf(Behavior<Object> child) {
    return Behaviors.setup(context -> {
      ActorRef<Object> ref = context.spawn(child, "child");
      return Behaviors.receiveMessage(message -> {
        ref.tell(message);
        return Behaviors.same();
      });
    });
  }

  // --- replicated states

  @ParameterizedTest
  @CsvSource({
    "throw, the handler of",
    "unbound reply, a reply cannot be serialized",
    "random, the state of"
  })
  void a_last_command_that_nobody_waits_for_is_checked_in_a_group(String line, String error) {
    Consumer<Cluster> test = cluster -> cluster.ref("a", new Diary()).ask(new Write(line));
    assertThatThrownBy(() -> run(DIARY, test))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining(error);
  }

  @ParameterizedTest
  @CsvSource({
    "throw, the handler of",
    "unbound reply, a reply cannot be serialized",
    "random, is not deterministic"
  })
  void a_last_command_that_nobody_waits_for_is_checked_in_an_application(
      String line, String error) {
    assertIsError(
        application.withDiary(),
        cluster -> cluster.on("a", system -> application.diary(cluster, "a").ask(new Write(line))),
        error);
  }

  @Test
  void the_last_command_is_compared_even_if_its_leader_crashes_after_the_reply() {
    Consumer<Cluster> test =
        cluster -> {
          String leader = cluster.awaitLeader();
          cluster.ask(leader, new Write("random"));
          cluster.crash(leader);
        };
    assertThatThrownBy(() -> run(DIARY, test)).hasMessageContaining("the state of");
  }

  @Test
  void catching_the_failure_does_not_hide_an_error() {
    Consumer<Cluster> test =
        cluster -> assertThatThrownBy(() -> cluster.read("a", new FirstLine()));
    assertThatThrownBy(() -> run(DIARY, test))
        .hasMessageContaining("expectError(IndexOutOfBoundsException.class)");
    assertThat(run(DIARY.lenient(), test)).contains("FirstLine threw");
  }

  @RaftTest(replicated = Diary.class, strict = true)
  void a_refusal_and_an_expected_error_pass(Cluster cluster) {
    List<NullPointerException> errors = cluster.expectError(NullPointerException.class);
    for (String line : List.of("refuse", "throw")) {
      assertThatThrownBy(() -> cluster.ask("a", new Write(line)))
          .isInstanceOf(RaftRequestException.class);
    }
    cluster.awaitConverged();
    assertThat(errors).hasSize(3);
  }

  // --- actors

  @Test
  void an_exception_that_stops_a_singleton_is_an_error() {
    for (boolean strict : List.of(true, false)) {
      CarelessApplication fresh = new CarelessApplication();
      Consumer<ApplicationCluster> test =
          cluster -> {
            fresh.tell(cluster, fresh.awaitHost(cluster), THROW);
            cluster.elapse(SECOND);
          };
      if (strict) {
        assertThatThrownBy(() -> run(fresh.withSingleton(), test))
            .hasMessageContaining("an exception has stopped the actor")
            .hasCauseInstanceOf(NullPointerException.class);
      } else {
        assertThat(run(fresh.withSingleton().lenient(), test)).contains("NullPointerException");
      }
    }
  }

  @Test
  void an_exception_is_an_error_in_whatever_way_it_stops_an_actor() {
    Behavior<Object> reader = application.reader();
    Behavior<Object> cannotStart =
        Behaviors.setup(context -> {
          throw new NullPointerException("no start");
        });
    Behavior<Object> givesUp =
        Behaviors.supervise(reader)
            .onFailure(SupervisorStrategy.restartWithBackoff(SECOND, SECOND, 0).withMaxRestarts(0));
    Behavior<Object> stops = Behaviors.supervise(reader).onFailure(SupervisorStrategy.stop());
    for (Behavior<Object> behavior : List.of(reader, cannotStart, givesUp, stops)) {
      assertIsError(PLAIN, cluster -> spawn(cluster, behavior).tell(THROW), "/system/mine");
      assertIsError(PLAIN, cluster -> spawn(cluster, parentOf(behavior)).tell(THROW), "mine/child");
      assertIsError(
          ApplicationTestKit.ofGuardian(name -> behavior).processes(1),
          cluster -> cluster.system("a").unsafeUpcast().tell(THROW),
          "the actor /user");
    }
  }

  @Test
  void an_exception_from_a_scheduled_task_is_an_error() {
    Runnable task =
        () -> {
          throw new NullPointerException("no task");
        };
    assertIsError(
        PLAIN,
        cluster ->
            cluster.on(
                "a",
                system ->
                    system
                        .scheduler()
                        .scheduleOnce(Duration.ofMillis(5), task, system.executionContext())),
        "a task threw");
  }

  static final class Classic extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .matchAny(message -> {
            throw new NullPointerException("no note");
          })
          .build();
    }
  }

  @Test
  void an_exception_after_which_supervision_restarts_the_actor_is_no_error() {
    Behavior<Object> restarts =
        Behaviors.supervise(application.reader()).onFailure(SupervisorStrategy.restart());
    Behavior<Object> parentOfClassic =
        Behaviors.setup(context -> {
          context
              .classicActorContext()
              .actorOf(org.apache.pekko.actor.Props.create(Classic.class, Classic::new))
              .tell(THROW, org.apache.pekko.actor.ActorRef.noSender());
          return restarts;
        });
    run(
        PLAIN,
        cluster -> {
          ActorRef<Object> actor = spawn(cluster, parentOfClassic);
          actor.tell(THROW);
          actor.tell(new Note("next"));
          cluster.elapse(SECOND);
          cluster.terminate("b");
        });
    assertThat(application.received).containsExactly("next");
  }

  @Test
  void an_error_fails_a_test_without_an_extension_when_its_cluster_closes() {
    ApplicationCluster cluster = PLAIN.start();
    spawn(cluster, application.reader()).tell(THROW);
    assertThatThrownBy(cluster::close).hasCauseInstanceOf(NullPointerException.class);
    assertThat(cluster.isRunning("a")).isFalse();

    try (ApplicationCluster expecting = PLAIN.start()) {
      List<NullPointerException> errors = expecting.expectError(NullPointerException.class);
      spawn(expecting, parentOf(application.reader())).tell(THROW);
      expecting.await("the error", SECOND, () -> !errors.isEmpty());
    }
  }

  // --- messages

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void a_message_without_a_serializer_is_an_error_wherever_the_singleton_runs(
      boolean strict, boolean fromHost) {
    Consumer<ApplicationCluster> test =
        cluster -> {
          String host = application.awaitHost(cluster);
          application.tell(cluster, fromHost ? host : cluster.others(host).get(0), new Unbound());
          cluster.elapse(SECOND);
        };
    if (strict) {
      assertThatThrownBy(() -> run(application.withSingleton().lenient().strict(), test))
          .hasMessageContaining("Unbound cannot be serialized");
    } else {
      assertThat(run(application.withSingleton().lenient(), test))
          .contains("Unbound cannot be serialized");
    }
  }

  @Test
  void a_reference_of_another_process_is_an_error_until_it_is_converted() {
    assertIsError(
        PLAIN,
        cluster -> {
          ActorRef<Object> ofB = spawn(cluster, application.reader());
          cluster.isolate("b");
          cluster.machine("a").run(() -> ofB.tell(new Note("around")));
        },
        "went around the network");

    application.received.clear();
    run(
        PLAIN,
        cluster -> {
          ActorRef<Object> ofB = spawn(cluster, application.reader());
          String path = ActorRefResolver.get(cluster.system("b")).toSerializationFormat(ofB);
          ActorRef<Object> inA = ActorRefResolver.get(cluster.system("a")).resolveActorRef(path);
          cluster.machine("a").run(() -> inA.tell(new Note("through")));
        });
    assertThat(application.received).containsExactly("through");
  }
}
