package io.pekkoraft.linearizability;

import io.pekkoraft.testkit.linearizability.History;
import io.pekkoraft.testkit.linearizability.LinearizabilityChecker;
import io.pekkoraft.testkit.linearizability.RotatingKeys;
import io.pekkoraft.testkit.linearizability.Specification;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Records counter operations and checks their linearizability. A duplicated or lost increment shows
 * in all later values. Each counter is used for a limited number of operations. It is then read
 * once more, and its history is checked. Thread-safe.
 */
final class CheckedCounters {
  private static final int OPERATIONS_OF_A_COUNTER = 300;
  private static final int OPEN_OF_A_COUNTER = 8;

  private final RotatingKeys names;
  private final Map<String, Counter> counters = new HashMap<>();
  private final Consumer<String> violated;
  private long additions;
  private long unanswered;

  /**
   * @param adds true for an increment, false for a read
   */
  record Ask(String counter, boolean adds) {}

  /** Sends a request, retrying until the outcome is known. */
  interface Client {
    /** Returns the counter's value, or empty if the client gave up. */
    OptionalLong ask(Ask ask) throws InterruptedException;
  }

  private static final class Counter {
    final History<Ask, Long> history = new History<>();
    int pending;
  }

  private static final class Sums implements Specification<Long, Ask, Long> {
    @Override
    public Long initial() {
      return 0L;
    }

    @Override
    public Step<Long, Long> step(Long sum, Ask ask) {
      long next = ask.adds() ? sum + 1 : sum;
      return new Step<>(next, next);
    }
  }

  /**
   * @param clients the number of sequential clients; about three share each counter
   * @param violated receives a description of each violation
   */
  CheckedCounters(int clients, Consumer<String> violated) {
    this.names = new RotatingKeys("n", 1 + clients / 3, OPERATIONS_OF_A_COUNTER, OPEN_OF_A_COUNTER);
    this.violated = violated;
  }

  /** Runs and records one random operation. */
  void operate(String name, Client client, SplittableRandom random) throws InterruptedException {
    Ask ask;
    Counter counter;
    Map<String, Counter> done;
    synchronized (this) {
      ask = new Ask(names.take(random.nextInt(1 << 20)), random.nextInt(4) > 0);
      counter = counters.computeIfAbsent(ask.counter(), any -> new Counter());
      counter.pending++;
      done = takeDone(names.present());
    }
    boolean known = ask(name, client, ask, counter);
    synchronized (this) {
      counter.pending--;
      additions += known && ask.adds() ? 1 : 0;
      unanswered += known ? 0 : 1;
      if (known) {
        names.ended(ask.counter());
      }
    }
    judge(done, client);
  }

  private static boolean ask(String name, Client client, Ask ask, Counter counter)
      throws InterruptedException {
    History.Call<Ask, Long> call = counter.history.invoke(name, ask);
    OptionalLong sum = client.ask(ask);
    sum.ifPresent(call::returned);
    return sum.isPresent();
  }

  /** Checks the remaining counters. Call after all clients have stopped. */
  void judgeAll(Client client) throws InterruptedException {
    Map<String, Counter> done;
    synchronized (this) {
      done = takeDone(List.of());
    }
    judge(done, client);
  }

  private Map<String, Counter> takeDone(List<String> inUse) {
    Map<String, Counter> done = new HashMap<>(counters);
    done.entrySet().removeIf(one -> inUse.contains(one.getKey()) || one.getValue().pending > 0);
    counters.keySet().removeAll(done.keySet());
    return done;
  }

  private void judge(Map<String, Counter> done, Client client) throws InterruptedException {
    for (Map.Entry<String, Counter> one : done.entrySet()) {
      if (!ask("last", client, new Ask(one.getKey(), false), one.getValue())) {
        violated.accept("nobody could read " + one.getKey());
      }
      try {
        new LinearizabilityChecker<>(new Sums()).check(one.getValue().history).orFail();
      } catch (AssertionError wrong) {
        violated.accept(one.getKey() + ": " + wrong.getMessage());
      }
    }
  }

  /** Returns the number of acknowledged increments. */
  synchronized long additions() {
    return additions;
  }

  /** Returns the number of abandoned operations. Each may have taken effect at most once. */
  synchronized long unanswered() {
    return unanswered;
  }
}
