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
 * The histories of counters, to which clients add one at a time: an addition that took effect
 * twice, or never, shows in all sums behind it. Each counter is read for the last time, and judged,
 * when it is not handed out any more. Safe to use from any thread.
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
   * @param adds one; otherwise it reads
   */
  record Ask(String counter, boolean adds) {}

  /** Asks, until the answer is known: the sum. */
  interface Client {
    /** Empty if it was given up. */
    OptionalLong ask(Ask ask) throws InterruptedException;
  }

  private static final class Counter {
    final History<Ask, Long> history = new History<>();
    int underWay;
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
   * @param clients that have one operation at a time: about three of them share a counter
   * @param violated told what is wrong
   */
  CheckedCounters(int clients, Consumer<String> violated) {
    this.names = new RotatingKeys("n", 1 + clients / 3, OPERATIONS_OF_A_COUNTER, OPEN_OF_A_COUNTER);
    this.violated = violated;
  }

  /** One operation of a client. */
  void operate(String name, Client client, SplittableRandom random) throws InterruptedException {
    Ask ask;
    Counter counter;
    Map<String, Counter> done;
    synchronized (this) {
      ask = new Ask(names.take(random.nextInt(1 << 20)), random.nextInt(4) > 0);
      counter = counters.computeIfAbsent(ask.counter(), any -> new Counter());
      counter.underWay++;
      done = takeDone(names.present());
    }
    boolean known = ask(name, client, ask, counter);
    synchronized (this) {
      counter.underWay--;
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

  /** Judges those that are left, when all clients have ended. */
  void judgeAll(Client client) throws InterruptedException {
    Map<String, Counter> done;
    synchronized (this) {
      done = takeDone(List.of());
    }
    judge(done, client);
  }

  private Map<String, Counter> takeDone(List<String> inUse) {
    Map<String, Counter> done = new HashMap<>(counters);
    done.entrySet().removeIf(one -> inUse.contains(one.getKey()) || one.getValue().underWay > 0);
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

  /** That were answered. */
  synchronized long additions() {
    return additions;
  }

  /** Operations that were given up: they may have been done, once. */
  synchronized long unanswered() {
    return unanswered;
  }
}
