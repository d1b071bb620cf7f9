package io.pekkoraft.replicated;

import io.pekkoraft.annotation.StableApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of a {@link Replicated} state. Each handler is registered for one class of commands
 * or queries. Begin with {@link Replicated#newHandlers}. Each method returns a new instance.
 *
 * <p>A handler also serves the subclasses of its class. If several handlers of one version match,
 * the one that was added first is used.
 *
 * @param <S> the type of the state
 */
@StableApi
public final class Handlers<S> {

  /** One handler. The function returns an {@link Update} for a command, and a reply for a query. */
  record Entry<S, T>(Class<?> type, int version, BiFunction<S, Object, T> function) {}

  private final List<Entry<S, Update<S, ?>>> commands;
  private final List<Entry<S, Object>> queries;
  private final int version;

  Handlers() {
    this(List.of(), List.of(), 1);
  }

  private Handlers(
      List<Entry<S, Update<S, ?>>> commands, List<Entry<S, Object>> queries, int version) {
    this.commands = commands;
    this.queries = queries;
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

  /** Like {@link #onCommand}, for a class that need not implement {@link Command}. */
  <C> Handlers<S> onAny(Class<C> type, BiFunction<S, C, Update<S, ?>> handler) {
    Entry<S, Update<S, ?>> entry =
        new Entry<>(type, version, (state, command) -> handler.apply(state, type.cast(command)));
    return new Handlers<>(with(commands, entry), queries, version);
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
    Entry<S, Object> entry =
        new Entry<>(type, 1, (state, query) -> handler.apply(state, type.cast(query)));
    return new Handlers<>(commands, with(queries, entry), version);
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
    return new Handlers<>(commands, queries, next);
  }

  private static <S, T> List<Entry<S, T>> with(List<Entry<S, T>> present, Entry<S, T> added) {
    Objects.requireNonNull(added.type(), "type");
    for (Entry<S, T> entry : present) {
      if (entry.type() == added.type() && entry.version() == added.version()) {
        throw new IllegalArgumentException(added.type().getName() + " has two handlers");
      }
    }
    List<Entry<S, T>> all = new ArrayList<>(present);
    all.add(added);
    return all;
  }

  int newestVersion() {
    return version;
  }

  /** The classes of all commands and queries. */
  Stream<Class<?>> types() {
    return Stream.concat(commands.stream(), queries.stream()).map(Entry::type);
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
    Entry<S, ?> found = null;
    for (Entry<S, ?> entry : commands) {
      if (entry.type().isAssignableFrom(command) && (found == null || isNarrower(entry, found))) {
        found = entry;
      }
    }
    return found == null ? 0 : found.version();
  }

  private static boolean isNarrower(Entry<?, ?> entry, Entry<?, ?> than) {
    return entry.type() != than.type() && than.type().isAssignableFrom(entry.type());
  }

  /** Returns the command's handler in the given version, or null if there is none. */
  @Nullable Entry<S, Update<S, ?>> ofCommand(Object command, int activeVersion) {
    return newest(commands, command, activeVersion);
  }

  @Nullable Entry<S, Object> ofQuery(Object query) {
    return newest(queries, query, 1);
  }

  private static <S, T> @Nullable Entry<S, T> newest(
      List<Entry<S, T>> entries, Object message, int activeVersion) {
    Entry<S, T> found = null;
    for (Entry<S, T> entry : entries) {
      if (entry.version() <= activeVersion
          && (found == null || entry.version() > found.version())
          && entry.type().isInstance(message)) {
        found = entry;
      }
    }
    return found;
  }
}
