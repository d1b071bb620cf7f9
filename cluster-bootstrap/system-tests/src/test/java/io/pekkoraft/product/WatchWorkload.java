package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Each process watches two counters: a busy one, and one that is incremented only during a {@link
 * Service} check. A watcher must see every value, or be notified that its watch has ended.
 */
final class WatchWorkload implements Workload {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Run run;
  private final Counter busy = new Counter("busy");
  private final Counter quiet = new Counter("quiet");
  private final List<Watcher> watchers = new ArrayList<>();

  WatchWorkload(Run run) {
    this.run = run;
  }

  private static final class Counter {
    private final String name;

    /**
     * The result of the first increment in the current service check. All watchers must reach it.
     */
    private long target;

    private long targetBegan = -1;

    Counter(String name) {
      this.name = name;
    }
  }

  @Override
  public void start(AppProcess process) {
    watch(process, busy);
    watch(process, quiet);
    process.every(
        400,
        () -> {
          add(process, busy);
          if (quiet.targetBegan < run.service.checkBegan()) {
            add(process, quiet);
          }
        });
  }

  private void add(AppProcess process, Counter counter) {
    long began = run.now();
    process.request(
        "an addition",
        TIMEOUT,
        process.structures().counter(counter.name).add(1, TIMEOUT),
        outcome -> {
          if (outcome instanceof TypedOutcome.Answered<Long> sum
              && counter.targetBegan < run.service.checkBegan()) {
            counter.target = sum.answer();
            counter.targetBegan = began;
          }
        });
  }

  private void watch(AppProcess process, Counter counter) {
    Watcher watcher = new Watcher(process, counter);
    watchers.add(watcher);
    watcher.read();
  }

  @Override
  public List<String> missing(long since) {
    watchers.removeIf(watcher -> !watcher.process.isAlive());
    return watchers.stream()
        .filter(watcher -> !watcher.process.node.isAway && !watcher.isCurrent(since))
        .map(watcher -> "the watch of " + watcher)
        .toList();
  }

  private final class Watcher implements RaftMap.Watcher<String> {
    private final AppProcess process;
    private final Counter counter;
    private final RaftMap<String> map;
    private long value;
    private long seenNanos = -1;

    Watcher(AppProcess process, Counter counter) {
      this.process = process;
      this.counter = counter;
      this.map = process.structures().map("counters", Codec.text());
    }

    boolean isCurrent(long since) {
      return counter.targetBegan >= since && seenNanos >= since && value >= counter.target;
    }

    void read() {
      process.request("a listing", TIMEOUT, map.entries(counter.name, "", TIMEOUT), this::begin);
    }

    private void begin(TypedOutcome<RaftMap.Entries<String>> outcome) {
      if (!(outcome instanceof TypedOutcome.Answered)) {
        process.after(200, this::read);
        return;
      }
      List<RaftEntry<String>> entries = outcome.answer().entries();
      value = entries.isEmpty() ? 0 : number(entries.get(0));
      seenNanos = run.now();
      var unused = map.watch(counter.name, outcome.answer().revision(), this);
    }

    private static long number(RaftEntry<String> entry) {
      return Long.parseLong(Objects.requireNonNull(entry.value()));
    }

    @Override
    public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
      for (RaftEntry<String> change : changes) {
        run.require(
            number(change) == value + 1,
            Invariant.WATCH_IS_COMPLETE,
            () -> "the watch of " + this + " receives " + change);
        value++;
      }
      seenNanos = run.now();
      CompletableFuture<Long> dealtWith = new CompletableFuture<>();
      process.after(run.chance(0.05) ? 500 : 0, () -> dealtWith.complete(revision));
      return dealtWith;
    }

    @Override
    public void forgotten() {
      run.require(
          run.service.isDisturbed(),
          Invariant.WATCH_IS_COMPLETE,
          () -> "the watch of " + this + " has ended though it kept up, and nothing was wrong");
      run.story.reached(Situation.WATCH_ENDED);
      seenNanos = -1;
      process.after(100, this::read);
      run.maybeThrow();
    }

    @Override
    public String toString() {
      return counter.name + " at " + process.node + ", which has seen " + value;
    }
  }
}
