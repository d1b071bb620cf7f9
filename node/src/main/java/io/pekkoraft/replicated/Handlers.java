package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.machine.UsesAgenda;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of a {@link Replicated} state. Each handler is registered for one class of commands,
 * queries or effects. Begin with {@link Replicated#newHandlers}. Each method returns a new
 * instance.
 *
 * <p>A handler also serves the subclasses of its class. If several handlers of one version match,
 * the one that was added first is used.
 *
 * @param <S> the type of the state
 */
@StableApi
public final class Handlers<S> {

  /** The function of a command. The context is null until a version uses it. */
  @FunctionalInterface
  interface OfCommand<S> {
    Update<S, ?> apply(S state, Object command, @Nullable HandlerContext context);
  }

  /** One handler, which is in force from the given version on. */
  record Entry<F>(Class<?> type, int version, boolean usesContext, F function) {}

  private final List<Entry<OfCommand<S>>> commands;
  private final List<Entry<BiFunction<S, Object, Object>>> queries;
  private final List<Entry<EffectHandler<Object>>> effects;
  private final int version;

  Handlers() {
    this(List.of(), List.of(), List.of(), 1);
  }

  private Handlers(
      List<Entry<OfCommand<S>>> commands,
      List<Entry<BiFunction<S, Object, Object>>> queries,
      List<Entry<EffectHandler<Object>>> effects,
      int version) {
    this.commands = commands;
    this.queries = queries;
    this.effects = effects;
    this.version = version;
  }

  /**
   * Adds the handler of a command. Every member runs it for every such command, so its result must
   * depend only on the state and the command.
   *
   * <p>To refuse a command, return {@link Update#refuse}. A refusal does not undo a change in
   * place, so the caller is told that nothing was done only if the member has seen that the state
   * is unchanged. The handler may also refuse without a typed reason, by throwing an {@link
   * IllegalArgumentException} or an {@link IllegalStateException}. An exception of another type, or
   * from the JDK or a library, is a bug: it is logged, and any changes in place remain.
   *
   * <p>Some failures might occur on only one member. Such a failure stops that member, so that its
   * state does not diverge from that of the others. These failures are an {@link Error}, a missing
   * class, an interrupt, and a {@link ClassCastException} after the state was read from a snapshot.
   *
   * @throws IllegalArgumentException if the class has a handler in this version already
   */
  public <R, C extends Command<R>> Handlers<S> onCommand(
      Class<C> type, BiFunction<S, C, Update<S, R>> handler) {
    return onAny(type, Objects.requireNonNull(handler, "handler")::apply);
  }

  /**
   * Like {@link #onCommand(Class, BiFunction)}, for a handler that also gets the time, and can
   * start timers and request effects. In a running group, add the first such handler after {@link
   * #fromVersion}.
   */
  public <R, C extends Command<R>> Handlers<S> onCommand(
      Class<C> type, ContextHandler<S, C, R> handler) {
    Objects.requireNonNull(handler, "handler");
    return withCommand(
        type,
        true,
        (state, command, context) ->
            handler.apply(state, type.cast(command), Objects.requireNonNull(context)));
  }

  /** Like {@link #onCommand(Class, BiFunction)}, for a class that need not be a {@link Command}. */
  <C> Handlers<S> onAny(Class<C> type, BiFunction<S, C, Update<S, ?>> handler) {
    return withCommand(
        type, false, (state, command, _) -> handler.apply(state, type.cast(command)));
  }

  private Handlers<S> withCommand(Class<?> type, boolean usesContext, OfCommand<S> function) {
    Entry<OfCommand<S>> entry = new Entry<>(type, version, usesContext, function);
    return new Handlers<>(with(commands, entry), queries, effects, version);
  }

  /**
   * Adds the handler of an effect, which command handlers can then {@linkplain
   * HandlerContext#effect request}. It need not be deterministic, and you may edit it without a new
   * version. It must not use the state, so put all that it needs into the effect.
   *
   * @throws IllegalArgumentException if the class has a handler in this version already
   */
  public <E> Handlers<S> onEffect(Class<E> type, EffectHandler<E> handler) {
    Objects.requireNonNull(handler, "handler");
    Entry<EffectHandler<Object>> entry =
        new Entry<>(type, version, false, (effect, id) -> handler.run(type.cast(effect), id));
    return new Handlers<>(commands, queries, with(effects, entry), version);
  }

  /**
   * Adds the handler of a query. Only the member that is asked runs it, between two commands. It
   * must not change the state. A member that notices such a change rebuilds its state, and refuses
   * the class of that query until it restarts. If the handler throws an exception, that read fails.
   *
   * @throws IllegalArgumentException if the class has a handler already
   */
  public <R, Q extends Query<R>> Handlers<S> onQuery(Class<Q> type, BiFunction<S, Q, R> handler) {
    Objects.requireNonNull(handler, "handler");
    Entry<BiFunction<S, Object, Object>> entry =
        new Entry<>(type, 1, false, (state, query) -> handler.apply(state, type.cast(query)));
    return new Handlers<>(commands, with(queries, entry), effects, version);
  }

  /**
   * Begins the command handlers of the next version, for a rolling upgrade. The handlers before the
   * first call of this method are version 1.
   *
   * <p>The group switches to a version when all members support it, and all members switch at the
   * same log entry. Until then, existing commands use their earlier handlers. A new command waits
   * for the switch, and fails if it times out first. A command counts as new if the first handler
   * for its class is added in this version, even if an earlier version has a handler for an
   * interface that the class implements.
   *
   * <p>Keep the earlier handlers, because a member applies old commands again when it restarts. A
   * new group starts with the newest version that all its members support.
   *
   * @param next 2 in the first call, 3 in the second, and so on
   * @throws IllegalArgumentException if {@code next} is any other number
   */
  public Handlers<S> fromVersion(int next) {
    if (next != version + 1) {
      throw new IllegalArgumentException(
          "the version after %d is %d, not %d".formatted(version, version + 1, next));
    }
    return new Handlers<>(commands, queries, effects, next);
  }

  /** Returns these handlers without the versions after the given one. */
  Handlers<S> upTo(int last) {
    if (last < 1 || last > version) {
      throw new IllegalArgumentException(noSuchVersion(last));
    }
    return new Handlers<>(upTo(commands, last), queries, upTo(effects, last), last);
  }

  private static <F> List<Entry<F>> upTo(List<Entry<F>> entries, int last) {
    return entries.stream().filter(entry -> entry.version() <= last).toList();
  }

  String noSuchVersion(int wanted) {
    return "the definition has the versions 1 to %d, and no version %d".formatted(version, wanted);
  }

  private static <F> List<Entry<F>> with(List<Entry<F>> present, Entry<F> added) {
    Objects.requireNonNull(added.type(), "type");
    for (Entry<F> entry : present) {
      if (entry.type() == added.type() && entry.version() == added.version()) {
        throw new IllegalArgumentException(added.type().getName() + " has two handlers");
      }
    }
    List<Entry<F>> all = new ArrayList<>(present);
    all.add(added);
    return all;
  }

  int newestVersion() {
    return version;
  }

  /** Returns the first version with a handler that uses the context. */
  int agendaVersion() {
    return commands.stream()
        .filter(Entry::usesContext)
        .mapToInt(Entry::version)
        .min()
        .orElse(UsesAgenda.NEVER);
  }

  /** The classes of all commands, queries and effects. */
  Stream<Class<?>> types() {
    return Stream.of(commandTypes(), queryTypes(), effectTypes()).flatMap(List::stream);
  }

  List<Class<?>> effectTypes() {
    return effects.stream().<Class<?>>map(Entry::type).distinct().toList();
  }

  List<Class<?>> commandTypes() {
    return commands.stream().<Class<?>>map(Entry::type).distinct().toList();
  }

  List<Class<?>> queryTypes() {
    return queries.stream().<Class<?>>map(Entry::type).toList();
  }

  /**
   * Returns the first version with a handler for the command's most specific type, or 0 if it has
   * no handler. If an earlier version has a handler for an interface of the command, that version
   * does not count, because its members may lack the command's class.
   */
  int versionNeededBy(Class<?> command) {
    return firstVersion(commands, command);
  }

  /** Like {@link #versionNeededBy}, for an effect. */
  int versionOfEffect(Class<?> effect) {
    return firstVersion(effects, effect);
  }

  private static <F> int firstVersion(List<Entry<F>> entries, Class<?> type) {
    Entry<F> found = null;
    for (Entry<F> entry : entries) {
      if (entry.type().isAssignableFrom(type) && (found == null || isNarrower(entry, found))) {
        found = entry;
      }
    }
    return found == null ? 0 : found.version();
  }

  private static boolean isNarrower(Entry<?> entry, Entry<?> than) {
    return entry.type() != than.type() && than.type().isAssignableFrom(entry.type());
  }

  /** Returns the command's handler in the given version, or null if there is none. */
  @Nullable Entry<OfCommand<S>> ofCommand(Object command, int activeVersion) {
    return newest(commands, command, activeVersion);
  }

  @Nullable Entry<BiFunction<S, Object, Object>> ofQuery(Object query) {
    return newest(queries, query, 1);
  }

  @Nullable Entry<EffectHandler<Object>> ofEffect(Object effect, int activeVersion) {
    return newest(effects, effect, activeVersion);
  }

  private static <F> @Nullable Entry<F> newest(
      List<Entry<F>> entries, Object message, int activeVersion) {
    Entry<F> found = null;
    for (Entry<F> entry : entries) {
      if (entry.version() <= activeVersion
          && (found == null || entry.version() > found.version())
          && entry.type().isInstance(message)) {
        found = entry;
      }
    }
    return found;
  }
}
