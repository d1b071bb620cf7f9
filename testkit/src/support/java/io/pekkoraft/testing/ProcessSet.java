package io.pekkoraft.testing;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Tracks the current process of each node in a test. The processes are listed in the order of their
 * node ids. A process that exits stays current until it is replaced or removed. Any thread may use
 * the set.
 */
public class ProcessSet<K extends Comparable<K>, P> {
  private final Map<K, P> current = new ConcurrentSkipListMap<>();
  private final List<P> started = new CopyOnWriteArrayList<>();
  private final Consumer<P> end;

  /**
   * @param end kills a process, which may have exited already, and waits for its exit
   */
  public ProcessSet(Consumer<P> end) {
    this.end = end;
  }

  /** Adds a process that belongs to no node. */
  public P add(P process) {
    started.add(process);
    return process;
  }

  public P put(K id, P process) {
    current.put(id, add(process));
    return process;
  }

  public boolean has(K id) {
    return current.containsKey(id);
  }

  public P get(K id) {
    return Objects.requireNonNull(current.get(id), () -> id + " has no process");
  }

  public P remove(K id) {
    return Objects.requireNonNull(current.remove(id), () -> id + " has no process");
  }

  public List<K> ids() {
    return List.copyOf(current.keySet());
  }

  public List<P> current() {
    return List.copyOf(current.values());
  }

  /** Returns all processes that were ever added, oldest first. */
  public List<P> started() {
    return List.copyOf(started);
  }

  /** Removes a node's process, kills it, and waits for its exit. */
  public void end(K id) {
    end.accept(remove(id));
  }

  /**
   * Kills all processes that were ever added, and waits for their exits. They all stay in the set.
   */
  public void endAll() {
    started.forEach(end);
  }
}
