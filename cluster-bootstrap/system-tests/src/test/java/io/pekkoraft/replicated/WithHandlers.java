package io.pekkoraft.replicated;

import java.util.function.UnaryOperator;

/** Adds handlers to a definition, such as a query to a {@link ReplicatedValue}. */
public final class WithHandlers<S> extends Replicated<S> {
  private final S emptyState;
  private final Handlers<S> handlers;

  public WithHandlers(Replicated<S> definition, UnaryOperator<Handlers<S>> more) {
    super(definition.name());
    emptyState = definition.emptyState();
    handlers = more.apply(definition.handlers());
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
