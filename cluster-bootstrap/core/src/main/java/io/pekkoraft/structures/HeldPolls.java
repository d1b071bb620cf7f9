package io.pekkoraft.structures;

import io.pekkoraft.machine.RunningQuery;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * A member's side of each remote client's {@link ChangePoll}. It keeps a poll unanswered until a
 * key or lock with one of its prefixes changes, so other changes cost nothing for that client. None
 * of this is replicated, and only the state machine's thread calls it.
 */
final class HeldPolls {
  /** A longer name may not fit into an item. */
  private static final int MAX_NAME_LENGTH = StructuresLimits.MAX_NAME_BYTES / 3;

  private record Change(long index, String name) {}

  private final Changes waiting = new Changes();

  /** The held polls by client. They are sorted, so that simulations are deterministic. */
  private final Map<Long, Hold> held = new ConcurrentSkipListMap<>();

  /** The latest changes, which bridge the time between two polls of a client. */
  private final Deque<Change> recent = new ArrayDeque<>();

  private long forgottenThrough;

  /** See {@link Poller}. It is 0 until the first poll of this state. */
  private long stamp;

  void changed(long index, Set<String> names) {
    names.forEach(name -> recent.add(new Change(index, name)));
    while (recent.size() > StructuresLimits.MAX_ITEMS) {
      forgottenThrough = recent.remove().index;
    }
    waiting.tell(index, names);
  }

  /** Called when the whole state has been replaced. */
  void replaced(long changed) {
    recent.clear();
    forgottenThrough = changed;
    stamp = 0;
    held.values().forEach(hold -> hold.answer.complete(forgotten(changed)));
    waiting.tellAll(changed);
  }

  /** Answers or holds a query of the kind {@link Query.Kind#CHANGED}. */
  Answer answer(Query poll) {
    Answer unheld = Answer.of(Status.DONE, waiting.index());
    if (poll.after().isEmpty()) {
      return unheld;
    }
    Poller poller = Poller.parse(poll.after());
    Hold earlier = held.get(poller.client());
    if (earlier != null) {
      earlier.hurry();
    }
    Prefixes prefixes = Prefixes.parse(poll.text());
    if (prefixes.all().isEmpty()) {
      return unheld;
    }
    stamp = stamp == 0 ? poller.spareStamp() : stamp;
    Answer missed =
        poller.knownStamp() == stamp
            ? changesAfter(poll.number(), prefixes)
            : forgotten(waiting.index());
    if (missed.status() == Status.FORGOTTEN || !missed.items().isEmpty()) {
      return missed;
    }
    RunningQuery running = RunningQuery.current();
    if (running != null) {
      new Hold(running, prefixes).begin(poller.client());
    }
    return unheld;
  }

  /** The client takes the index of the answer for complete, so no answer names a running entry. */
  private final class Hold {
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final RunningQuery running;
    private final Prefixes prefixes;
    private final long since = waiting.index();
    private final long ofState = stamp;

    /** No change through this index has the prefixes. It is set at the first one that has. */
    private volatile long lastQuiet = Long.MAX_VALUE;

    Hold(RunningQuery running, Prefixes prefixes) {
      this.running = running;
      this.prefixes = prefixes;
    }

    void begin(long client) {
      if (!running.answerLater(answer.thenApply(Layout::answer), this::hurry)) {
        return;
      }
      List<Runnable> removals =
          prefixes.all().stream().map(prefix -> waiting.add(prefix, this::wake)).toList();
      held.put(client, this);
      var unused =
          answer.thenRun(() -> {
            removals.forEach(Runnable::run);
            held.remove(client, this);
          });
    }

    private void wake() {
      if (lastQuiet == Long.MAX_VALUE) {
        lastQuiet = quietThrough();
        running.afterEntries(() -> answer.complete(changesAfter(lastQuiet, prefixes)));
      }
    }

    /** Any thread may call this. */
    void hurry() {
      answer.complete(naming(quietThrough(), ofState, List.of()));
    }

    private long quietThrough() {
      long told = waiting.told(); // first, because a change sets lastQuiet before it raises this
      return Math.clamp(told, since, lastQuiet);
    }
  }

  private Answer changesAfter(long index, Prefixes prefixes) {
    List<String> names =
        recent.reversed().stream()
            .takeWhile(change -> change.index > index)
            .map(Change::name)
            .filter(prefixes::cover)
            .distinct()
            .toList();
    boolean isKnown = index >= forgottenThrough && index <= waiting.index();
    return isKnown && names.stream().allMatch(name -> name.length() <= MAX_NAME_LENGTH)
        ? naming(waiting.index(), stamp, names)
        : forgotten(waiting.index());
  }

  private Answer forgotten(long changed) {
    return Answer.of(Status.FORGOTTEN, changed, stamp);
  }

  private static Answer naming(long changed, long stamp, List<String> names) {
    List<Item> items = names.stream().map(name -> new Item(name, null, 0)).toList();
    return new Answer(Status.DONE, List.of(changed, stamp), items, "");
  }
}
