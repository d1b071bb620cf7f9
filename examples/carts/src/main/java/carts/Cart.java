package carts;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** A shopping cart. Its commands are safe to repeat, so a client can retry after a timeout. */
public final class Cart
    extends EventSourcedBehavior<Cart.Command, Cart.QuantityChanged, Cart.Contents> {
  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Cart");

  public sealed interface Command extends CborSerializable {}

  /** The quantity 0 removes the product. */
  public record SetQuantity(String product, int quantity, ActorRef<Contents> replyTo)
      implements Command {}

  public record Get(ActorRef<Contents> replyTo) implements Command {}

  public record QuantityChanged(String product, int from, int to) implements CborSerializable {}

  public record Contents(Map<String, Integer> items) implements CborSerializable {
    Contents after(QuantityChanged event) {
      Map<String, Integer> changed = new TreeMap<>(items);
      if (event.to() == 0) {
        changed.remove(event.product());
      } else {
        changed.put(event.product(), event.to());
      }
      return new Contents(Collections.unmodifiableMap(changed));
    }
  }

  Cart(String id) {
    // docs: begin backoff
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
    // docs: end
  }

  static void init(ActorSystem<?> system) {
    ClusterSharding.get(system).init(Entity.of(TYPE, entity -> new Cart(entity.getEntityId())));
  }

  @Override
  public Contents emptyState() {
    return new Contents(Map.of());
  }

  @Override
  public CommandHandler<Command, QuantityChanged, Contents> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(SetQuantity.class, this::onSetQuantity)
        .onCommand(Get.class, (contents, get) -> Effect().reply(get.replyTo(), contents))
        .build();
  }

  private Effect<QuantityChanged, Contents> onSetQuantity(Contents contents, SetQuantity command) {
    int before = contents.items().getOrDefault(command.product(), 0);
    return Effect()
        .persist(new QuantityChanged(command.product(), before, command.quantity()))
        .thenReply(command.replyTo(), updated -> updated);
  }

  @Override
  public EventHandler<Contents, QuantityChanged> eventHandler() {
    return Contents::after;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
