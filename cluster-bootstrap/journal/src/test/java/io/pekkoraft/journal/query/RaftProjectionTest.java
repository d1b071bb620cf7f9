package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.ActorHandler;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Tests projections that store their offsets in the journal. */
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("pekko-internals")
@Tag("slow")
class RaftProjectionTest {
  private static final Duration BACKOFF = Duration.ofMillis(100);
  private static final CompletionStage<Done> DONE = completedFuture(Done.getInstance());

  private final QueryCluster world = new QueryCluster(QueryCluster.kit());
  private final ApplicationCluster cluster = world.cluster;
  private int spawned;

  /** Records its calls. For the event "odd", it runs the next of the prepared reactions. */
  private static final class Recorder extends Handler<EventEnvelope<String>> {
    final List<String> calls = new ArrayList<>();
    final List<Callable<CompletionStage<Done>>> reactions = new ArrayList<>();

    @Override
    public CompletionStage<Done> start() {
      calls.add("(");
      return DONE;
    }

    @Override
    public CompletionStage<Done> process(EventEnvelope<String> envelope) throws Exception {
      calls.add(envelope.event());
      return envelope.event().equals("odd") && !reactions.isEmpty()
          ? reactions.remove(0).call()
          : DONE;
    }

    @Override
    public CompletionStage<Done> stop() {
      calls.add(")");
      return DONE;
    }

    @Override
    public String toString() {
      return String.join(" ", calls);
    }
  }

  private record Spawned(ActorRef<ProjectionBehavior.Command> actor, CompletableFuture<Done> end) {}

  @AfterAll
  void close() {
    world.close();
  }

  /** The projection stores its offset only when it stops or fails. */
  private RaftProjection<Offset, EventEnvelope<String>> projection(
      String at, String tag, Supplier<Handler<EventEnvelope<String>>> handlers) {
    return cluster.on(
        at,
        system ->
            RaftProjection.atLeastOnce(
                    ProjectionId.of("test", tag),
                    EventSourcedProvider.<String>eventsByTag(
                        system, RaftReadJournal.IDENTIFIER, tag),
                    handlers)
                .withSaveOffset(Integer.MAX_VALUE, ChronoUnit.FOREVER.getDuration())
                .withRestartBackoff(BACKOFF, ChronoUnit.FOREVER.getDuration(), 0));
  }

  private Spawned spawn(String at, RaftProjection<?, ?> projection) {
    CompletableFuture<Done> end = new CompletableFuture<>();
    String name = "projection-" + spawned++;
    ActorRef<ProjectionBehavior.Command> actor =
        cluster.on(at, system -> system.systemActorOf(projection.behavior(), name, Props.empty()));
    Behavior<Done> watcher =
        Behaviors.setup(context -> {
          context.watchWith(actor, Done.getInstance());
          return Behaviors.receiveMessage(done -> {
            end.complete(done);
            return Behaviors.stopped();
          });
        });
    cluster.on(at, system -> system.systemActorOf(watcher, name + "-watcher", Props.empty()));
    return new Spawned(actor, end);
  }

  private void requestStop(String at, Spawned projection) {
    cluster.machine(at).run(() -> projection.actor().tell(ProjectionBehavior.stopMessage()));
  }

  private void stop(String at, Spawned projection) {
    requestStop(at, projection);
    cluster.await("the stop", LIMIT, projection.end());
  }

  private void runAndStop(String at, RaftProjection<?, ?> projection) {
    Spawned running = spawn(at, projection);
    cluster.elapse(Duration.ofSeconds(1));
    stop(at, running);
  }

  @Test
  void a_stuck_projection_is_reported_with_its_event_until_it_advances() {
    MeterRegistry registry = new SimpleMeterRegistry();
    cluster.machine("b").run(() -> RaftMetrics.bind(cluster.system("b"), registry));
    Recorder handler = new Recorder();
    CompletableFuture<Done> slow = new CompletableFuture<>();
    handler.reactions.add(() -> CompletableFuture.failedFuture(new IOException("refused")));
    handler.reactions.add(() -> slow);
    world.store("stuck", "stuck", "1", "odd", "3");
    Spawned running = spawn("b", projection("b", "stuck", () -> handler));
    cluster.elapse(Duration.ofSeconds(35));

    assertThat(why("b"))
        .contains("test-stuck has not advanced", "IOException")
        .doesNotContain("id stuck");
    assertThat(
            world.admin("a", JournalAdmin::projections).stream()
                .flatMap(it -> it.failingEvent().stream()))
        .extracting(event -> event.persistenceId() + "/" + event.number())
        .containsExactly("stuck/2");
    var stalled = registry.get("pekko.raft.journal.projection.stalled").gauge();
    assertThat(stalled.value()).isBetween(30.0, 35.0);
    assertThat(registry.get("pekko.raft.journal.projection.failures").functionCounter().count())
        .isOne();

    cluster.on("b", system -> slow.complete(Done.getInstance()));
    cluster.elapse(Duration.ofSeconds(2));
    assertThat(why("b")).isEmpty();
    assertThat(stalled.value()).isZero();
    stop("b", running);
  }

  private String why(String at) {
    return world
        .ask(at, system -> RaftJournal.get(system).members().get(0).why())
        .status()
        .reason();
  }

  @Test
  void a_stop_finishes_the_current_envelope_and_another_process_resumes_after_it() {
    Recorder handler = new Recorder();
    CompletableFuture<Done> slow = new CompletableFuture<>();
    handler.reactions.add(() -> slow);
    world.store("moved", "moved", "1", "odd", "3");
    Spawned first = spawn("c", projection("c", "moved", () -> handler));
    world.awaitSize(handler.calls, 3);
    requestStop("c", first);
    cluster.elapse(Duration.ofSeconds(1));
    assertThat(first.end()).isNotDone();
    cluster.on("c", system -> slow.complete(Done.getInstance()));
    cluster.await("the stop", LIMIT, first.end());

    runAndStop("a", projection("a", "moved", () -> handler));
    assertThat(handler).hasToString("( 1 odd ) ( 3 )");
  }

  @Test
  @SuppressWarnings("NullAway") // One of the reactions returns null.
  void only_the_failed_envelope_is_retried_with_growing_delays() {
    Recorder handler = new Recorder();
    Collections.addAll(
        handler.reactions,
        () -> CompletableFuture.failedFuture(new IOException("refused")),
        () -> {
          throw new AssertionError("thrown");
        },
        () -> null);
    world.store("failing", "failing", "1", "odd", "3");
    Duration start = cluster.now();
    Spawned running = spawn("a", projection("a", "failing", () -> handler));
    cluster.await("the last event", LIMIT, () -> handler.calls.contains("3"));
    assertThat(cluster.now().minus(start)).isGreaterThan(BACKOFF.multipliedBy(1 + 2 + 4));
    stop("a", running);
    assertThat(handler).hasToString("( 1 odd ) ( odd ) ( odd ) ( odd 3 )");
  }

  @Test
  void a_projection_whose_handler_cannot_be_created_keeps_trying_and_can_be_stopped() {
    List<Duration> attempts = new ArrayList<>();
    Supplier<Handler<EventEnvelope<String>>> broken =
        () -> {
          attempts.add(cluster.now());
          throw new IllegalStateException("no handler");
        };
    Spawned running = spawn("a", projection("a", "broken", broken));
    world.awaitSize(attempts, 3);
    stop("a", running);
    assertThat(attempts).hasSize(3);
  }

  @Test
  void the_stored_offset_can_be_read_cleared_and_set() {
    Recorder handler = new Recorder();
    var projection = projection("a", "managed", () -> handler);
    world.store("managed", "managed", "1");
    assertThat(world.find("a", projection::storedOffset)).isEmpty();
    world.ask("a", projection::clearOffset);
    runAndStop("a", projection);
    Offset afterFirst = world.ask("a", projection::storedOffset).orElseThrow();

    world.store("managed", "managed", "2");
    world.ask("a", projection::clearOffset);
    runAndStop("a", projection);
    world.ask("a", system -> projection.updateOffset(system, afterFirst));
    runAndStop("a", projection);
    assertThat(handler).hasToString("( 1 ) ( 1 2 ) ( 2 )");
  }

  @Test
  void a_running_projection_does_not_overwrite_an_offset_that_another_node_has_changed() {
    Recorder handler = new Recorder();
    var projection = projection("a", "shared", () -> handler).withSaveOffset(1, LIMIT);
    world.store("shared", "shared", "1");
    Spawned running = spawn("a", projection);
    cluster.elapse(Duration.ofSeconds(1));
    world.ask("b", projection::clearOffset);
    world.store("shared", "shared", "2");
    cluster.elapse(Duration.ofSeconds(1));
    stop("a", running);
    assertThat(handler).hasToString("( 1 ) ( 1 2 )");
  }

  @Test
  void a_handler_with_an_actor_is_given_that_actor() {
    List<String> received = new ArrayList<>();
    Behavior<String> receiver =
        Behaviors.receiveMessage(event -> {
          received.add(event);
          return Behaviors.same();
        });
    Handler<EventEnvelope<String>> handler =
        new ActorHandler<EventEnvelope<String>, String>(receiver) {
          @Override
          public CompletionStage<Done> process(ActorRef<String> actor, EventEnvelope<String> next) {
            actor.tell(next.event());
            return DONE;
          }
        };
    world.store("actor", "actor", "1", "2");
    runAndStop("a", projection("a", "actor", () -> handler));
    assertThat(received).containsExactly("1", "2");
  }

  @Test
  void a_source_and_a_handler_of_the_scala_api_run_too() {
    List<String> received = new ArrayList<>();
    org.apache.pekko.projection.scaladsl.Handler<EventEnvelope<String>> handler =
        new org.apache.pekko.projection.scaladsl.Handler<>() {
          @Override
          public Future<Done> process(EventEnvelope<String> envelope) {
            received.add(envelope.event());
            return FutureConverters.asScala(DONE);
          }
        };
    RaftProjection<Offset, EventEnvelope<String>> projection =
        cluster.on(
            "a",
            system ->
                RaftProjection.atLeastOnce(
                    ProjectionId.of("test", "scala"),
                    org.apache.pekko.projection.eventsourced.scaladsl.EventSourcedProvider
                        .<String>eventsByTag(system, RaftReadJournal.IDENTIFIER, "scala"),
                    () -> handler));
    world.store("scala", "scala", "1");
    runAndStop("a", projection);
    world.store("scala", "scala", "2");
    runAndStop("a", projection);
    assertThat(received).containsExactly("1", "2");
    Optional<Offset> stored = world.ask("a", projection::storedOffset);
    assertThat(stored).isPresent();
  }

  @Test
  void wrong_options_are_refused_at_once() {
    var projection = projection("a", "options", Recorder::new);
    assertThatIllegalArgumentException().isThrownBy(() -> projection.withSaveOffset(0, LIMIT));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> projection.withSaveOffset(1, Duration.ZERO));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> projection.withRestartBackoff(LIMIT, BACKOFF, 0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> projection.withRestartBackoff(BACKOFF, LIMIT, Double.NaN));
  }
}
