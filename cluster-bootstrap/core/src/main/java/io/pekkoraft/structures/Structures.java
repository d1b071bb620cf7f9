package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.CapturableMap;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.UnsupportedVersionException;
import io.pekkoraft.machine.LeavesArraysAlone;
import io.pekkoraft.machine.RunningQuery;
import io.pekkoraft.structures.Claims.Claimant;
import io.pekkoraft.structures.Command.Acquire;
import io.pekkoraft.structures.Command.Release;
import io.pekkoraft.structures.Command.Renew;
import io.pekkoraft.structures.Command.Update;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/**
 * The state machine that stores the maps and locks of {@link RaftStructures}. Start a group with a
 * new instance in each member's process:
 *
 * <pre>{@code
 * Structures state = new Structures();
 * RaftGroup group = PekkoRaft.get(system).start("shared", state);
 * }</pre>
 *
 * <p>Alternatively, your own state machine can contain an instance, so that one group stores both
 * your state and the structures. Your state machine must then return true from {@code usesTime},
 * and forward all calls of {@code timer} and {@code sessionEnded} to the instance. It must forward
 * the commands and queries for which {@link #owns} is true. It must also include the instance in
 * its snapshot; {@link #restore} reads exactly the bytes that {@link #writeSnapshot} wrote. The
 * contained instance stays at version 1 until you call {@link #useVersion}.
 */
@StableApi
@DoNotInherit
public final class Structures implements StateMachine, LeavesArraysAlone {
  private static final String TIMER = "pekko-raft.structures";

  private final Set<String> touched = new HashSet<>();
  private final Changes changes = new Changes();
  private final HeldPolls polls = new HeldPolls();
  private volatile Entries entries = new Entries(touched::add);
  private Claims claims = new Claims(name -> touched.add(Changes.lock(name)));

  /** The index of the last log entry that changed a key or a lock. */
  private long changed;

  private volatile long bytes;
  private volatile int claimCount;
  private volatile long claimBytes;
  private volatile Rules rules = new Rules(1);

  /** Returns whether a command or a query is meant for this state machine. */
  public static boolean owns(byte[] command) {
    return command.length > 0 && command[0] == Layout.MAGIC;
  }

  /** Returns the registry of this process's watches and lock waiters. */
  @InternalApi
  public Changes changes() {
    return changes;
  }

  /** Returns whether no key or lock has changed since this instance was created or cleared. */
  public boolean isNew() {
    return changed == 0;
  }

  /** Returns roughly how much memory the keys and values take. Any thread may call this. */
  public long bytes() {
    return bytes;
  }

  /** Returns the current memory usage. Thread-safe. */
  @InternalApi
  public StructuresUsage usage() {
    CapturableMap<?, ?> map = entries.entries;
    return new StructuresUsage(map.weight() + claimBytes, map.keptWeight(), bytes, claimCount);
  }

  /** Returns how many additional bytes of heap the update would use. Thread-safe. */
  @InternalApi
  public long growth(Update update) {
    return update.changes().stream().mapToLong(entries::growth).sum();
  }

  /** The first keys with the prefix, at most as many as one {@link Update} can change. */
  @InternalApi
  public List<String> firstKeys(String prefix) {
    return entries.entries.asMap().tailMap(prefix, true).keySet().stream()
        .takeWhile(key -> key.startsWith(prefix))
        .limit(StructuresLimits.MAX_PARTS)
        .toList();
  }

  /**
   * Returns whether, in the active version, a release can name the fencing token of its grant.
   * Thread-safe.
   */
  @InternalApi
  public boolean releasesByToken() {
    return rules.releasesByToken();
  }

  @Override
  public int newestVersion() {
    return Rules.NEWEST;
  }

  /**
   * Sets the version of the rules by which commands are applied. Version 2 differs from version 1
   * in four ways: the number of permits is fixed while a lock has holders, a repeated request for a
   * lock never shortens the grant, a release can name the fencing token of its grant, and answers
   * are smaller. In version 3, a write with a condition on its key keeps the key's lifetime.
   *
   * <p>If your state machine contains this one, switch to version 3 as follows. Raise your own
   * newest version by one, say to 5, and call {@code structures.useVersion(version >= 5 ? 3 : 1)}
   * from your own {@code useVersion}. Your existing versions must keep their mapping. Otherwise old
   * log entries would be replayed under different rules.
   */
  @Override
  public void useVersion(int version) {
    rules = new Rules(version);
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException("structures need to know the time of a command");
  }

  /**
   * Applies a command. A malformed command changes nothing, and all members answer it with the same
   * refusal.
   */
  @Override
  public byte[] apply(CommandContext context, byte[] bytes) {
    Command command;
    try {
      command = Layout.command(bytes, rules);
    } catch (UnsupportedVersionException newer) {
      throw newer; // guessing the command's meaning would make this member diverge
    } catch (MalformedBytesException malformed) {
      return Layout.answer(Answer.refused(String.valueOf(malformed.getMessage())));
    }
    return Layout.answer(step(context, () -> answer(context, command)));
  }

  private Answer answer(CommandContext context, Command command) {
    long now = context.time().toNanos();
    if (command instanceof Update update) {
      return entries.update(rules, context.index(), now, context.session(), update);
    }
    if (command instanceof Acquire acquire) {
      return claims.acquire(rules, context.index(), now, context.session(), acquire);
    }
    if (command instanceof Renew renew) {
      Claimant by = new Claimant(renew.name(), 0, renew.owner());
      return claims.renew(rules, now, by, renew.timeToLiveNanos());
    }
    Release release = (Release) command;
    long session = release.ofSession() ? context.session() : 0;
    Claimant by = new Claimant(release.name(), session, release.owner());
    return release.token() == 0
        ? claims.release(context.index(), now, by)
        : claims.release(context.index(), now, by, release.token());
  }

  @Override
  public void timer(CommandContext context, String name) {
    if (name.equals(TIMER)) {
      step(context, () -> Answer.of(Answer.Status.DONE));
      startTimer(context); // a timer fires only once
    }
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    step(
        context,
        () -> {
          entries.sessionEnded(context.index(), session);
          claims.sessionEnded(context.index(), context.time().toNanos(), session);
          return Answer.of(Answer.Status.DONE);
        });
  }

  /**
   * Applies a change. Overdue keys, grants and lock waiters are expired first, because the timer
   * may fire late.
   */
  private Answer step(CommandContext context, Supplier<Answer> change) {
    long dueBefore = nextEnd();
    entries.expire(context.index(), context.time().toNanos());
    claims.expire(context.index(), context.time().toNanos());
    Answer answer = change.get();
    publishUsage();
    changes.applied(context.index());
    if (nextEnd() != dueBefore) {
      startTimer(context);
    }
    if (!touched.isEmpty()) {
      changed = context.index();
      changes.tell(changed, touched);
      polls.changed(changed, touched);
      touched.clear();
    }
    return answer;
  }

  private void publishUsage() {
    bytes = entries.bytes();
    claimCount = claims.count();
    claimBytes = claims.heapBytes();
  }

  private long nextEnd() {
    return Math.min(entries.nextEnd(), claims.nextEnd());
  }

  private void startTimer(CommandContext context) {
    long next = nextEnd();
    if (next == ExpiryIndex.NEVER) {
      context.cancelTimer(TIMER);
    } else {
      context.startTimer(TIMER, Duration.ofNanos(next).minus(context.time()));
    }
  }

  @Override
  public byte[] query(byte[] query) {
    return Layout.answer(answer(query, StructuresLimits.MAX_ANSWER_BYTES));
  }

  /**
   * Returns the answer to a query without encoding it. The answer shares its values with the state.
   *
   * @param pageBytes the size limit for a page of entries or events
   */
  @InternalApi
  public Answer answer(byte[] encoded, int pageBytes) {
    Query query = Layout.query(encoded);
    RunningQuery running = RunningQuery.current();
    if (running != null) { // each waiter begins with a query
      running.reportWaiters(changes::isAwaited);
    }
    return switch (query.kind()) {
      case ENTRY -> entries.entry(query.text());
      case ENTRIES -> entries.entries(query.text(), query.after(), changed, pageBytes);
      case EVENTS -> entries.events(query.text(), query.number(), changed, pageBytes);
      case LOCK ->
          claims.state(
              new Claimant(query.text(), query.number(), query.after()),
              StructuresLimits.MAX_ITEMS);
      case CHANGED -> polls.answer(query);
    };
  }

  // --- snapshots

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    new Snapshot(entries, claims, changed).write(out);
  }

  @Override
  public CapturedState capture() {
    try {
      return new Snapshot(entries, claims, changed).capture();
    } catch (IOException e) {
      throw new UncheckedIOException("unexpected failure while writing to memory", e);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    Entries restoredEntries = new Entries(touched::add);
    Claims restoredClaims = new Claims(name -> touched.add(Changes.lock(name)));
    replace(Snapshot.read(in, restoredEntries, restoredClaims, entries));
  }

  /**
   * Removes all keys and locks. An enclosing state machine calls this method when it restores an
   * old snapshot that has no structures.
   */
  public void clear() {
    replace(
        new Snapshot(
            new Entries(touched::add), new Claims(name -> touched.add(Changes.lock(name))), 0));
  }

  private void replace(Snapshot state) {
    entries = state.entries();
    claims = state.claims();
    changed = state.changed();
    publishUsage();
    touched.clear();
    changes.tellAll(changed);
    polls.replaced(changed);
  }
}
