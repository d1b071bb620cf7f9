package io.pekkoraft.replicated;

import java.util.function.BiFunction;

/** Adds a query to a {@link ReplicatedValue}, which has none of its own. */
public final class WithQuery<S> extends Replicated<S> {
  private final S emptyState;
  private final Handlers<S> handlers;

  public <R, Q extends Query<R>> WithQuery(
      ReplicatedValue<?, S> value, Class<Q> type, BiFunction<S, Q, R> handler) {
    super(value.name());
    emptyState = value.emptyState();
    handlers = value.handlers().onQuery(type, handler);
  }

  @Override
  protected S emptyState() {
    return emptyState;
  }

  @Override
  protected Handlers<S> handlers() {
    return handlers;
  }
}
