package io.pekkoraft.singleton;

import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;

/** An entity whose commands are the names of items. It stores each name as an event. */
final class Order extends EventSourcedBehavior<String, String, Integer> {
  Order() {
    super(PersistenceId.of("Order", "7"));
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<String, String, Integer> commandHandler() {
    return (count, item) -> Effect().persist(item);
  }

  @Override
  public EventHandler<Integer, String> eventHandler() {
    return (count, item) -> count + 1;
  }
}
