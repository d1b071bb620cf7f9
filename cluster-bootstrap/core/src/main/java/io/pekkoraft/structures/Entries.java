package io.pekkoraft.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.CapturableMap;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The sorted key-value store behind maps, counters and references. Each key has a revision, which
 * is the log index of its last change. A bounded history of changes is kept for watches.
 */
final class Entries {
  private static final long OVERHEAD_BYTES = 200;

  /** The heap overhead of an entry. Entries that can expire add {@link #END_OBJECT_BYTES}. */
  private static final long OBJECT_BYTES = 140;

  private static final long END_OBJECT_BYTES = 100;

  /**
   * @param session the session that owns the key, or 0
   * @param endNanos when the key expires, on the clock of the replicated log
   */
  @SuppressWarnings("ArrayRecordComponent") // these records are never compared
  record Entry(byte[] value, long revision, long session, long endNanos) {}

  final CapturableMap<String, Entry> entries = new CapturableMap<>(Entries::heapBytes);

  /**
   * The history of changes, by revision. The changes of one revision are in their original order.
   */
  final NavigableMap<Long, List<Item>> events = new TreeMap<>();

  /** Changes up to this revision may have been dropped from the history. */
  long forgotten;

  private final ForgottenChanges forgottenOfMaps = new ForgottenChanges();

  private final ExpiryIndex<String> ends = new ExpiryIndex<>();
  private final Consumer<String> changed;
  private long bytes;
  private int eventCount;
  private long eventBytes;

  /**
   * @param changed receives each changed key
   */
  Entries(Consumer<String> changed) {
    this.changed = changed;
  }

  long bytes() {
    return bytes;
  }

  long nextEnd() {
    return ends.next();
  }

  void expire(long index, long nowNanos) {
    ends.until(nowNanos).forEach(key -> remove(index, key));
  }

  void sessionEnded(long index, long session) {
    ends.of(session).forEach(key -> remove(index, key));
  }

  /** Applies an update atomically. */
  Answer update(Rules rules, long index, long nowNanos, long session, Command.Update asked) {
    if (!asked.conditions().stream().allMatch(this::holds)) {
      return notMet(
          asked.conditions(), rules.answersWithValues(asked.conditions().size(), session));
    }
    List<Entry> after = new ArrayList<>();
    Set<String> kept = rules.keepsLifetimes() ? asked.testedKeys() : Set.of();
    long more = 0;
    for (Change change : asked.changes()) {
      Entry before = entries.get(change.key());
      Entry next;
      try {
        next = after(change, before, kept.contains(change.key()), index, nowNanos, session);
      } catch (IllegalArgumentException wrong) {
        return Answer.refused(String.valueOf(wrong.getMessage()));
      }
      after.add(next);
      more += bytes(change.key(), next) - bytes(change.key(), before);
    }
    if (more > 0 && bytes + more > StructuresLimits.MAX_BYTES) {
      return Answer.refused(
          "there is no room for it: keys and values have " + StructuresLimits.MAX_BYTES + " bytes");
    }
    List<Long> numbers = new ArrayList<>();
    for (int i = 0; i < after.size(); i++) {
      Change change = asked.changes().get(i);
      Entry next = after.get(i);
      Entry before = set(change.key(), next);
      if (change.kind() != Change.Kind.RENEW && (next != null || before != null)) {
        remember(index, new Item(change.key(), next == null ? null : next.value, index));
      }
      numbers.add(
          change.kind() == Change.Kind.ADD && next != null
              ? number(change.key(), next)
              : before == null ? 0L : 1L);
    }
    return new Answer(Status.DONE, numbers, List.of(), "");
  }

  /**
   * Returns the answer for an update whose conditions failed. The total size of the returned values
   * is limited, because a short command can refer to a large value a thousand times.
   */
  private Answer notMet(List<Condition> conditions, boolean withValues) {
    List<Item> present = new ArrayList<>();
    long valueBytes = 0;
    for (Condition condition : conditions) {
      Item item = item(condition.key());
      byte[] value = item.value();
      valueBytes += value == null ? 0 : value.length;
      boolean fits = withValues && valueBytes <= StructuresLimits.MAX_UNMET_VALUE_BYTES;
      present.add(fits ? item : new Item(item.key(), null, item.revision()));
    }
    return new Answer(Status.NOT_MET, List.of(), present, "");
  }

  private boolean holds(Condition condition) {
    Entry entry = entries.get(condition.key());
    return switch (condition.test()) {
      case REVISION -> (entry == null ? 0 : entry.revision) == condition.revision();
      case VALUE -> entry != null && Arrays.equals(entry.value, condition.value());
      case PRESENT -> entry != null;
    };
  }

  private static @Nullable Entry after(
      Change change,
      @Nullable Entry before,
      boolean mayKeepLifetime,
      long index,
      long nowNanos,
      long session) {
    long end = ExpiryIndex.after(nowNanos, change.timeToLiveNanos());
    return switch (change.kind()) {
      case PUT -> {
        if (change.ofSession() && session == 0) {
          throw new IllegalArgumentException("it comes by no session that it could end with");
        }
        if (mayKeepLifetime
            && before != null
            && !change.ofSession()
            && change.timeToLiveNanos() == 0) {
          yield new Entry(change.value(), index, before.session, before.endNanos);
        }
        yield new Entry(change.value(), index, change.ofSession() ? session : 0, end);
      }
      case REMOVE -> null;
      case RENEW ->
          before == null ? null : new Entry(before.value, before.revision, before.session, end);
      case ADD -> {
        byte[] sum = digits(change, before);
        yield before == null
            ? new Entry(sum, index, 0, ExpiryIndex.NEVER)
            : new Entry(sum, index, before.session, before.endNanos);
      }
    };
  }

  private static byte[] digits(Change change, @Nullable Entry before) {
    try {
      long present = before == null ? 0 : number(change.key(), before);
      return Long.toString(Math.addExact(present, change.delta())).getBytes(UTF_8);
    } catch (ArithmeticException tooLarge) {
      throw new IllegalArgumentException(
          "the sum in '" + change.key() + "' has more than 64 bits", tooLarge);
    }
  }

  private static long number(String key, Entry entry) {
    String text = new String(entry.value, UTF_8);
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException wrong) {
      throw new IllegalArgumentException("what '" + key + "' has is no number", wrong);
    }
  }

  private void remove(long index, String key) {
    if (set(key, null) != null) {
      remember(index, new Item(key, null, index));
    }
  }

  /** Sets or removes an entry, and returns the previous one. */
  @Nullable Entry set(String key, @Nullable Entry next) {
    Entry before = next == null ? entries.remove(key) : entries.put(key, next);
    if (before != null) {
      ends.remove(key, before.session, before.endNanos);
    }
    if (next != null) {
      ends.add(key, next.session, next.endNanos);
    }
    bytes += bytes(key, next) - bytes(key, before);
    return before;
  }

  private static long bytes(String key, @Nullable Entry entry) {
    return entry == null ? 0 : OVERHEAD_BYTES + key.length() + entry.value.length;
  }

  private static long heapBytes(String key, Entry entry) {
    return heapBytes(key, entry.value, entry.session != 0 || entry.endNanos != ExpiryIndex.NEVER);
  }

  private static long heapBytes(String key, byte[] value, boolean ends) {
    return OBJECT_BYTES
        + (ends ? END_OBJECT_BYTES : 0)
        + HeapSize.ofText(key)
        + HeapSize.ofBytes(value.length);
  }

  /** Returns the additional heap that the change would use. Thread-safe. */
  long growth(Change change) {
    Entry before = entries.get(change.key());
    long beforeBytes = before == null ? 0 : heapBytes(change.key(), before);
    return switch (change.kind()) {
      case PUT ->
          heapBytes(
                  change.key(), change.value(), change.ofSession() || change.timeToLiveNanos() > 0)
              - beforeBytes;
      case REMOVE -> -beforeBytes;
      case ADD -> before == null ? heapBytes(change.key(), change.value(), false) : 0;
      case RENEW -> 0;
    };
  }

  /**
   * Returns the key's stored array if it equals {@code value}, and otherwise {@code value}. The
   * restore of a snapshot calls this method on the state that it replaces, so that an unchanged
   * value is not in the heap twice during the restore.
   */
  byte[] shared(String key, byte[] value) {
    Entry present = entries.get(key);
    return present != null && Arrays.equals(present.value, value) ? present.value : value;
  }

  // --- history of changes

  /**
   * Marks the history as incomplete up to this revision. The mark applies to all maps, because
   * snapshots do not record which maps lost events.
   */
  void forgetUpTo(long revision) {
    forgotten = revision;
    forgottenOfMaps.allUpTo(revision);
  }

  /** Adds an event to the history. Revisions must not decrease between calls. */
  void remember(long revision, Item event) {
    events.computeIfAbsent(revision, any -> new ArrayList<>()).add(event);
    eventCount++;
    eventBytes += bytes(event);
    while (eventCount > StructuresLimits.MAX_EVENTS
        || eventBytes > StructuresLimits.MAX_EVENT_BYTES) {
      Map.Entry<Long, List<Item>> oldest = events.pollFirstEntry();
      forgotten = oldest.getKey();
      eventCount -= oldest.getValue().size();
      for (Item item : oldest.getValue()) {
        eventBytes -= bytes(item);
        forgottenOfMaps.dropped(item.key(), forgotten);
      }
    }
    changed.accept(event.key());
  }

  private static long bytes(Item item) {
    byte[] value = item.value();
    return OVERHEAD_BYTES + item.key().length() + (value == null ? 0 : value.length);
  }

  // --- queries

  private Item item(String key) {
    Entry entry = entries.get(key);
    return new Item(key, entry == null ? null : entry.value, entry == null ? 0 : entry.revision);
  }

  /** Returns one entry. The answer's only number is the session that owns the key, or 0. */
  Answer entry(String key) {
    Entry entry = entries.get(key);
    long session = entry == null ? 0 : entry.session;
    return new Answer(Status.DONE, List.of(session), List.of(item(key)), "");
  }

  /**
   * @param after the key after which the page begins; empty for the first page
   */
  Answer entries(String prefix, String after, long index, int pageBytes) {
    List<Item> items = new ArrayList<>();
    long size = 0;
    boolean more = false;
    boolean fromStart = after.compareTo(prefix) < 0;
    for (String key : entries.asMap().tailMap(fromStart ? prefix : after, fromStart).keySet()) {
      if (!key.startsWith(prefix)) {
        break;
      }
      Item item = item(key);
      size += bytes(item);
      if (isFull(items, size, pageBytes)) {
        more = true;
        break;
      }
      items.add(item);
    }
    return new Answer(Status.DONE, List.of(more ? 1L : 0L, index), items, "");
  }

  /** Returns a page of events. The events of one revision are never split across pages. */
  Answer events(String prefix, long after, long index, int pageBytes) {
    if (after < forgotten && !forgottenOfMaps.isNoneAfter(prefix, after)) {
      return Answer.of(Status.FORGOTTEN, 0L, forgotten);
    }
    List<Item> items = new ArrayList<>();
    long size = 0;
    for (Map.Entry<Long, List<Item>> step : events.tailMap(after, false).entrySet()) {
      List<Item> found =
          step.getValue().stream().filter(item -> item.key().startsWith(prefix)).toList();
      size += found.stream().mapToLong(Entries::bytes).sum();
      if (isFull(items, size, pageBytes)) {
        return new Answer(Status.DONE, List.of(1L, step.getKey() - 1), items, "");
      }
      items.addAll(found);
    }
    return new Answer(Status.DONE, List.of(0L, Math.max(after, index)), items, "");
  }

  /** A page always accepts its first item, however large. */
  private static boolean isFull(List<Item> items, long size, int pageBytes) {
    return !items.isEmpty() && (items.size() >= StructuresLimits.MAX_ITEMS || size > pageBytes);
  }
}
