package io.pekkoraft.structures;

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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** Text to values, in the order of the keys. Made by {@link RaftStructures#map}. */
@DoNotInherit
public final class RaftMap<V> {
  private static final byte[] NO_BYTES = {};
  private static final Duration LONGEST = Duration.ofNanos((1L << 62) - 1);

  private final RaftStructures structures;
  private final String prefix;
  private final Codec<V> values;

  RaftMap(RaftStructures structures, String name, Codec<V> values) {
    if (name.isEmpty() || name.indexOf('/') >= 0) {
      throw new IllegalArgumentException("the name of a map has letters and no slash: " + name);
    }
    this.structures = structures;
    this.prefix = name + "/";
    this.values = values;
  }

  /** Linearizable: sees all that anybody was told to be done before. */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> get(String key, Duration timeout) {
    return get(key, ReadConsistency.linearizable(), timeout);
  }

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
   * @return with whether the key was there before
   */
  public CompletionStage<TypedOutcome<Boolean>> put(String key, V value, Duration timeout) {
    return one(step().put(key, value), timeout);
  }

  /**
   * @return with whether the key was there
   */
  public CompletionStage<TypedOutcome<Boolean>> remove(String key, Duration timeout) {
    return one(step().remove(key), timeout);
  }

  private CompletionStage<TypedOutcome<Boolean>> one(Step<V> step, Duration timeout) {
    return step.ask(timeout)
        .thenApply(result -> RaftStructures.map(result, answer -> answer.numbers().get(0) > 0));
  }

  /**
   * Replaces a value by what is made of it, and of nothing newer: asked again with what others have
   * put there meanwhile.
   *
   * @param change given null if the key is absent; may be called several times, by any thread. If
   *     it throws, nothing is changed and the stage fails with that exception
   * @return with the new entry
   */
  public CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      String key, Function<@Nullable V, V> change, Duration timeout) {
    long deadlineNanos = structures.deadlineNanos(timeout);
    return get(key, timeout).thenCompose(read -> update(read, change, deadlineNanos));
  }

  private CompletionStage<TypedOutcome<RaftEntry<V>>> update(
      TypedOutcome<RaftEntry<V>> read, Function<@Nullable V, V> change, long deadlineNanos) {
    if (!(read instanceof TypedOutcome.Answered<RaftEntry<V>> found)) {
      return CompletableFuture.completedFuture(read);
    }
    RaftEntry<V> before = found.answer();
    V value = change.apply(before.value());
    return step()
        .ifUnchanged(before)
        .put(before.key(), value)
        .ask(structures.until(deadlineNanos))
        .thenCompose(
            result ->
                result instanceof TypedOutcome.Answered<Answer> done
                        && done.answer().status() == Status.NOT_MET
                    ? update(RaftStructures.map(done, this::firstEntry), change, deadlineNanos)
                    : CompletableFuture.completedFuture(
                        RaftStructures.map(
                            result,
                            answer ->
                                new RaftEntry<>(
                                    before.key(),
                                    value,
                                    ((TypedOutcome.Answered<Answer>) result).index()))));
  }

  /**
   * Puts a value that is there for as long as this process: the key is removed when the process is
   * cut off for longer than its time to live, or closes its {@link RaftStructures}. So services
   * make themselves known.
   *
   * <p>If another process has registered the key, this waits until that one has released or lost
   * it, and is {@code Rejected} if the timeout is over first. Any other value is replaced. A caller
   * that cancels the stage gives up, as for {@link RaftLock#acquire}.
   *
   * @return with the holding, whose release removes the key. It is also {@linkplain
   *     RaftHolding#lost lost} when anybody changes or removes the key
   */
  public CompletionStage<TypedOutcome<RaftHolding>> register(
      String key, V value, Duration timeout) {
    TypedOutcome<byte[]> written = write(value);
    return written instanceof TypedOutcome.Unanswered<byte[]> failed
        ? refused(failed.why())
        : new Registration(structures, keyOf(key), written.answer(), timeout).begin();
  }

  /** The bytes of a value, or why the request that needs them is rejected. */
  private TypedOutcome<byte[]> write(V value) {
    return UserCode.<TypedOutcome<byte[]>>call(
        () -> new TypedOutcome.Answered<>(0, Objects.requireNonNull(values.toBytes(value))),
        thrown ->
            new TypedOutcome.Unanswered<>(
                new Outcome.Rejected("the value cannot be written: " + thrown)));
  }

  private static <T> CompletionStage<TypedOutcome<T>> refused(Outcome why) {
    return CompletableFuture.completedFuture(new TypedOutcome.Unanswered<>(why));
  }

  /**
   * The entries whose keys begin so, all as they are at one time.
   *
   * @param keyPrefix empty for all
   * @param after begins behind this key; empty: at the first
   */
  public CompletionStage<TypedOutcome<Entries<V>>> entries(
      String keyPrefix, String after, Duration timeout) {
    Query query =
        new Query(Query.Kind.ENTRIES, prefix + keyPrefix, after.isEmpty() ? "" : prefix + after, 0);
    return entries(query, timeout, structures.deadlineNanos(timeout));
  }

  /** Reads again if the epoch changes meanwhile, since the answer could then belong to either. */
  private CompletionStage<TypedOutcome<Entries<V>>> entries(
      Query query, Duration timeout, long deadlineNanos) {
    long before = structures.epoch();
    return structures
        .ask(query, timeout)
        .thenCompose(
            result -> {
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
   * What {@link #entries} finds.
   *
   * @param entries up to 1000, and about 4 MiB
   * @param revision up to where changes are included: {@link #watch} from there
   * @param hasMore whether there are others behind the last
   * @param epoch the {@linkplain io.pekkoraft.api.RaftClient#epoch epoch} that the revision belongs
   *     to; 0 if it is unknown
   */
  @DoNotInherit
  public record Entries<V>(List<RaftEntry<V>> entries, long revision, boolean hasMore, long epoch) {

    /** Entries of an unknown epoch. */
    public Entries(List<RaftEntry<V>> entries, long revision, boolean hasMore) {
      this(entries, revision, hasMore, 0);
    }
  }

  /**
   * Receives the changes of a map. Its methods are called one at a time, and may block. A watch
   * that is not cancelled ends with {@link #forgotten} or {@link #failed}.
   */
  @ApiMayChange
  public interface Watcher<V> {

    /**
     * The next changes, in their order. The changes of one step have the same revision, and come in
     * one call.
     *
     * @param changes with null in place of the value of a key that is gone
     * @param revision up to which they go. To resume later, store this once all of them are
     *     handled, not the revision of a single entry
     * @return completed when they are handled; no method is called until then. If it fails, the
     *     watch ends
     */
    CompletionStage<?> changed(List<RaftEntry<V>> changes, long revision);

    /**
     * The watch has ended because the next changes are not known. Either the watcher has fallen
     * behind, and changes of its map are no longer among the group's last 10,000 changes (or 16
     * MiB), or the group was recovered, restored or formed again. Read the entries, and watch from
     * their revision.
     */
    void forgotten();

    /**
     * The watch has ended without losing a change. It can be {@linkplain WatchFailure#resume
     * resumed}, or started again in another process. The failure has been logged.
     *
     * <p>By default the watch is resumed while the group is only unavailable, and {@link
     * #forgotten} is called if the member is gone or a value cannot be decoded. Nothing is done if
     * the application itself has failed or closed.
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
   * Delivers every change of the keys with a prefix, or ends with an error. The revision is taken
   * to be of the epoch that this process knows now. For a revision that was stored or comes from
   * another process, use {@link #watch(String, long, long, Watcher)}.
   *
   * @param keyPrefix empty for all
   * @param after the revision after which to begin, as {@link Entries#revision} has it
   * @return cancels the watch; the watcher is not told of that
   * @throws IllegalArgumentException if no key can have that prefix, or {@code after} is negative
   */
  public Runnable watch(String keyPrefix, long after, Watcher<V> watcher) {
    return watch(keyPrefix, after == 0 ? 0 : structures.epoch(), after, watcher);
  }

  /**
   * The same from a revision of a given epoch. In another epoch the watcher is told {@link
   * Watcher#forgotten}.
   *
   * @param epoch from {@link Entries#epoch} or {@link WatchFailure#epoch}; 0 accepts any
   */
  public Runnable watch(String keyPrefix, long epoch, long after, Watcher<V> watcher) {
    return new Watch<>(structures, prefix + keyPrefix, epoch, after, this::entry, watcher).begin();
  }

  private RaftEntry<V> entry(Item item) {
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

  /** Of a time to live that has too many, as many as a command can have: 146 years. */
  private static long nanos(Duration timeToLive) {
    if (timeToLive.isNegative()) {
      return -1; // which is refused, however long it was
    }
    return timeToLive.compareTo(LONGEST) < 0 ? timeToLive.toNanos() : LONGEST.toNanos();
  }

  /** Begins a step that changes several keys, if that is how they are. */
  public Step<V> step() {
    return new Step<>(this);
  }

  /**
   * Changes of several keys that happen together, if all conditions hold; else nothing happens.
   * Each key can be changed once. Not for use by several threads.
   */
  @DoNotInherit
  public static final class Step<V> {
    private final RaftMap<V> map;
    private final List<Condition> conditions = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();

    /** The outcome of the whole step if one of its values could not be written. */
    private @Nullable Outcome unwritable;

    private Step(RaftMap<V> map) {
      this.map = map;
    }

    /**
     * If nobody has changed the key since it was read. For a key that was absent this is {@link
     * #ifAbsent}: it also holds if the key was put and removed again in between.
     */
    public Step<V> ifUnchanged(RaftEntry<V> read) {
      return condition(
          read.key(), Condition.Test.REVISION, read.value() == null ? 0 : read.revision(), null);
    }

    public Step<V> ifAbsent(String key) {
      return condition(key, Condition.Test.REVISION, 0, null);
    }

    public Step<V> ifPresent(String key) {
      return condition(key, Condition.Test.PRESENT, 0, null);
    }

    /** If the key has this value: the same bytes. */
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

    public Step<V> put(String key, V value) {
      return put(key, value, Duration.ZERO);
    }

    /**
     * @param timeToLive the key is removed then, unless it is put or renewed before; zero: never
     */
    public Step<V> put(String key, V value, Duration timeToLive) {
      changes.add(map.change(Change.Kind.PUT, key, bytes(value), timeToLive));
      return this;
    }

    /** Lets a key live for so long from now on; it stays as it is, and no watcher is told. */
    public Step<V> renew(String key, Duration timeToLive) {
      changes.add(map.change(Change.Kind.RENEW, key, NO_BYTES, timeToLive));
      return this;
    }

    public Step<V> remove(String key) {
      changes.add(map.change(Change.Kind.REMOVE, key, NO_BYTES, Duration.ZERO));
      return this;
    }

    /**
     * @return with true if the conditions held, and all is done; with false if they did not
     */
    public CompletionStage<TypedOutcome<Boolean>> commit(Duration timeout) {
      return ask(timeout)
          .thenApply(
              result -> RaftStructures.map(result, answer -> answer.status() == Status.DONE));
    }

    CompletionStage<TypedOutcome<Answer>> ask(Duration timeout) {
      if (unwritable != null) {
        return refused(unwritable);
      }
      return map.structures.ask(new Update(List.copyOf(conditions), List.copyOf(changes)), timeout);
    }
  }
}
