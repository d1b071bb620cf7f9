package io.pekkoraft.replicated;

/** A definition without its later versions; see {@link Replicated#upToVersion}. */
final class EarlierVersion<S> extends Replicated<S> {
  final Replicated<S> whole;
  private final Handlers<S> handlers;

  EarlierVersion(Replicated<S> definition, int version) {
    super(definition.name());
    this.whole = definition instanceof EarlierVersion<S> earlier ? earlier.whole : definition;
    this.handlers = definition.handlers().upTo(version);
  }

  @Override
  protected S emptyState() {
    return whole.emptyState();
  }

  @Override
  protected Handlers<S> handlers() {
    return handlers;
  }

  @Override
  protected boolean appliesQuickly() {
    return whole.appliesQuickly();
  }
}
