package io.pekkoraft.structures;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Release;
import io.pekkoraft.structures.Command.Update;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A fake log that applies commands to the structures immediately. The test controls the log's
 * clock.
 */
final class Log implements CommandContext {
  static final Duration SECOND = Duration.ofSeconds(1);

  Structures structures = new Structures();
  final NavigableMap<String, Duration> timers = new TreeMap<>();
  private Duration time = Duration.ZERO;
  private long index;
  private long session;
  private int version = 1;

  /** Switches the structures to the given version, and returns this log. */
  Log inVersion(int next) {
    version = next;
    structures.useVersion(next);
    return this;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public Duration time() {
    return time;
  }

  /**
   * Returns the version of a state machine that embeds the structures. The structures must ignore
   * it, because they have their own version.
   */
  @Override
  public int version() {
    return 7;
  }

  @Override
  public long session() {
    return session;
  }

  @Override
  public void startTimer(String name, Duration after) {
    timers.put(name, time.plus(after));
  }

  @Override
  public void cancelTimer(String name) {
    timers.remove(name);
  }

  @Override
  public void effect(byte[] content) {
    throw new UnsupportedOperationException("structures have no effects");
  }

  Answer apply(long bySession, Command command) {
    return Layout.answer(apply(bySession, Layout.command(command)));
  }

  byte[] apply(long bySession, byte[] command) {
    index++;
    session = bySession;
    byte[] answer = structures.apply(this, command);
    session = 0;
    return answer;
  }

  Answer update(List<Condition> conditions, Change... changes) {
    return apply(0, new Update(conditions, List.of(changes)));
  }

  Answer put(String key, String value) {
    return update(List.of(), change(Change.Kind.PUT, key, value, 0, false));
  }

  static Change change(
      Change.Kind kind, String key, String value, long timeToLiveNanos, boolean ofSession) {
    return new Change(kind, key, bytes(value), 0, timeToLiveNanos, ofSession);
  }

  static Condition revision(String key, long revision) {
    return new Condition(key, Condition.Test.REVISION, revision, new byte[0]);
  }

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Requests the lock in the given session. If {@code bySession} is 0, the request has no session,
   * and the lock gets a time to live of ten seconds.
   */
  Answer acquire(long bySession, String owner, int permits, Duration wait) {
    long timeToLive = bySession == 0 ? SECOND.multipliedBy(10).toNanos() : 0;
    return apply(bySession, new Acquire("lock", owner, permits, timeToLive, wait.toNanos(), 0));
  }

  Answer release(long bySession, String owner) {
    return apply(bySession, new Release("lock", owner, bySession != 0));
  }

  /** Advances the time, and fires the timers that become due. */
  void elapse(Duration more) {
    Duration until = time.plus(more);
    while (!timers.isEmpty() && timers.firstEntry().getValue().compareTo(until) <= 0) {
      time = timers.firstEntry().getValue();
      index++;
      structures.timer(this, timers.pollFirstEntry().getKey());
    }
    time = until;
  }

  void endSession(long ended) {
    index++;
    structures.sessionEnded(this, ended);
  }

  Answer ask(Query.Kind kind, String text, String after, long number) {
    return Layout.answer(structures.query(Layout.query(new Query(kind, text, after, number))));
  }

  @Nullable String value(String key) {
    byte[] value = ask(Query.Kind.ENTRY, key, "", 0).items().get(0).value();
    return value == null ? null : new String(value, StandardCharsets.UTF_8);
  }

  byte[] snapshot() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      structures.writeSnapshot(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return out.toByteArray();
  }

  /** Replaces the state machine with a new one that is restored from a snapshot. */
  void restart() {
    InputStream in = new ByteArrayInputStream(snapshot());
    structures = new Structures();
    structures.useVersion(version);
    try {
      structures.restore(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
