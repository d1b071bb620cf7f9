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
 * Those who have called {@link Transport#watch}. Any thread may add one; the transport's thread
 * does the rest.
 */
final class Watchers {
  /**
   * A tick asks this many watchers for their processes, so that its cost does not grow with the
   * groups.
   */
  static final int ASKED_AT_ONCE = 16;

  record Watcher(
      Supplier<? extends Collection<String>> processes,
      Consumer<String> closed,
      Runnable contactChanged) {}

  private final List<Watcher> watchers = new CopyOnWriteArrayList<>();
  private Iterator<Watcher> round = Collections.emptyIterator();

  /** The processes that were named in the present round of asking. */
  private final Set<String> named = new HashSet<>();

  /** Those that were named in the present round or the one before. */
  private final Set<String> kept = new TreeSet<>();

  /** Returns what removes the watcher again. */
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
   * Names each watched process at least once. With many watchers, a change shows only after some
   * calls.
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
