package io.pekkoraft.actors.example;

import io.pekkoraft.api.RaftRequestException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedActor;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.replicated.ReplicatedRequest;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

final class Checkout extends AbstractBehavior<Checkout.Message> {
  sealed interface Message {}

  record Order(int tickets, ActorRef<String> customer) implements Message {}

  private record Decided(Order order, String result) implements Message {}

  private final ActorRef<ReplicatedRequest<Integer>> stock;

  /** The guardian of each process. */
  static Behavior<Message> create() {
    return Behaviors.setup(Checkout::new);
  }

  private Checkout(ActorContext<Message> context) {
    super(context);
    ReplicatedRef<Integer> handle = PekkoRaft.get(context.getSystem()).start(new Stock());
    stock = context.spawn(ReplicatedActor.create(handle), "stock");
  }

  @Override
  public Receive<Message> createReceive() {
    return newReceiveBuilder()
        .onMessage(Order.class, this::onOrder)
        .onMessage(Decided.class, this::onDecided)
        .build();
  }

  private Behavior<Message> onOrder(Order order) {
    getContext()
        .askWithStatus(
            Boolean.class,
            stock,
            Duration.ofSeconds(15), // longer than pekko-raft.request-timeout
            replyTo -> ReplicatedRequest.command(new Stock.Take(order.tickets()), replyTo),
            (taken, error) -> {
              if (error == null) {
                return new Decided(order, taken ? "booked" : "sold out");
              } else if (error instanceof RaftRequestException e && !e.mayBeDone()) {
                return new Decided(order, "not booked: " + e.getMessage());
              }
              return new Decided(order, "perhaps booked");
            });
    return this;
  }

  private Behavior<Message> onDecided(Decided decided) {
    decided.order().customer().tell(decided.result());
    return this;
  }
}
