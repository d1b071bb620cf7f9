package carts;

import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.projection.javadsl.SourceProvider;

/** Passes each change of a cart to its {@link Product}. It runs on one node at a time. */
final class ProductProjection extends Handler<EventEnvelope<Cart.QuantityChanged>> {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int LAST_SLICE = 1023;

  private final ClusterSharding sharding;

  private ProductProjection(ActorSystem<?> system) {
    sharding = ClusterSharding.get(system);
  }

  static void init(ActorSystem<?> system) {
    // docs: begin source
    SourceProvider<Offset, EventEnvelope<Cart.QuantityChanged>> events =
        EventSourcedProvider.eventsBySlices(
            system, RaftReadJournal.IDENTIFIER, Cart.TYPE.name(), 0, LAST_SLICE);
    // docs: end
    Behavior<ProjectionBehavior.Command> projection =
        RaftProjection.atLeastOnce(
                ProjectionId.of("products", "all"), events, () -> new ProductProjection(system))
            .withRestartBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2)
            .behavior();
    ClusterSingleton.get(system)
        .init(
            SingletonActor.of(projection, "products")
                .withStopMessage(ProjectionBehavior.stopMessage()));
  }

  @Override
  public CompletionStage<Done> process(EventEnvelope<Cart.QuantityChanged> envelope) {
    Cart.QuantityChanged event = envelope.event();
    long offset = ((Sequence) envelope.offset()).value();
    return sharding
        .entityRefFor(Product.TYPE, event.product())
        .ask(replyTo -> new Product.Adjust(event.to() - event.from(), offset, replyTo), TIMEOUT);
  }
}
