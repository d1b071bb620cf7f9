package io.pekkoraft.transport;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The registrations made with {@link Transport#watch}. Any thread may add or remove one, but only
 * the transport's thread iterates over them.
 */
final class Watchers {
  /**
   * The number of watchers that are asked for their processes in each tick of the transport. It is
   * limited so that a tick's cost does not grow with the number of groups.
   */
  static final int ASKED_AT_ONCE = 16;

  record Watcher(
      Supplier<? extends Collection<String>> processes,
      Consumer<String> closed,
      Runnable contactChanged) {}

  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private Iterator<Watcher> round = Collections.emptyIterator();

  /**
   * The processes that the watchers have named in the current round. In a round, each watcher is
   * asked once.
   */
  private final Set<String> named = new HashSet<>();

  /** The processes that the watchers have named in the current or the previous round. */
  private final Set<String> kept = new TreeSet<>();

  /** Returns an action that removes the watcher. */
  Runnable add(Watcher watcher) {
    watchers.add(watcher);
    return () -> watchers.remove(watcher);
  }

  void forEachOf(String process, Consumer<Watcher> action) {
    for (Watcher watcher : watchers) {
      if (watcher.processes().get().contains(process)) {
        action.accept(watcher);
      }
    }
  }

  /**
   * Visits each watched process at least once. With many watchers, it may take several calls until
   * a change in a watcher's processes is noticed.
   */
  void forEachProcess(Consumer<String> action) {
    if (!round.hasNext()) {
      round = watchers.iterator();
      kept.retainAll(named);
      named.clear();
    }
    for (int i = 0; i < ASKED_AT_ONCE && round.hasNext(); i++) {
      // Sorted, so that each run of a simulation is the same.
      List<String> processes = new ArrayList<>(round.next().processes().get());
      Collections.sort(processes);
      processes.forEach(action);
      named.addAll(processes);
    }
    kept.addAll(named);
    if (watchers.size() > ASKED_AT_ONCE) {
      kept.forEach(action);
    }
  }
}
