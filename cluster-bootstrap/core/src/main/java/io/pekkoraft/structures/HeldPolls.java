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
import java.util.concurrent.ConcurrentHashMap;

/**
 * A member's side of each remote client's {@link ChangePoll}. It keeps a poll unanswered until a
 * key or lock with one of its prefixes changes, so other changes cost nothing for that client. None
 * of this is replicated, and only the state machine's thread calls it.
 */
final class HeldPolls {
  /** The second number of an answer whose items name all changes that the poll asks for. */
  static final long NAMES_ALL = 1;

  /** A longer name may not fit into an item. */
  private static final int MAX_NAME_LENGTH = StructuresLimits.MAX_NAME_BYTES / 3;

  private record Change(long index, String name) {}

  private final Changes waiting = new Changes();

  /** The actions that end the held polls, by client. */
  private final Map<String, Runnable> held = new ConcurrentHashMap<>();

  /** The latest changes, which bridge the time between two polls of a client. */
  private final Deque<Change> recent = new ArrayDeque<>();

  private long forgottenThrough;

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
    waiting.tellAll(changed);
  }

  /** Answers or holds a query of the kind {@link Query.Kind#CHANGED}. */
  Answer answer(Query poll) {
    Runnable earlier = held.get(poll.after());
    if (earlier != null) {
      earlier.run();
    }
    Prefixes prefixes = Prefixes.parse(poll.text());
    if (!prefixes.all().isEmpty()) {
      Answer missed = changesAfter(poll.number(), prefixes);
      if (missed.status() == Status.FORGOTTEN || !missed.items().isEmpty()) {
        return missed;
      }
      hold(poll.after(), prefixes);
    }
    return Answer.of(Status.DONE, waiting.index());
  }

  private void hold(String client, Prefixes prefixes) {
    RunningQuery running = RunningQuery.current();
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    long since = waiting.index();
    Runnable hurry = () -> answer.complete(naming(Math.max(since, waiting.told()), List.of()));
    if (running == null || !running.answerLater(answer.thenApply(Layout::answer), hurry)) {
      return;
    }
    Runnable wake =
        () -> {
          if (!answer.isDone()) {
            answer.complete(changesAfter(waiting.index() - 1, prefixes));
          }
        };
    List<Runnable> removals = prefixes.all().stream().map(one -> waiting.add(one, wake)).toList();
    held.put(client, hurry);
    var unused =
        answer.thenRun(() -> {
          removals.forEach(Runnable::run);
          held.remove(client, hurry);
        });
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
        ? naming(waiting.index(), names)
        : Answer.of(Status.FORGOTTEN, waiting.index());
  }

  private static Answer naming(long changed, List<String> names) {
    List<Item> items = names.stream().map(name -> new Item(name, null, 0)).toList();
    return new Answer(Status.DONE, List.of(changed, NAMES_ALL), items, "");
  }
}
