package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.replicated.ReplicatedInternals.Origin;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A state that is defined by one function, and replies to each command with the new state. {@link
 * Replicated#of} creates it.
 *
 * @param <C> the type of the commands
 * @param <S> the type of the state
 */
@StableApi
public final class ReplicatedValue<C, S> extends Replicated<S> {
  private final S emptyState;
  private final Handlers<S> handlers;
  final List<Origin> origins;

  ReplicatedValue(String name, S emptyState, Class<C> commandType, BiFunction<S, C, S> handler) {
    this(
        name,
        emptyState,
        with(new Handlers<>(), commandType, handler),
        List.of(origin("of", handler)));
  }

  private ReplicatedValue(String name, S emptyState, Handlers<S> handlers, List<Origin> origins) {
    super(name);
    this.emptyState = Objects.requireNonNull(emptyState, "emptyState");
    this.handlers = handlers;
    this.origins = origins;
  }

  private static Origin origin(String method, Object handler) {
    Set<Class<?>> own = Set.of(Replicated.class, ReplicatedValue.class);
    StackWalker.StackFrame caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
            .walk(
                frames -> frames.filter(one -> !own.contains(one.getDeclaringClass())).findFirst())
            .orElseThrow();
    return new Origin(caller, method, handler);
  }

  /**
   * Returns a copy of this definition that uses a new handler from the given version on. This is
   * meant for a rolling upgrade; see {@link Handlers#fromVersion}.
   *
   * @param version 2 in the first call. In each further call, the version of the previous call, or
   *     that version plus one
   * @param commandType the type of all commands, or the class of a new or changed command
   * @throws IllegalArgumentException if the version is any other number
   */
  public <D extends C> ReplicatedValue<C, S> fromVersion(
      int version, Class<D> commandType, BiFunction<S, D, S> handler) {
    boolean isBegun = version > 1 && version == handlers.newestVersion();
    Handlers<S> earlier = isBegun ? handlers : handlers.fromVersion(version);
    List<Origin> all =
        Stream.concat(origins.stream(), Stream.of(origin("fromVersion", handler))).toList();
    return new ReplicatedValue<>(name(), emptyState, with(earlier, commandType, handler), all);
  }

  @Override
  public ReplicatedValue<C, S> upToVersion(int version) {
    return new ReplicatedValue<>(name(), emptyState, handlers.upTo(version), origins);
  }

  private static <C, S> Handlers<S> with(
      Handlers<S> earlier, Class<C> commandType, BiFunction<S, C, S> handler) {
    Objects.requireNonNull(handler, "handler");
    return earlier.onAny(
        boxed(commandType),
        (state, command) -> {
          S next = handler.apply(state, command);
          return Update.of(next, next);
        });
  }

  /**
   * Replaces a primitive class, such as Scala's {@code classOf[Long]}, with its wrapper class. No
   * command is an instance of a primitive class, so the handler would never match.
   */
  @SuppressWarnings("unchecked") // long.class is a Class<Long>
  private static <C> Class<C> boxed(Class<C> type) {
    return (Class<C>) MethodType.methodType(type).wrap().returnType();
  }

  @Override
  protected S emptyState() {
    return emptyState;
  }

  @Override
  protected Handlers<S> handlers() {
    return handlers;
  }

  @Override
  public ReplicatedValueRef<C, S> ref(ActorSystem<?> system, RaftClient client) {
    return ReplicatedInternals.valueRef(super.ref(system, client));
  }
}
