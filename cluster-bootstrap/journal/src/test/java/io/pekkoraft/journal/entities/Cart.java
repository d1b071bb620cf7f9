package io.pekkoraft.journal.entities;

import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

// docs: begin entity
final class Cart extends EventSourcedBehavior<Cart.Add, String, List<String>> {
  record Add(String item, ActorRef<List<String>> replyTo) {}

  Cart(String id) {
    super(PersistenceId.of("Cart", id));
  }

  @Override
  public List<String> emptyState() {
    return List.of();
  }

  @Override
  public CommandHandler<Add, String, List<String>> commandHandler() {
    return (items, add) -> Effect().persist(add.item()).thenReply(add.replyTo(), now -> now);
  }

  @Override
  public EventHandler<List<String>, String> eventHandler() {
    return (items, item) -> Stream.concat(items.stream(), Stream.of(item)).toList();
  }
}
// docs: end
