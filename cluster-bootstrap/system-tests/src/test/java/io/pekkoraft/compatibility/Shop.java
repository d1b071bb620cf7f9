package io.pekkoraft.compatibility;

import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.stream.javadsl.Sink;

/**
 * An application of the replicated journal and of replicated state. It runs on 0.3.0 too, so it may
 * use only that API. Stored baselines name its nested classes, so keep their names and fields.
 */
public final class Shop {
  /** The journal in two partitions, and the serializer of this class's values. */
  public static final String SETTINGS =
      """
      include classpath("pekko-raft-journal.conf")
      pekko-raft.journal.partitions = 2
      pekko-raft.request-timeout = 25 s
      pekko.actor.serialization-bindings { "io.pekkoraft.compatibility.Shop$Cbor" = jackson-cbor }
      """;

  /** The key of each projection. */
  public static final String ALL_SLICES = "0-1023";

  private static final EntityTypeKey<Add> CARTS = EntityTypeKey.create(Add.class, "Cart");

  private Shop() {}

  public interface Cbor {}

  /** Adds the item unless it is empty or in the cart, so it may be repeated. */
  public record Add(String item, ActorRef<Items> replyTo) implements Cbor {}

  public record Items(List<String> items) implements Cbor {}

  /** Saves a snapshot at every fifth event, and deletes the events up to the previous snapshot. */
  public static final class Cart extends EventSourcedBehavior<Add, String, Items> {
    public Cart(String id) {
      super(PersistenceId.of(CARTS.name(), id));
    }

    @Override
    public Items emptyState() {
      return new Items(List.of());
    }

    @Override
    public CommandHandler<Add, String, Items> commandHandler() {
      return (cart, add) ->
          add.item().isEmpty() || cart.items().contains(add.item())
              ? Effect().reply(add.replyTo(), cart)
              : Effect().persist(add.item()).thenReply(add.replyTo(), now -> now);
    }

    @Override
    public EventHandler<Items, String> eventHandler() {
      return (cart, item) ->
          new Items(Stream.concat(cart.items().stream(), Stream.of(item)).toList());
    }

    @Override
    public Set<String> tagsFor(String item) {
      return Set.of("carts");
    }

    @Override
    public RetentionCriteria retentionCriteria() {
      return RetentionCriteria.snapshotEvery(5, 1).withDeleteEventsOnSnapshot();
    }
  }

  /** The reply is the new amount of the product. */
  public record Deliver(String product, long amount) implements Command<Long>, Cbor {}

  public record Amounts(Map<String, Long> amounts) implements Cbor {}

  public static final class Stock extends Replicated<Amounts> {
    public Stock() {
      super("stock");
    }

    @Override
    protected Amounts emptyState() {
      return new Amounts(Map.of());
    }

    @Override
    protected Handlers<Amounts> handlers() {
      return newHandlers().onCommand(Deliver.class, Stock::deliver);
    }

    private static Update<Amounts, Long> deliver(Amounts state, Deliver command) {
      Map<String, Long> next = new TreeMap<>(state.amounts());
      long amount = next.merge(command.product(), command.amount(), Long::sum);
      return Update.of(new Amounts(next), amount);
    }
  }

  public static void startSharding(ActorSystem<?> system) {
    ClusterSharding.get(system).init(Entity.of(CARTS, cart -> new Cart(cart.getEntityId())));
  }

  public static CompletionStage<Items> addToShardedCart(
      ActorSystem<?> system, String cart, String item, Duration timeout) {
    return ClusterSharding.get(system)
        .entityRefFor(CARTS, cart)
        .ask(replyTo -> new Add(item, replyTo), timeout);
  }

  /** Returns the events with the carts' tag, each as its offset, id, sequence number and item. */
  public static CompletionStage<List<String>> events(ActorSystem<?> system) {
    return RaftReadJournal.get(system)
        .currentEventsByTag("carts", Offset.noOffset())
        .map(one -> line(one.offset(), one.persistenceId(), one.sequenceNr(), one.event()))
        .runWith(Sink.seq(), system);
  }

  /** Returns a projection of all carts, which gives the handler lines like those of the query. */
  public static RaftProjection<Offset, EventEnvelope<String>> projection(
      String name, ActorSystem<?> system, Consumer<String> handler) {
    return RaftProjection.atLeastOnce(
        ProjectionId.of(name, ALL_SLICES),
        EventSourcedProvider.<String>eventsBySlices(
            system, RaftReadJournal.IDENTIFIER, CARTS.name(), 0, 1023),
        () ->
            new Handler<EventEnvelope<String>>() {
              @Override
              public CompletionStage<Done> process(EventEnvelope<String> one) {
                handler.accept(
                    line(one.offset(), one.persistenceId(), one.sequenceNr(), one.event()));
                return CompletableFuture.completedFuture(Done.getInstance());
              }
            });
  }

  private static String line(Offset offset, String id, long sequenceNr, Object event) {
    return ((Sequence) offset).value() + " " + id + " " + sequenceNr + " " + event;
  }

  /** Returns the store of the durable states. */
  @SuppressWarnings("unchecked") // Pekko takes the raw class
  public static DurableStateUpdateStore<String> prices(ActorSystem<?> system) {
    return DurableStateStoreRegistry.get(system)
        .getDurableStateStoreFor(DurableStateUpdateStore.class, "pekko-raft.journal.state");
  }
}
