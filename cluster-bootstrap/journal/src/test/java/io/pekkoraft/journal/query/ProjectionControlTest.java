package io.pekkoraft.journal.query;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.admin.FailingEvent;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.ProjectionStatus;
import io.pekkoraft.journal.projection.ScalaAdapters;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Controls a projection on the client-only node b through the admin API of node a. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class ProjectionControlTest {
  private static final String NAME = "p|q";
  private static final String KEY = "k";
  private static final String WORDS =
      """
      pekko-raft.journal.events {
        event-adapters.words = "io.pekkoraft.journal.query.ReadJournalTest$Words"
        event-adapter-bindings { "java.lang.String" = words }
      }
      """;

  private final QueryCluster world =
      new QueryCluster(QueryCluster.partitioned(2, "").config(WORDS));
  private final ApplicationCluster cluster = world.cluster;
  private final List<String> handled = new ArrayList<>();
  private final CompletableFuture<Done> slow = new CompletableFuture<>();
  private Function<ActorSystem<?>, SourceProvider<Offset, EventEnvelope<String>>> source =
      ProjectionControlTest::byTag;

  @AfterEach
  void close() {
    world.close();
  }

  private CompletionStage<Done> handle(EventEnvelope<String> envelope) {
    if (envelope.event().equals("bad")) {
      throw new IllegalStateException("no product");
    }
    handled.add(envelope.event());
    return envelope.event().equals("slow") ? slow : completedFuture(Done.done());
  }

  /** The projection stores its offset only when it stops, and waits a day after a failure. */
  private RaftProjection<Offset, EventEnvelope<String>> projection(ActorSystem<?> system) {
    Supplier<Handler<EventEnvelope<String>>> handlers = () -> Handler.fromFunction(this::handle);
    return RaftProjection.atLeastOnce(ProjectionId.of(NAME, KEY), source.apply(system), handlers)
        .withSaveOffset(1000, Duration.ofDays(1))
        .withRestartBackoff(Duration.ofDays(1), Duration.ofDays(1), 0);
  }

  private void store(String... events) {
    world.store("Cart|1", "t", events);
  }

  private void storeUnreadableThird(String first) {
    SerializedValue unreadable = new SerializedValue(999, "", new byte[1]);
    world.store(
        "Cart|1",
        "t",
        "",
        null,
        List.of(world.serialize(first), world.serialize("2"), unreadable, world.serialize("4")));
  }

  private void finishSlowEvent() {
    cluster.on("b", system -> slow.complete(Done.done()));
  }

  private void spawn() {
    spawnAt("b");
  }

  private ActorRef<Object> spawnAt(String node) {
    cluster.on(node, JournalAdmin::get);
    ActorRef<ProjectionBehavior.Command> actor =
        cluster.on(
            node,
            system -> system.systemActorOf(projection(system).behavior(), "p", Props.empty()));
    cluster.elapse(Duration.ofSeconds(3));
    return actor.unsafeUpcast();
  }

  private void tell(ActorRef<Object> actor, Object message) {
    cluster.machine("b").run(() -> actor.tell(message));
    cluster.elapse(Duration.ofSeconds(1));
  }

  private void control(Function<JournalAdmin, CompletionStage<Done>> change) {
    world.admin("a", change);
    cluster.elapse(Duration.ofSeconds(3));
  }

  private void pause() {
    control(admin -> admin.pause(NAME, KEY));
  }

  private CompletionStage<Done> beginPause() {
    return cluster.on("a", system -> JournalAdmin.get(system).pause(NAME, KEY));
  }

  private void resume() {
    control(admin -> admin.resume(NAME, KEY));
  }

  private void reset(Offset offset) {
    control(admin -> admin.reset(NAME, KEY, offset));
  }

  private String refusalOfSkip(String offset) {
    return world.refusal("a", admin -> admin.skip(NAME, KEY, offset));
  }

  private ProjectionStatus status() {
    return world.admin("a", JournalAdmin::projections).get(0);
  }

  private void skip() {
    ProjectionStatus stuck = status();
    assertThat(stuck.failingEvent()).as("%s after %s", stuck, handled).isPresent();
    String offset = stuck.failingEvent().orElseThrow().offset();
    control(admin -> admin.skip(NAME, KEY, offset));
  }

  @Test
  void a_failing_event_is_shown_and_only_that_one_is_skipped() {
    store("1", "bad", "bad", "4");
    spawn();
    ProjectionStatus stuck = status();
    FailingEvent event = stuck.failingEvent().orElseThrow();
    assertThat(event.persistenceId() + "/" + event.number()).isEqualTo("Cart|1/2");
    assertThat(stuck.failure().orElseThrow()).contains("no product");
    assertThat(stuck.lag().orElseThrow()).isGreaterThan(Duration.ofSeconds(3));

    skip();
    assertThat(refusalOfSkip(event.offset())).contains("is not stuck at");
    pause();
    skip();
    assertThat(handled).containsExactly("1");
    resume();
    assertThat(handled).containsExactly("1", "4");
    assertThat(status().isStuck()).isFalse();
    assertThat(status().lag()).hasValue(Duration.ZERO);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("pekko-internals")
  void an_event_that_no_serializer_reads_can_be_skipped(boolean usesScalaApi) {
    if (usesScalaApi) {
      source =
          system ->
              ScalaAdapters.source(
                  org.apache.pekko.projection.eventsourced.scaladsl.EventSourcedProvider
                      .<String>eventsByTag(system, RaftReadJournal.IDENTIFIER, "t"));
    }
    storeUnreadableThird("1");
    spawn();
    assertThat(status().failingEvent().orElseThrow().number()).isEqualTo(3);
    skip();
    assertThat(handled).containsExactly("1", "2", "4");
  }

  @Test
  void a_pause_outlasts_a_restart_and_causes_no_event_to_be_handled_twice() {
    store("1");
    spawn();
    pause();
    store("2");
    cluster.crash("b");
    assertThat(status().node()).isEmpty();
    cluster.start("b");
    spawn();
    assertThat(status().isPaused()).isTrue();
    Offset stored =
        world.find("b", system -> projection(system).storedOffset(system)).orElseThrow();
    world.ask("b", system -> projection(system).updateOffset(system, stored));
    cluster.elapse(Duration.ofSeconds(6));
    assertThat(handled).containsExactly("1");

    resume();
    assertThat(handled).containsExactly("1", "2");
  }

  @Test
  void a_pause_waits_for_a_slow_handler_and_causes_no_event_to_be_handled_twice() {
    store("1", "slow", "3");
    spawn();
    CompletionStage<Done> paused = beginPause();
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(paused).isNotDone();

    finishSlowEvent();
    cluster.await("the pause", QueryCluster.LIMIT, paused);
    assertThat(handled).containsExactly("1", "slow");
    resume();
    assertThat(handled).containsExactly("1", "slow", "3");
  }

  @Test
  void a_pause_is_stored_but_reports_a_failure_while_the_handler_is_busy() {
    store("slow", "2");
    spawn();
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(world.failureOf(beginPause())).hasMessageContaining("handler is still working");
      assertThat(status().isPaused()).isTrue();
    }
    finishSlowEvent();
    pause();
    assertThat(handled).containsExactly("slow");
  }

  @Test
  void a_pause_is_stored_but_reports_a_failure_if_the_node_of_the_projection_is_unreachable() {
    spawn();
    reset(Offset.noOffset());
    cluster.isolate("b");
    assertThat(world.failureOf(beginPause())).hasMessageContaining("no node that answers");
    assertThat(status().isPaused()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_instance_that_has_missed_a_pause_begins_no_further_event(boolean isResumed) {
    store("1");
    spawn();
    reset(Offset.sequence(0));
    store("slow", "2", "3");
    cluster.elapse(Duration.ofSeconds(3));
    cluster.isolate("b");
    assertThat(world.failureOf(beginPause())).hasMessageContaining("no node that answers");
    if (isResumed) {
      resume();
    }
    cluster.heal();
    cluster.elapse(Duration.ofSeconds(5));
    finishSlowEvent();
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(handled).endsWith("slow");
  }

  @Test
  void a_pause_fails_while_a_member_does_not_answer_although_another_node_runs_the_projection() {
    try (ApplicationCluster three =
        ApplicationTestKit.of(system -> {})
            .config("include classpath(\"pekko-raft-journal.conf\")")
            .start()) {
      three.on(
          "a", system -> system.systemActorOf(projection(system).behavior(), "p", Props.empty()));
      three.elapse(Duration.ofSeconds(3));
      Supplier<String> pause =
          () ->
              three.await(
                  "the pause",
                  QueryCluster.LIMIT,
                  three.<CompletionStage<String>>on(
                      "a",
                      system ->
                          JournalAdmin.get(system)
                              .pause(NAME, KEY)
                              .handle((done, failure) ->
                                  failure == null ? "done" : failure.toString())));

      three.pause("c");
      assertThat(pause.get()).contains("is stored, but", "Node c does not answer");
      three.resume("c");
      assertThat(pause.get()).isEqualTo("done");
    }
  }

  @Test
  void a_projection_stores_a_pending_pause_before_it_stops() {
    store("slow", "2");
    ActorRef<Object> actor = spawnAt("b");
    CompletionStage<Done> paused = beginPause();
    cluster.elapse(Duration.ofSeconds(1));
    tell(actor, ProjectionBehavior.stopMessage());
    finishSlowEvent();
    cluster.await("the pause", QueryCluster.LIMIT, paused);
    assertThat(status().node()).isEmpty();

    spawnAt("a");
    assertThat(handled).containsExactly("slow");
  }

  @Test
  void a_pending_pause_fails_at_once_if_the_actor_is_killed() {
    store("slow");
    ActorRef<Object> actor = spawnAt("b");
    CompletionStage<Done> paused = beginPause();
    cluster.elapse(Duration.ofSeconds(1));
    tell(actor, PoisonPill.getInstance());
    assertThat(paused).isDone();
    assertThat(world.failureOf(paused)).hasMessageContaining("has stopped meanwhile");
  }

  @Test
  void a_pause_waits_for_a_handler_that_still_runs_on_the_previous_node() {
    store("slow");
    tell(spawnAt("b"), PoisonPill.getInstance());
    source = system -> EventSourcedProvider.eventsByTag(system, RaftReadJournal.IDENTIFIER, "idle");
    spawnAt("a");
    CompletionStage<Done> paused = beginPause();
    cluster.elapse(Duration.ofSeconds(10));
    assertThat(paused).isNotDone();

    finishSlowEvent();
    cluster.await("the pause", QueryCluster.LIMIT, paused);
  }

  @Test
  void a_projection_that_runs_nowhere_can_be_reset_and_resumed() {
    store("1");
    tell(spawnAt("b"), ProjectionBehavior.stopMessage());
    assertThat(world.failureOf(beginPause())).hasMessageContaining("If it runs nowhere");
    reset(Offset.noOffset());
    resume();
    spawnAt("a");
    assertThat(handled).containsExactly("1", "1");
  }

  @Test
  void a_pause_stops_the_instances_on_all_nodes() {
    spawnAt("a");
    spawnAt("b");
    pause();
    store("1");
    cluster.elapse(Duration.ofSeconds(3));
    assertThat(handled).isEmpty();
  }

  @Test
  void the_lag_gauge_has_a_value_until_the_projection_stops_even_if_events_have_no_creation_time() {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    cluster.machine("b").run(() -> RaftMetrics.bind(cluster.system("b"), registry));
    source = ProjectionControlTest::bufferedWithoutTimes;
    store("slow");
    spawn();
    var lag = registry.get("pekko.raft.journal.projection.lag").gauge();
    assertThat(lag.value()).isBetween(2.0, 3.0);
    assertThat(status().lag()).isEmpty();

    finishSlowEvent();
    cluster.elapse(Duration.ofMillis(100));
    assertThat(lag.value()).isZero();
    pause();
    assertThat(lag.value()).isNaN();
  }

  @Test
  void a_paused_projection_resumes_even_if_it_missed_the_notification_to_resume() {
    store("1");
    spawn();
    pause();
    store("2");
    cluster.pause("b");
    world.ask("a", system -> JournalAdmin.get(system).resume(NAME, KEY));
    cluster.resume("b");
    world.awaitSize(handled, 2);
    assertThat(handled).containsExactly("1", "2");
  }

  @Test
  void a_reset_takes_effect_once_although_its_request_is_repeated_and_the_handler_hangs() {
    store("1");
    Offset first = world.admin("a", admin -> admin.endOfTag("t"));
    store("slow");
    spawn();
    reset(first);
    String id = new ProjectionName(NAME, KEY).persistenceId();
    assertThat(world.admin("a", admin -> admin.state(id)).orElseThrow().number()).isOne();
    finishSlowEvent();
    world.awaitSize(handled, 3);
    reset(Offset.noOffset());

    assertThat(handled).containsExactly("1", "slow", "slow", "1", "slow");
    assertThat(world.refusal("a", admin -> admin.reset(NAME, KEY, Offset.sequence(Long.MAX_VALUE))))
        .contains("no offset of this journal");
    assertThat(world.refusal("a", admin -> admin.pause("p", "k"))).contains("Check its name");
  }

  @Test
  void a_skip_leaves_out_the_remaining_parts_of_an_event_that_an_adapter_has_split() {
    world.store(
        "Cart|1",
        "t",
        "words",
        null,
        List.of(world.serialize("1 bad 2"), world.serialize("3 bad"), world.serialize("4")));
    spawn();
    skip();
    skip();
    assertThat(handled).containsExactly("1", "3", "4");
  }

  @Test
  void a_slow_handler_gets_all_events_before_an_unreadable_one() {
    storeUnreadableThird("slow");
    spawn();
    finishSlowEvent();
    cluster.elapse(Duration.ofSeconds(3));
    skip();
    assertThat(handled).containsExactly("slow", "2", "4");
  }

  @Test
  void a_skip_does_not_undo_a_reset_that_waits_for_the_handler() {
    store("1", "slow");
    spawn();
    cluster.elapse(Duration.ofSeconds(30));
    String offset = status().failingEvent().orElseThrow().offset();
    reset(Offset.noOffset());

    assertThat(refusalOfSkip(offset)).contains("another offset");
    finishSlowEvent();
    world.awaitSize(handled, 4);
    assertThat(handled).containsExactly("1", "slow", "1", "slow");
  }

  @Test
  void a_skip_is_refused_after_the_application_has_cleared_the_offset() {
    store("1", "bad", "3");
    spawn();
    String offset = status().failingEvent().orElseThrow().offset();
    pause();
    world.ask("b", system -> projection(system).clearOffset(system));

    assertThat(refusalOfSkip(offset)).contains("another offset");
    resume();
    skip();
    assertThat(handled).containsExactly("1", "1", "3");
  }

  @Test
  void an_unreadable_event_cannot_be_skipped_if_the_source_buffers_events() {
    source = ProjectionControlTest::bufferedWithoutTimes;
    storeUnreadableThird("slow");
    spawn();
    finishSlowEvent();
    cluster.elapse(Duration.ofSeconds(31));

    assertThat(handled).doesNotContain("2");
    assertThat(status().isStuck()).isTrue();
    assertThat(status().failure().orElseThrow()).contains("number 3 of 'Cart|1'");
    assertThat(status().failingEvent()).isEmpty();
  }

  private static SourceProvider<Offset, EventEnvelope<String>> byTag(ActorSystem<?> system) {
    return EventSourcedProvider.eventsByTag(system, RaftReadJournal.IDENTIFIER, "t");
  }

  private static SourceProvider<Offset, EventEnvelope<String>> bufferedWithoutTimes(
      ActorSystem<?> system) {
    var provider = byTag(system);
    return new SourceProvider<>() {
      @Override
      public CompletionStage<Source<EventEnvelope<String>, NotUsed>> source(
          Supplier<CompletionStage<Optional<Offset>>> offset) {
        return provider
            .source(offset)
            .thenApplyAsync(
                events -> events.buffer(16, OverflowStrategy.backpressure()), Runnable::run);
      }

      @Override
      public Offset extractOffset(EventEnvelope<String> envelope) {
        return provider.extractOffset(envelope);
      }

      @Override
      public long extractCreationTime(EventEnvelope<String> envelope) {
        return 0;
      }
    };
  }
}
