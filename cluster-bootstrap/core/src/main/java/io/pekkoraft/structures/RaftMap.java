package io.pekkoraft.structures;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Command.Update;
import io.pekkoraft.values.UnchangedValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * A map from text keys to values that all processes share, sorted by key. Get one from {@link
 * RaftStructures#map}. This class is thread-safe.
 *
 * <pre>{@code
 * RaftMap<String> prices = shared.map("prices", Codec.text());
 * prices.put("tea", "2.50")
 *     .thenCompose(written -> prices.get("tea"))
 *     .thenAccept(read -> System.out.println(read.answer().value()));
 * }</pre>
 *
 * <p>Requests that are under way at the same time take effect in any order. If the codec throws,
 * the request is {@code Rejected} and changes nothing.
 *
 * @param <V> the type of the values
 */
@StableApi
@DoNotInherit
public final class RaftMap<V> {
  private static final byte[] NO_BYTES = {};
  private static final Duration LONGEST = Duration.ofNanos((1L << 62) - 1);

  private final RaftStructures structures;
  private final String name;
  private final String prefix;
  private final Codec<V> values;
  private final Duration defaultTimeout;

  RaftMap(RaftStructures structures, String name, Codec<V> values, Duration defaultTimeout) {
    if (name.isEmpty() || name.indexOf('/') >= 0) {
      throw new IllegalArgumentException(
          "the name of a map must not be empty or contain a slash, but is '" + name + "'");
    }
    this.structures = structures;
    this.name = name;
    this.prefix = name + "/";
    this.values = values;
    this.defaultTimeout = Objects.requireNonNull(defaultTimeout, "timeout");
  }

  /** Returns a view of this map with a different default timeout. This object is not changed. */
  public RaftMap<V> withTimeout(Duration timeout) {
    return new RaftMap<>(structures, name, values, timeout);
  }

  Duration defaultTimeout() {
    return defaultTimeout;
  }

  /**
   * Reads a key. The read is linearizable: it sees every change that was confirmed to any client
   * before this call.
   *
   * @return the entry, whose value is null if the key is absent
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(String key) {
    return get(key, defaultTimeout);
  }

  /** Like {@link #get(String)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(String key, Duration timeout) {
    return get(key, ReadConsistency.linearizable(), timeout);
  }

  /**
   * Reads a key with the given consistency. A weaker one is faster, but may return an older value.
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(String key, ReadConsistency consistency) {
    return get(key, consistency, defaultTimeout);
  }

  /** Like {@link #get(String, ReadConsistency)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(
      String key, ReadConsistency consistency, Duration timeout) {
    return structures
        .ask(new Query(Query.Kind.ENTRY, keyOf(key), "", 0), consistency, timeout)
        .thenApply(result -> RaftStructures.map(result, this::firstEntry));
  }

  private RaftEntry<V> firstEntry(Answer answer) {
    return entry(answer.items().get(0));
  }

  /**
   * Stores a value. It replaces any earlier value of the key, and removes any time to live.
   *
   * @return the new entry
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> put(String key, V value) {
    return step()
        .put(key, value)
        .ask(defaultTimeout)
        .thenApply(result -> written(result, key, value));
  }

  /**
   * Stores a value that the group removes after a time, unless the key is put again or {@linkplain
   * Step#renew renewed} within that time. The key is never removed early, but it can stay longer,
   * for example while the group has no leader.
   *
   * @param timeToLive if it is not positive, the request is {@code Rejected}
   * @return the new entry
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> putExpiring(
      String key, V value, Duration timeToLive) {
    if (timeToLive.isNegative() || timeToLive.isZero()) {
      return refused(
          new Outcome.Rejected("the time to live of a key must be positive, but is " + timeToLive));
    }
    return step()
        .put(key, value, timeToLive)
        .ask(defaultTimeout)
        .thenApply(result -> written(result, key, value));
  }

  /**
   * Stores a value unless the key is present. To give it a time to live as well, use a {@link
   * #step}.
   *
   * @return true if this call stored the value, and false if the key was present
   */
  public CompletionStage<TypedOutcome<Boolean>> putIfAbsent(String key, V value) {
    return step().ifAbsent(key).put(key, value).commit();
  }

  /** The entry that a successful step has written; a null value means that it removed the key. */
  private TypedOutcome<RaftEntry<V>> written(
      TypedOutcome<Answer> result, String key, @Nullable V value) {
    long revision =
        value != null && result instanceof TypedOutcome.Answered<Answer> done ? done.index() : 0;
    return result.map(answer -> new RaftEntry<>(key, value, revision));
  }

  /**
   * Removes a key.
   *
   * @return whether the key was present
   */
  public CompletionStage<TypedOutcome<Boolean>> remove(String key) {
    return remove(key, defaultTimeout);
  }

  /** Like {@link #remove(String)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Boolean>> remove(String key, Duration timeout) {
    return one(step().remove(key), timeout);
  }

  private CompletionStage<TypedOutcome<Boolean>> one(Step<V> step, Duration timeout) {
    return step.ask(timeout)
        .thenApply(result -> RaftStructures.map(result, answer -> answer.numbers().get(0) > 0));
  }

  /**
   * Atomically replaces a value with the result of applying a function to it, like {@link
   * java.util.Map#compute}. The function runs in this process. If another request changes the key
   * before the result is stored, the function is called again with the newer value. That repeats
   * until the result is stored or the timeout expires. The key keeps its lifetime: it still
   * expires, or ends with its session.
   *
   * @param change is given null if the key is absent, and returns null to remove the key. It may be
   *     called several times, on any thread. If it throws, nothing is changed and the stage fails
   *     with that exception
   * @return the new entry, whose value is null if the key was removed
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      String key, Function<@Nullable V, @Nullable V> change) {
    return update(key, change, defaultTimeout);
  }

  /** Like {@link #update(String, Function)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      String key, Function<@Nullable V, @Nullable V> change, Duration timeout) {
    long deadlineNanos = structures.deadlineNanos(timeout);
    return get(key, timeout).thenCompose(read -> update(read, change, deadlineNanos));
  }

  private CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      TypedOutcome<RaftEntry<V>> read,
      Function<@Nullable V, @Nullable V> change,
      long deadlineNanos) {
    if (!(read instanceof TypedOutcome.Answered<RaftEntry<V>> found)) {
      return CompletableFuture.completedFuture(read);
    }
    RaftEntry<V> before = found.answer();
    V value = change.apply(before.value());
    // Do not use ifUnchanged here: if a stored value decodes to null, it would treat the key as
    // absent.
    Step<V> step = step().condition(before.key(), Condition.Test.REVISION, before.revision(), null);
    return (value == null ? step.remove(before.key()) : step.put(before.key(), value))
        .ask(structures.until(deadlineNanos))
        .thenCompose(result ->
            result instanceof TypedOutcome.Answered<Answer> done
                    && done.answer().status() == Status.NOT_MET
                ? update(RaftStructures.map(done, this::firstEntry), change, deadlineNanos)
                : CompletableFuture.completedFuture(written(result, before.key(), value)));
  }

  /**
   * Stores a value that lasts as long as the session of this process, like an ephemeral node in
   * ZooKeeper. The key is removed when this process closes its {@link RaftStructures}, or when the
   * group has not heard from the process for the session's time to live. Services use this to
   * announce themselves.
   *
   * <p>If another process has registered the key, this call waits until that process has released
   * it or its session has ended, and is {@code Rejected} if the timeout ends first. The key of a
   * crashed process lasts for its session's time to live, so a restarted process needs a longer
   * timeout than that. If the key exists but no other process has registered it, its value is
   * replaced without waiting. You can cancel the wait in the same way as the wait for a {@link
   * RaftLock}.
   *
   * @return the holding, whose release removes the key. The holding is {@linkplain RaftHolding#lost
   *     lost} when the session ends, and also when any client changes or removes the key. After an
   *     {@link #update}, the key still ends with the release or the session
   */
  public CompletionStage<TypedOutcome<RaftHolding>> register(String key, V value) {
    return register(key, value, defaultTimeout);
  }

  /** Like {@link #register(String, Object)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<RaftHolding>> register(
      String key, V value, Duration timeout) {
    TypedOutcome<byte[]> written = write(value);
    return written instanceof TypedOutcome.Unanswered<byte[]> failed
        ? refused(failed.why())
        : new Registration(structures, keyOf(key), written.answer(), timeout).begin();
  }

  /** Encodes a value, or returns a rejection. The bytes are copied, since a codec may keep them. */
  private TypedOutcome<byte[]> write(V value) {
    return UserCode.<TypedOutcome<byte[]>>call(
        () -> new TypedOutcome.Answered<>(0, UnchangedValues.toBytes(values, value).clone()),
        thrown ->
            new TypedOutcome.Unanswered<>(
                new Outcome.Rejected("the value cannot be written with this codec: " + thrown)));
  }

  private static <T> CompletionStage<TypedOutcome<T>> refused(Outcome why) {
    return CompletableFuture.completedFuture(new TypedOutcome.Unanswered<>(why));
  }

  /**
   * Reads the first page of the entries whose keys start with a prefix. The read is linearizable,
   * and the page shows the map at one point in time.
   *
   * @param keyPrefix the prefix, or an empty string to include all keys
   */
  public CompletionStage<TypedOutcome<Entries<V>>> entries(String keyPrefix) {
    return entries(keyPrefix, "");
  }

  /**
   * Reads a further page of entries. Each page shows the map at its own point in time.
   *
   * @param after the last key of the previous page, or empty for the first page
   */
  public CompletionStage<TypedOutcome<Entries<V>>> entries(String keyPrefix, String after) {
    return entries(keyPrefix, after, defaultTimeout);
  }

  /** Like {@link #entries(String, String)}, with a timeout for this call. */
  public CompletionStage<TypedOutcome<Entries<V>>> entries(
      String keyPrefix, String after, Duration timeout) {
    Query query =
        new Query(Query.Kind.ENTRIES, prefix + keyPrefix, after.isEmpty() ? "" : prefix + after, 0);
    return entries(query, timeout, structures.deadlineNanos(timeout));
  }

  /**
   * Reads again if the epoch changes during the read, since the answer could then belong to either
   * epoch.
   */
  private CompletionStage<TypedOutcome<Entries<V>>> entries(
      Query query, Duration timeout, long deadlineNanos) {
    long before = structures.epoch();
    return structures
        .ask(query, timeout)
        .thenCompose(result -> {
          long epoch = structures.epoch();
          return before != 0 && before != epoch
              ? entries(query, structures.until(deadlineNanos), deadlineNanos)
              : CompletableFuture.completedFuture(
                  RaftStructures.map(result, answer -> entries(answer, epoch)));
        });
  }

  private Entries<V> entries(Answer answer, long epoch) {
    return new Entries<>(
        answer.items().stream().map(this::entry).toList(),
        answer.numbers().get(1),
        answer.numbers().get(0) > 0,
        epoch);
  }

  /**
   * One page of entries, sorted by key.
   *
   * @param entries at most 1,000 entries, and at most about 4 MiB
   * @param revision the page includes all changes up to this revision. A watch that starts after it
   *     misses nothing
   * @param hasMore whether more entries follow the last one
   * @param epoch the {@linkplain io.pekkoraft.api.RaftClient#epoch epoch} that the revision belongs
   *     to, or 0 if it is unknown
   */
  @DoNotInherit
  public record Entries<V>(
      List<RaftEntry<V>> entries, long revision, boolean hasMore, long epoch) {}

  /**
   * Receives the changes of a map. Its methods are called one at a time, and may block. A watch
   * that is not cancelled ends with {@link #forgotten} or {@link #failed}.
   */
  public interface Watcher<V> {

    /**
     * Receives the next changes, in order. The changes of one step have the same revision, and
     * arrive in one call.
     *
     * @param changes the changed entries. A removed key has the value null
     * @param revision the last revision that these changes cover. To resume later, store this
     *     number once all changes are handled. Do not store the revision of a single entry
     * @return a stage that completes when the changes are handled. No method of the watcher is
     *     called until then. If the stage fails, the watch ends
     */
    CompletionStage<?> changed(List<RaftEntry<V>> changes, long revision);

    /**
     * The watch has ended because the next changes are no longer available. The group keeps only
     * its last 10,000 changes (or 16 MiB), so this happens to a watcher that falls too far behind.
     * It also happens when the group was recovered, restored or formed again. To continue, read the
     * entries again, and start a new watch from their revision.
     */
    void forgotten();

    /**
     * The watch has ended because of a failure, but has missed no change. It can be {@linkplain
     * WatchFailure#resume resumed}, or started again in another process. The failure has been
     * logged.
     *
     * <p>The default implementation resumes the watch if the group is merely unavailable. It calls
     * {@link #forgotten} if the member that served the watch is gone or a value cannot be decoded.
     * It does nothing if the watcher itself has failed, or if the structures or their client were
     * closed.
     */
    default void failed(WatchFailure failure) {
      switch (failure.reason()) {
        case UNAVAILABLE -> failure.resume();
        case MEMBER_GONE, UNREADABLE_VALUE -> forgotten();
        case WATCHER_FAILED, CLOSED -> {}
      }
    }
  }

  /**
   * Watches the keys that start with a prefix. The watcher receives every change to those keys, or
   * is told that the watch has ended. Most programs are simpler with the stream {@link
   * #watch(String)}, which lists the entries first.
   *
   * <p>The revision is assumed to belong to the current epoch. For a revision that was stored or
   * comes from another process, use {@link #watch(String, long, long, Watcher)}.
   *
   * @param keyPrefix the prefix, or an empty string to include all keys
   * @param after the revision after which to begin, usually {@link Entries#revision}
   * @return an action that cancels the watch. The watcher is not notified of the cancellation
   * @throws IllegalArgumentException if no key can have that prefix, or {@code after} is negative
   */
  public Runnable watch(String keyPrefix, long after, Watcher<V> watcher) {
    return watch(keyPrefix, after == 0 ? 0 : structures.epoch(), after, watcher);
  }

  /**
   * Watches from a revision of a given epoch. If the group is in another epoch, {@link
   * Watcher#forgotten} is called.
   *
   * @param epoch from {@link Entries#epoch} or {@link WatchFailure#epoch}; 0 accepts any epoch
   */
  public Runnable watch(String keyPrefix, long epoch, long after, Watcher<V> watcher) {
    return new Watch<>(structures, prefix + keyPrefix, epoch, after, this::decoded, watcher)
        .begin();
  }

  /**
   * Streams the entries whose keys have a prefix, and then every change to those keys. The stream
   * reads from the group only when there is demand. It never completes: it runs until it is
   * cancelled, or fails with a {@link WatchException}. Each materialization lists the entries
   * again, so the source suits {@code RestartSource}.
   *
   * <pre>{@code
   * Map<String, String> copy = new ConcurrentHashMap<>();
   * settings.watch("").runForeach(update -> update.applyTo(copy), system);
   * }</pre>
   *
   * @param keyPrefix the prefix, or an empty string to include all keys
   * @throws IllegalArgumentException if no key can have that prefix
   */
  public Source<MapUpdate<V>, NotUsed> watch(String keyPrefix) {
    return UpdateCursor.entriesAndChanges(structures, keyOf(keyPrefix), this::decoded);
  }

  /**
   * Like {@link #watch(String)}, but does not list the existing entries first. The stream continues
   * after an update that was handled earlier, in this process or in another one.
   *
   * @param epoch from {@link MapUpdate#epoch}
   * @param after from {@link MapUpdate#revision}
   * @throws IllegalArgumentException if no key can have that prefix, or {@code after} is negative
   */
  public Source<MapUpdate<V>, NotUsed> changes(String keyPrefix, long epoch, long after) {
    return UpdateCursor.changes(structures, keyOf(keyPrefix), this::decoded, epoch, after);
  }

  /** Decodes an item, and names its key if the codec fails. A watch adds the key by itself. */
  private RaftEntry<V> entry(Item item) {
    return UserCode.call(
        () -> decoded(item),
        thrown -> {
          throw new IllegalArgumentException(
              "the stored value cannot be read with this codec: key '%s', %s"
                  .formatted(item.key(), thrown),
              thrown);
        });
  }

  private RaftEntry<V> decoded(Item item) {
    byte[] value = item.value();
    return new RaftEntry<>(
        item.key().substring(prefix.length()),
        value == null ? null : values.fromBytes(value),
        item.revision());
  }

  String keyOf(String key) {
    return prefix + Objects.requireNonNull(key, "key");
  }

  private Change change(Change.Kind kind, String key, byte[] value, Duration timeToLive) {
    return new Change(kind, keyOf(key), value, 0, nanos(timeToLive), false);
  }

  /** Converts a time to live, capped at the 146 years that a command can encode. */
  private static long nanos(Duration timeToLive) {
    if (timeToLive.isNegative()) {
      return -1; // rejected later; toNanos could overflow
    }
    return timeToLive.compareTo(LONGEST) < 0 ? timeToLive.toNanos() : LONGEST.toNanos();
  }

  /** Starts a transaction that changes several keys of this map atomically, if conditions hold. */
  public Step<V> step() {
    return new Step<>(this);
  }

  /**
   * A transaction on one map. If all its conditions hold, all its changes happen atomically.
   * Otherwise nothing happens. Nothing is sent before {@link #commit()}.
   *
   * <pre>{@code
   * prices.step().ifValue("tea", "2.50").put("tea", "2.70").remove("coffee").commit();
   * }</pre>
   *
   * <p>A step can change each key only once. This class is not thread-safe.
   */
  @DoNotInherit
  public static final class Step<V> {
    private final RaftMap<V> map;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();

    /** The keys whose put has asked for no expiry. */
    private final Set<String> permanent = new HashSet<>();

    /** The outcome of the whole step if one of its values could not be written. */
    private @Nullable Outcome unwritable;

    private Step(RaftMap<V> map) {
      this.map = map;
    }

    /**
     * Requires that the key has not changed since it was read. For a key that was absent, this is
     * the same as {@link #ifAbsent}, so the condition also holds if the key was put and removed
     * again in between.
     */
    public Step<V> ifUnchanged(RaftEntry<V> read) {
      return condition(
          read.key(), Condition.Test.REVISION, read.value() == null ? 0 : read.revision(), null);
    }

    /** Requires that the key is absent. */
    public Step<V> ifAbsent(String key) {
      return condition(key, Condition.Test.REVISION, 0, null);
    }

    /** Requires that the key is present. */
    public Step<V> ifPresent(String key) {
      return condition(key, Condition.Test.PRESENT, 0, null);
    }

    /**
     * Requires that the key has this value. Values are compared as in {@link
     * RaftReference#compareAndSet(Object, Object)}.
     */
    public Step<V> ifValue(String key, V value) {
      return condition(key, Condition.Test.VALUE, 0, value);
    }

    private Step<V> condition(String key, Condition.Test test, long revision, @Nullable V value) {
      conditions.add(
          new Condition(map.keyOf(key), test, revision, value == null ? NO_BYTES : bytes(value)));
      return this;
    }

    private byte[] bytes(V value) {
      TypedOutcome<byte[]> written = map.write(value);
      if (written instanceof TypedOutcome.Unanswered<byte[]> failed) {
        unwritable = failed.why();
        return NO_BYTES;
      }
      return written.answer();
    }

    /**
     * Stores a value. If this step has a condition on the key, the key keeps its lifetime: it still
     * expires, or ends with its session. Otherwise it stays until it is removed.
     */
    public Step<V> put(String key, V value) {
      changes.add(map.change(Change.Kind.PUT, key, bytes(value), Duration.ZERO));
      return this;
    }

    /**
     * Stores a value that expires.
     *
     * @param timeToLive the key is removed after this time, unless it is put again or renewed
     *     first. Zero means that the key never expires
     */
    public Step<V> put(String key, V value, Duration timeToLive) {
      changes.add(map.change(Change.Kind.PUT, key, bytes(value), timeToLive));
      if (timeToLive.isZero()) {
        permanent.add(map.keyOf(key));
      }
      return this;
    }

    /**
     * Gives a key a new time to live, counted from now. Zero means that the key never expires. Its
     * value and revision stay the same, and watchers are not told. An absent key stays absent.
     */
    public Step<V> renew(String key, Duration timeToLive) {
      changes.add(map.change(Change.Kind.RENEW, key, NO_BYTES, timeToLive));
      return this;
    }

    /** Removes a key if it is present. */
    public Step<V> remove(String key) {
      changes.add(map.change(Change.Kind.REMOVE, key, NO_BYTES, Duration.ZERO));
      return this;
    }

    /**
     * Sends the step to the group.
     *
     * @return true if the conditions held and all changes were made, and false if a condition did
     *     not hold
     */
    public CompletionStage<TypedOutcome<Boolean>> commit() {
      return commit(map.defaultTimeout);
    }

    /** Like {@link #commit()}, with a timeout for this call. */
    public CompletionStage<TypedOutcome<Boolean>> commit(Duration timeout) {
      return unwritable != null
          ? refused(unwritable)
          : StepCommit.of(map.structures, map.values, command(), timeout);
    }

    CompletionStage<TypedOutcome<Answer>> ask(Duration timeout) {
      return unwritable != null ? refused(unwritable) : map.structures.ask(command(), timeout);
    }

    /** A tested key would keep its lifetime, so "never" is sent as the longest time to live. */
    private Update command() {
      Set<String> tested = new Update(conditions, changes).testedKeys();
      List<Change> sent = new ArrayList<>(changes);
      sent.replaceAll(put ->
          permanent.contains(put.key()) && tested.contains(put.key())
              ? new Change(put.kind(), put.key(), put.value(), 0, LONGEST.toNanos(), false)
              : put);
      return new Update(List.copyOf(conditions), List.copyOf(sent));
    }
  }
}
