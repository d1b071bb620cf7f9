package io.pekkoraft.journal.query;

import static io.pekkoraft.journal.query.QueryCluster.LIMIT;
import static io.pekkoraft.journal.query.RebuildSlipsTest.Step.ERASE;
import static io.pekkoraft.journal.query.RebuildSlipsTest.Step.PAUSE;
import static io.pekkoraft.journal.query.RebuildSlipsTest.Step.RESET;
import static io.pekkoraft.journal.query.RebuildSlipsTest.Step.RESUME;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.Warnings;
import io.pekkoraft.journal.admin.Erasure;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.ProjectionName;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests an operator's mistakes in the rebuild of a read model: a step is left out, done twice, or
 * interrupted. A new event arrives after each step.
 *
 * <p>The model is a durable state with one letter for each event. Like a product of the carts
 * sample, it ignores events that are not newer than its last one. At first it is wrong, because an
 * earlier handler has stored a question mark for the event "a". {@code ShardedErasureIT} covers
 * models that are kept in the memory of an entity.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class RebuildSlipsTest {
  private static final String NAME = "products";
  private static final String KEY = "all";
  private static final String MODEL = "Product|tea";

  enum Step {
    PAUSE,
    ERASE,
    RESET,
    RESUME
  }

  private final QueryCluster world = new QueryCluster(QueryCluster.partitioned(1, ""));
  private final ApplicationCluster cluster = world.cluster;

  /** The letters of all stored events, which is what a right model holds. */
  private String events = "";

  @BeforeEach
  void startWithWrongModel() {
    SerializedValue wrong = world.serialize("?");
    world.ask(
        "b",
        system -> QueryCluster.client(system).upsertState(MODEL, 1, wrong, "").thenApply(it -> 1));
    startProjection();
    storeEvent();
    storeEvent();
    assertThat(model()).isEqualTo("?b");
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void doing_each_step_twice_gives_the_right_model() {
    assertThat(run(PAUSE, PAUSE, ERASE, ERASE, RESET, RESET, RESUME, RESUME)).isEmpty();

    assertThat(model()).isEqualTo(events);
  }

  @Test
  void a_reset_without_a_pause_warns_and_the_advised_steps_repair_the_model() {
    List<String> warnings = run(ERASE, RESET, RESUME);

    // The event after the erasure has made the model ignore the replay.
    assertThat(model()).isEqualTo("cde");
    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("products-all", "was not paused", "pause it, empty the model");
    assertRebuildWorks();
  }

  @Test
  void without_the_erasure_the_model_keeps_its_old_content_and_misses_no_event() {
    run(PAUSE, RESET, RESUME);

    assertThat(model()).isEqualTo("?bcde");
    assertRebuildWorks();
  }

  /** There is no warning, because the journal does not know which ids make up a read model. */
  @Test
  void without_the_reset_the_model_lacks_the_old_events_until_all_steps_are_repeated() {
    run(PAUSE, ERASE, RESUME);
    assertThat(model()).isEqualTo("cde");

    run(RESET);

    assertThat(model()).isEqualTo("cdef");
    assertRebuildWorks();
  }

  @Test
  void without_the_resumption_the_projection_is_listed_as_paused() {
    run(PAUSE, ERASE, RESET);

    assertThat(model()).isEmpty();
    assertThat(world.admin("a", JournalAdmin::projections).get(0).isPaused()).isTrue();
    run(RESUME);
    assertThat(model()).isEqualTo(events);
  }

  @ParameterizedTest
  @EnumSource(Step.class)
  void a_step_that_is_interrupted_by_a_crash_of_all_nodes_can_be_repeated(Step interrupted) {
    for (Step step : Step.values()) {
      if (step == interrupted) {
        crashDuring(step);
      }
      assertThat(run(step)).isEmpty();
    }

    assertThat(model()).isEqualTo(events);
  }

  /** Kills the nodes when the step has changed the journal, but has not answered yet. */
  private void crashDuring(Step step) {
    String changed = step == ERASE ? MODEL : new ProjectionName(NAME, KEY).persistenceId();
    long before = stampOf(changed);
    cluster.on("b", JournalAdmin::get);
    var answer =
        cluster.on("a", system -> begin(step, JournalAdmin.get(system))).toCompletableFuture();
    while (stampOf(changed) == before && !answer.isDone()) {
      cluster.elapse(Duration.ofNanos(100_000));
    }
    assertThat(answer).isNotDone();

    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(cluster::start);
    startProjection();
    storeEvent();
  }

  private void assertRebuildWorks() {
    assertThat(run(Step.values())).isEmpty();
    assertThat(model()).isEqualTo(events);
  }

  /** Lets each step succeed, and returns the warnings about the changes of the projection. */
  private List<String> run(Step... steps) {
    return Warnings.of(
        "operator.ProjectionChange",
        () -> {
          for (Step step : steps) {
            assertThat(world.<Boolean>admin("a", admin -> begin(step, admin)))
                .as("%s", step)
                .isTrue();
            storeEvent();
          }
        });
  }

  private static CompletionStage<Boolean> begin(Step step, JournalAdmin admin) {
    return switch (step) {
      case PAUSE -> admin.pause(NAME, KEY).thenApply(done -> true);
      case ERASE -> admin.erase(List.of(MODEL), LIMIT).thenApply(Erasure::isComplete);
      case RESET -> admin.reset(NAME, KEY, Offset.noOffset()).thenApply(done -> true);
      case RESUME -> admin.resume(NAME, KEY).thenApply(done -> true);
    };
  }

  private void storeEvent() {
    String letter = Character.toString('a' + events.length());
    world.store("Cart|1", "t", letter);
    events += letter;
    cluster.elapse(Duration.ofSeconds(3)); // lets the projection catch up
  }

  private void startProjection() {
    cluster.on(
        "b",
        system -> {
          SourceProvider<Offset, EventEnvelope<String>> source =
              EventSourcedProvider.eventsByTag(system, RaftReadJournal.IDENTIFIER, "t");
          Supplier<Handler<EventEnvelope<String>>> handlers =
              () -> Handler.fromFunction(envelope -> addToModel(system, envelope));
          return system.systemActorOf(
              RaftProjection.atLeastOnce(ProjectionId.of(NAME, KEY), source, handlers).behavior(),
              NAME,
              Props.empty());
        });
  }

  private CompletionStage<Done> addToModel(ActorSystem<?> system, EventEnvelope<String> envelope) {
    JournalClient client = QueryCluster.client(system);
    return client
        .getState(MODEL)
        .thenCompose(state -> {
          String letters = lettersIn(state);
          if (envelope.sequenceNr() <= lastNumberIn(letters)) {
            return completedFuture(Done.done());
          }
          SerializedValue next = world.serialize(letters + envelope.event());
          return client
              .upsertState(MODEL, state.orElseThrow().revision() + 1, next, "")
              .thenApply(stored -> Done.done());
        });
  }

  /** Returns the sequence number of the model's last event. The question mark counts as "a". */
  private static int lastNumberIn(String letters) {
    return letters.isEmpty() ? 0 : Math.max(1, letters.charAt(letters.length() - 1) - 'a' + 1);
  }

  private static String lettersIn(Optional<EntityState> state) {
    return state.map(EntityState::value).map(it -> new String(it.bytes(), UTF_8)).orElse("");
  }

  private String model() {
    return lettersIn(stateOf(MODEL));
  }

  private long stampOf(String id) {
    return stateOf(id).orElseThrow().stamp();
  }

  private Optional<EntityState> stateOf(String id) {
    return world.find("a", system -> QueryCluster.client(system).getState(id));
  }
}
