package io.pekkoraft.replicated;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.machine.AgendaChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.ToIntFunction;

/**
 * The context of one call of a handler. It checks and collects what the handler asks for, so that a
 * refused command leaves no timer and no effect behind.
 */
final class CollectingContext implements HandlerContext {
  private final Handlers<?> handlers;
  private final SerializedValues values;
  private final int version;
  private final Instant now;
  private final long token;
  private final List<AgendaChange> changes = new ArrayList<>();
  private boolean isOver;

  CollectingContext(
      Handlers<?> handlers, SerializedValues values, int version, Instant now, long token) {
    this.handlers = handlers;
    this.values = values;
    this.version = version;
    this.now = now;
    this.token = token;
  }

  /** Ends the context, and returns what the handler has asked for. */
  List<AgendaChange> end() {
    isOver = true;
    return changes;
  }

  @Override
  public Instant now() {
    return now;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public void startTimer(String name, Duration after, Command<?> command) {
    Objects.requireNonNull(after, "after");
    add(new AgendaChange.StartTimer(stored(name), after, ofTimer(command)));
  }

  @Override
  public void startTimerAt(String name, Instant time, Command<?> command) {
    Objects.requireNonNull(time, "time");
    add(new AgendaChange.StartTimerAt(stored(name), time, ofTimer(command)));
  }

  @Override
  public void cancelTimer(String name) {
    add(new AgendaChange.CancelTimer(stored(name)));
  }

  @Override
  public void effect(Object effect) {
    add(
        new AgendaChange.RequestEffect(
            written("the effect", effect, handlers::versionOfEffect, "onEffect")));
  }

  private byte[] ofTimer(Command<?> command) {
    return written("the timer's command", command, handlers::versionNeededBy, "onCommand");
  }

  /** A member that runs the code of the version in force must be able to handle the value. */
  private byte[] written(String role, Object value, ToIntFunction<Class<?>> since, String method) {
    Class<?> type = Objects.requireNonNull(value, role + " is null").getClass();
    if (!isInForce(since.applyAsInt(type))) {
      throw new IllegalArgumentException(
          "%s %s has no handler in version %d; add one with %s"
              .formatted(role, type.getName(), version, method));
    }
    return values.writeStored(role, value, copy -> isInForce(since.applyAsInt(copy.getClass())));
  }

  private boolean isInForce(int since) {
    return since != 0 && since <= version;
  }

  /** A name often includes a user's text, so one that the table cannot hold stands for its hash. */
  private static String stored(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return bytes.length <= AgendaChange.MAX_NAME_BYTES ? name : "#" + UUID.nameUUIDFromBytes(bytes);
  }

  private void add(AgendaChange change) {
    if (isOver) {
      throw new IllegalStateException("a context is valid only until its handler returns");
    }
    changes.add(change);
  }
}
