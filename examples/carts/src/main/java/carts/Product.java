package carts;

import java.time.Duration;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.Effect;

/** The read model, which knows the quantity of one product in all carts together. */
public final class Product extends DurableStateBehavior<Product.Command, Product.State> {
  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Product");

  public sealed interface Command extends CborSerializable {}

  public record Adjust(int difference, long offset, ActorRef<Done> replyTo) implements Command {}

  public record Get(ActorRef<Total> replyTo) implements Command {}

  public record Total(long inCarts) implements CborSerializable {}

  public record State(long inCarts, long lastOffset) implements CborSerializable {}

  Product(String id) {
    super(
        PersistenceId.of(TYPE.name(), id),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
  }

  static void init(ActorSystem<?> system) {
    ClusterSharding.get(system).init(Entity.of(TYPE, entity -> new Product(entity.getEntityId())));
  }

  @Override
  public State emptyState() {
    return new State(0, 0);
  }

  @Override
  public CommandHandler<Command, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Adjust.class, this::onAdjust)
        .onCommand(
            Get.class, (state, get) -> Effect().reply(get.replyTo(), new Total(state.inCarts())))
        .build();
  }

  /**
   * The projection repeats some events after a crash. It handles the events of all carts in the
   * order of their offsets, so the last offset is enough to recognize a repetition.
   */
  private Effect<State> onAdjust(State state, Adjust command) {
    if (command.offset() <= state.lastOffset()) {
      return Effect().reply(command.replyTo(), Done.getInstance());
    }
    return Effect()
        .persist(new State(state.inCarts() + command.difference(), command.offset()))
        .thenReply(command.replyTo(), updated -> Done.getInstance());
  }
}
