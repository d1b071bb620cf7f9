package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.SimulatedEntities.KIT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.query.javadsl.DurableStateStoreQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.serialization.AsyncSerializer;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** A slow asynchronous serializer, such as one that fetches a key, delays only its own entity. */
class WaitingSerializerTest {
  /**
   * Takes {@code seconds} to serialize or deserialize. If the value is negative, serialization
   * fails.
   */
  record Secret(int seconds) {
    @Override
    public String toString() {
      return seconds + " s";
    }
  }

  public static final class Waiting extends SerializerWithStringManifest
      implements AsyncSerializer {
    private final ExtendedActorSystem system;

    public Waiting(ExtendedActorSystem system) {
      this.system = system;
    }

    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public String manifest(Object secret) {
      return "secret";
    }

    @Override
    public Future<byte[]> toBinaryAsync(Object secret) {
      int seconds = ((Secret) secret).seconds();
      return after(seconds, Integer.toString(seconds).getBytes(UTF_8));
    }

    @Override
    public Future<Object> fromBinaryAsync(byte[] bytes, String manifest) {
      int seconds = Integer.parseInt(new String(bytes, UTF_8));
      return after(seconds, new Secret(seconds));
    }

    private <T> Future<T> after(int seconds, T value) {
      return FutureConverters.asScala(
          Patterns.after(
              Duration.ofSeconds(Math.abs(seconds)),
              system,
              () ->
                  seconds < 0
                      ? CompletableFuture.<T>failedFuture(new IOException("no key"))
                      : CompletableFuture.completedFuture(value)));
    }

    @Override
    public byte[] toBinary(Object secret) {
      throw new UnsupportedOperationException("this would block");
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      throw new UnsupportedOperationException("this would block");
    }
  }

  private final SimulatedEntities entities =
      SimulatedEntities.start(
          KIT.processes(1)
              .config(
                  """
                  pekko.actor.serializers.waiting = "%s"
                  pekko.actor.serialization-bindings { "%s" = waiting }
                  """
                      .formatted(Waiting.class.getName(), Secret.class.getName())));
  private final ApplicationCluster cluster = entities.cluster();

  @AfterEach
  void stop() {
    entities.close();
  }

  private ClassicEntity recover(String... expected) {
    ClassicEntity entity = cluster.on("a", ClassicEntity::new);
    entity.expect(cluster, expected);
    return entity;
  }

  @Test
  void slow_serialization_keeps_the_event_order_and_blocks_no_other_entity() {
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write(new Secret(5), "plain", new Secret(-1), new Secret(1)));
    cluster.await("another write", Duration.ofSeconds(1), entities.diary("a", "1").append("x"));

    recover("1: 5 s", "2: plain", "4: 1 s", "recovered");
    entity.expect(cluster, "stored 1", "stored 2", "rejected 3", "stored 4");
    CompletionStage<List<String>> queried =
        cluster.on(
            "a",
            system ->
                RaftReadJournal.get(system)
                    .currentEventsByPersistenceId("classic", 0, 9)
                    .map(envelope -> envelope.event().toString())
                    .runWith(Sink.seq(), system));
    assertThat(entities.await(queried)).containsExactly("5 s", "plain", "1 s");
  }

  @Test
  void a_serializer_that_does_not_answer_fails_the_write_at_its_deadline() {
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write("plain", new Secret(3600)));
    Duration start = cluster.now();

    entity.expect(cluster, "failed 1: JournalRequestException");
    assertThat(cluster.now().minus(start)).isLessThan(Duration.ofSeconds(11));
    recover("recovered");
  }

  @Test
  void a_snapshot_is_saved_before_the_next_request_for_the_same_persistence_id_runs() {
    ClassicEntity entity = recover("recovered");
    entity.run(actor -> actor.write("one"));
    entity.expect(cluster, "stored 1");
    entity.run(actor -> actor.saveSnapshot(new Secret(2)));
    cluster.elapse(Duration.ofMillis(10));
    ClassicEntity next = recover("snapshot 2 s", "recovered");

    next.run(actor -> {
      actor.saveSnapshot(new Secret(3));
      actor.deleteSnapshots(SnapshotSelectionCriteria.latest());
    });
    next.expect(cluster, "saved");
    recover("1: one", "recovered");
  }

  @Test
  @SuppressWarnings("unchecked") // a class literal has no type argument
  void the_changes_of_a_durable_state_keep_their_order() {
    DurableStateUpdateStore<Object> store =
        DurableStateStoreRegistry.get(cluster.system("a"))
            .getDurableStateStoreFor(DurableStateUpdateStore.class, RaftJournal.STATE_PLUGIN_ID);
    var read =
        cluster.on(
            "a",
            system -> {
              var unused = store.upsertObject("s", 1, new Secret(3), "tag");
              unused = store.upsertObject("s", 2, new Secret(1), "tag");
              return store.getObject("s");
            });
    assertThat(cluster.await("the state", LIMIT, read).value()).contains(new Secret(1));

    CompletionStage<Object> queried =
        cluster.on(
            "a",
            system ->
                ((DurableStateStoreQuery<Object>) store)
                    .currentChanges("tag", Offset.noOffset())
                    .map(change -> ((UpdatedDurableState<Object>) change).value())
                    .runWith(Sink.head(), system));
    assertThat(entities.await(queried)).isEqualTo(new Secret(1));
  }
}
