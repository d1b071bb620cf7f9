package io.pekkoraft.testkit.fullstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.safety.ClientSafety;
import io.pekkoraft.testkit.safety.StateSafety;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records how {@link Structures} changes with each entry, and checks the clients' observations
 * against that record. The state after an entry is read from the first member that applies that
 * entry. Changes are found by comparing the keys before and after each entry. So watches can be
 * checked without relying on the group's own change history.
 */
final class SharedFacts {
  /** Identifies an owner that holds a permit of a lock or semaphore, or waits for one. */
  private record Claim(String lock, long session, String owner) {}

  /**
   * @param place the index of the entry that requested the permit
   * @param token the fencing token, or 0 while the owner waits
   */
  private record ClaimState(long place, long token) {}

  private final VirtualWorld world;

  /** The highest index applied by any member, keyed by the time at which it was reached. */
  private final NavigableMap<Long, Long> applied = new TreeMap<>();

  private final Map<Long, byte[]> answers = new HashMap<>();
  private long index;
  private @Nullable Object first;

  private Map<String, Item> present = new TreeMap<>();
  private final Map<String, NavigableMap<Long, Item>> versions = new TreeMap<>();

  /** Maps each revision to the keys that it changed, and their new values. */
  private final NavigableMap<Long, Map<String, Item>> changes = new TreeMap<>();

  private final Map<Claim, ClaimState> claims = new HashMap<>();

  private final Map<String, Long> lastTokens = new HashMap<>();

  /** Tells whether a client still believes that it holds a lock or key. Keyed by name and token. */
  private final Map<String, BooleanSupplier> holdings = new HashMap<>();

  /** Ephemeral keys whose registration had an unknown outcome. */
  private final Map<String, BooleanSupplier> doubtful = new HashMap<>();

  private final StateSafety<Object> states = new StateSafety<>(this::violated);
  private final ClientSafety<Object> clients = new ClientSafety<>(this::violated);

  /**
   * The ids of the commands seen so far. Each id is reported to {@link ClientSafety} as proposed
   * only once, when it is first seen.
   */
  private final Set<Long> known = new HashSet<>();

  private final Set<Long> failed = new HashSet<>();

  SharedFacts(VirtualWorld world) {
    this.world = world;
  }

  private void violated(Object subject, String invariant, String what) {
    world.violation(invariant, subject + " " + what);
  }

  private void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      world.violation(invariant, what.toString());
    }
  }

  // --- events from state machines

  /**
   * Called after a state machine has handled a command, a timer or the end of a session.
   *
   * @param by the state machine
   * @param asked the command if it acquires a lock, otherwise null
   */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  void applied(
      Object by, long at, long session, Structures state, Command.@Nullable Acquire asked) {
    if (at > index) {
      index = at;
      first = by;
      applied.put(world.nowNanos(), at);
    }
    if (at != index || by != first) {
      return;
    }
    if (asked != null) {
      claims.putIfAbsent(new Claim(asked.name(), session, asked.owner()), new ClaimState(at, 0));
    }
    if (ask(state, Query.Kind.CHANGED, "", "", 0).numbers().get(0) == at) {
      lookAtKeys(at, state);
      lookAtLocks(state);
    }
  }

  void answered(long at, byte[] answer) {
    byte[] before = answers.putIfAbsent(at, answer);
    if (before != null) {
      states.sameResult("entry " + at, before, answer, () -> "has two answers");
    }
  }

  void command(long id, long at) {
    boolean isFirst = clients.effectOf(id) == null;
    clients.tookEffect(id, at);
    if (isFirst) {
      noteProposal(id);
      clients.committed(id, at);
    }
  }

  private void noteProposal(long id) {
    if (known.add(id)) {
      clients.proposed(id);
    }
  }

  private static Answer ask(
      Structures state, Query.Kind kind, String text, String after, long number) {
    return Layout.answer(state.query(Layout.query(new Query(kind, text, after, number))));
  }

  private void lookAtKeys(long at, Structures state) {
    Map<String, Item> now = new TreeMap<>();
    ask(state, Query.Kind.ENTRIES, "", "", 0).items().forEach(item -> now.put(item.key(), item));
    Map<String, Item> before = present;
    present = now;
    Set<String> keys = new HashSet<>(before.keySet());
    keys.addAll(now.keySet());
    for (String key : keys) {
      Item old = before.get(key);
      Item item = now.getOrDefault(key, new Item(key, null, at));
      if (old == null || old.revision() != item.revision()) {
        changes.computeIfAbsent(at, any -> new TreeMap<>()).put(key, item);
        versions.computeIfAbsent(key, any -> new TreeMap<>()).put(at, item);
        if (old != null) {
          checkReleased(key, old.revision());
        }
      }
    }
  }

  private void lookAtLocks(Structures state) {
    Map<String, Long> lastHeld = new HashMap<>();
    Map<String, Long> firstWaiting = new HashMap<>();
    Map<String, TreeSet<Long>> newTokens = new HashMap<>();
    for (Map.Entry<Claim, ClaimState> one : List.copyOf(claims.entrySet())) {
      Claim claim = one.getKey();
      ClaimState before = one.getValue();
      Answer now = ask(state, Query.Kind.LOCK, claim.lock(), claim.owner(), claim.session());
      long token = now.numbers().get(0);
      if (before.token() != 0 && before.token() != token) {
        checkReleased(claim.lock(), before.token());
      }
      if (now.status() == Status.FREE) {
        claims.remove(claim);
      } else if (now.status() == Status.QUEUED) {
        firstWaiting.merge(claim.lock(), before.place(), Math::min);
      } else {
        lastHeld.merge(claim.lock(), before.place(), Math::max);
        if (before.token() != token) {
          claims.put(claim, new ClaimState(before.place(), token));
          newTokens.computeIfAbsent(claim.lock(), any -> new TreeSet<>()).add(token);
        }
      }
    }
    newTokens.forEach((lock, tokens) -> {
      long last = lastTokens.getOrDefault(lock, 0L);
      check(tokens.first() > last, "I30 tokens rise", lock + ": " + tokens + " after " + last);
      lastTokens.put(lock, tokens.last());
    });
    lastHeld.forEach((lock, place) ->
        check(
            place < firstWaiting.getOrDefault(lock, Long.MAX_VALUE),
            "locks are granted in request order",
            lock + ": " + claims));
  }

  // --- locks and keys held by clients

  private void checkReleased(String what, long token) {
    BooleanSupplier held = holdings.remove(what + " " + token);
    check(
        held == null || !held.getAsBoolean(),
        "no client holds a lock or key that the group has released",
        what + " " + token + " was released while its owner still relied on it");
  }

  /**
   * Called when a client has acquired a lock or an ephemeral key.
   *
   * @param what the lock's name, or the key prefixed with its map
   * @param held whether the client still believes that it is the holder
   */
  void given(String what, long token, BooleanSupplier held) {
    Item item = present.get(what);
    boolean isThere =
        (item != null && item.revision() == token)
            || claims.values().stream().anyMatch(claimState -> claimState.token() == token);
    check(
        isThere || !held.getAsBoolean(),
        "no client holds a lock or key that the group has released",
        what + " " + token + " was released before its owner received it");
    if (isThere) {
      holdings.put(what + " " + token, held);
    }
  }

  /**
   * Called when the registration of an ephemeral key has an unknown outcome.
   *
   * @param ownerRuns whether the client's process is still running. While it is, the key may exist
   */
  void mayHave(String key, BooleanSupplier ownerRuns) {
    doubtful.put(key, ownerRuns);
  }

  /** Returns leaked locks and keys: the group still lists them, but no client holds them. */
  List<String> forgotten(String prefix) {
    List<String> all = new ArrayList<>();
    claims.forEach((claim, claimState) -> {
      if (claimState.token() != 0) {
        all.add(claim.lock() + " " + claimState.token());
      }
    });
    present.values().stream()
        .filter(item -> item.key().startsWith(prefix))
        .filter(item -> !doubtful.getOrDefault(item.key(), () -> false).getAsBoolean())
        .forEach(item -> all.add(item.key() + " " + item.revision()));
    all.removeIf(what -> holdings.getOrDefault(what, () -> false).getAsBoolean());
    return all;
  }

  // --- replies to clients

  /** Returns the lowest index at which a read that starts now may be answered. */
  long mustSee(ReadConsistency consistency) {
    if (consistency instanceof ReadConsistency.NotBefore bound) {
      return bound.index();
    }
    if (consistency instanceof ReadConsistency.Local) {
      return 0;
    }
    long age = consistency instanceof ReadConsistency.AtMost bound ? bound.age().toNanos() + 1 : 0;
    Map.Entry<Long, Long> last = applied.floorEntry(world.nowNanos() - age);
    return last == null ? 0 : last.getValue();
  }

  /** Checks the result of a read that was answered at index {@code at}. */
  void shown(String read, long mustSee, long at, String key, @Nullable String value) {
    clients.readAnswered(read, at, mustSee);
    String was = valueAt(key, at);
    check(
        was == null ? value == null : was.equals(value),
        "I22 a read shows the state that it names",
        read + " at " + at + ": " + value + " instead of " + was);
  }

  /**
   * Returns the keys that start with the prefix, and the values that they had at the given index.
   */
  Map<String, String> valuesAt(String prefix, long at) {
    Map<String, String> values = new TreeMap<>();
    for (String key : versions.keySet()) {
      String value = key.startsWith(prefix) ? valueAt(key, at) : null;
      if (value != null) {
        values.put(key, value);
      }
    }
    return values;
  }

  private @Nullable String valueAt(String key, long at) {
    Map.Entry<Long, Item> version = versions.getOrDefault(key, new TreeMap<>()).floorEntry(at);
    return version == null ? null : value(version.getValue());
  }

  private static @Nullable String value(Item item) {
    byte[] value = item.value();
    return value == null ? null : new String(value, UTF_8);
  }

  /** Returns the changes in the range (after, until], each as {@code revision key=value}. */
  List<String> changes(String prefix, long after, long until) {
    List<String> all = new ArrayList<>();
    changes
        .subMap(after, false, until, true)
        .forEach((revision, items) ->
            items.forEach((key, item) -> {
              if (key.startsWith(prefix)) {
                all.add(revision + " " + key + "=" + value(item));
              }
            }));
    return all;
  }

  long lastChange(String prefix) {
    return changes.descendingMap().entrySet().stream()
        .filter(step -> step.getValue().keySet().stream().anyMatch(key -> key.startsWith(prefix)))
        .mapToLong(Map.Entry::getKey)
        .findFirst()
        .orElse(0);
  }

  void done(long id, long at) {
    clients.acknowledged(id, at, () -> true); // the caller compares the result with its model
  }

  /** Called when a client is told that its command was certainly not done. */
  void notDone(long id) {
    if (failed.add(id)) {
      noteProposal(id);
      clients.failed(id);
    }
  }
}
