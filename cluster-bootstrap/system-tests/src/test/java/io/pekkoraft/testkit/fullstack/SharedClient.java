package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftCounter;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.WatchFailure;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The workload of one process in a {@link SharedSwarm}. It sends random requests to the replicated
 * structures, and checks the replies against {@link SharedFacts}.
 */
final class SharedClient {
  static final String SERVICES = "services/";
  static final String WATCHED = "prices/";
  private static final int KEYS = 6;
  private static final int MOST_SERVICES = 3;
  private static final int LONGEST_MILLIS = 3_000;

  /** Allows for slow clocks, and for deadlines being checked only periodically. */
  private static final double TOLERANCE = 1.1;

  private static final long TOLERANCE_NANOS = 100_000_000;

  private final SharedSwarm swarm;
  private final SharedFacts facts;
  private final VirtualWorld world;
  private final Machine machine;
  private final @Nullable MachineBoot boot;
  private final ActorSystem<?> system;
  private final SplittableRandom random;
  private final RaftClient client;
  private final RaftSession session;
  private final RaftStructures structures;
  private final RaftMap<String> prices;
  private final RaftMap<String> services;
  private final LeaderLatch latch;
  private final List<RaftHolding> registered = new ArrayList<>();
  private boolean isLocking;

  SharedClient(
      SharedSwarm swarm,
      Machine machine,
      ActorSystem<?> system,
      SplittableRandom random,
      RaftClient client,
      RaftStructures structures) {
    this.swarm = swarm;
    this.facts = swarm.facts();
    this.machine = machine;
    this.world = machine.world();
    this.boot = machine.boot();
    this.system = system;
    this.random = random;
    this.client = client;
    this.session = client.session(SharedSwarm.TIME_TO_LIVE);
    this.structures = structures;
    this.prices = structures.map("prices", Codec.text());
    this.services = structures.map("services", Codec.text());
    this.latch = structures.latch("leader", new Latch());
    watch();
    next();
  }

  private final class Latch implements LeaderLatch.Listener {
    private boolean leads;

    @Override
    public void elected(RaftHolding leadership) {
      facts.given("leader", leadership.token(), leadership::isHeld);
      check(!leads, "a latch alternates between elected and lost", "elected");
      leads = true;
      swarm.count("elected by a latch");
    }

    @Override
    public void lost() {
      check(leads, "a latch alternates between elected and lost", "lost");
      leads = false;
    }
  }

  boolean leads() {
    return machine.boot() == boot && latch.isLeader();
  }

  private void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      world.violation(invariant, machine.name() + ": " + what);
    }
  }

  private void later(long millis, Runnable what) {
    system.scheduler().scheduleOnce(Duration.ofMillis(millis), what, system.executionContext());
  }

  private void next() {
    if (swarm.isBusy()) {
      act();
    }
    later(random.nextLong(10, 80), this::next);
  }

  private Duration timeout() {
    return Duration.ofMillis(random.nextInt(100, LONGEST_MILLIS));
  }

  private String key() {
    return "k" + random.nextInt(KEYS);
  }

  /**
   * Handles the outcome of a request, and checks that it arrives by the deadline (liveness property
   * L5).
   */
  private <T> void asked(
      String what, Duration timeout, CompletionStage<T> answer, Consumer<T> then) {
    CompletableFuture<T> awaited = answer.toCompletableFuture();
    long askedNanos = world.nowNanos();
    world.schedule(
        (long) (timeout.toNanos() * TOLERANCE) + TOLERANCE_NANOS,
        () -> {
          boolean stoodStill = machine.isPaused() || machine.resumedNanos() >= askedNanos;
          check(
              awaited.isDone() || machine.boot() != boot || stoodStill,
              "L5 no client waits beyond its deadline",
              what + " for " + timeout + ", asked at " + askedNanos / 1e6 + " ms");
        });
    var unused =
        awaited.whenComplete((value, failure) -> {
          if (failure != null) {
            check(false, "a request ends with an outcome", what + ": " + failure);
            return;
          }
          boolean done =
              value instanceof TypedOutcome.Answered || value instanceof Outcome.Committed;
          swarm.count(what + (done ? "" : ", not answered"));
          then.accept(value);
        });
  }

  private <T> void done(
      String what,
      Duration timeout,
      CompletionStage<TypedOutcome<T>> answer,
      Consumer<TypedOutcome.Answered<T>> then) {
    asked(
        what,
        timeout,
        answer,
        outcome -> {
          if (outcome instanceof TypedOutcome.Answered<T> answered) {
            then.accept(answered);
          }
        });
  }

  private void act() {
    Duration timeout = timeout();
    switch (random.nextInt(17)) {
      case 0, 1 ->
          done(
              "put",
              timeout,
              prices.withTimeout(timeout).put(key(), String.valueOf(swarm.newId())),
              answer -> {});
      case 2 -> done("remove", timeout, prices.remove(key(), timeout), answer -> {});
      case 3 -> putTwo(timeout);
      case 4, 5, 6 -> read(timeout);
      case 7 -> readAll(timeout);
      case 8 -> count(timeout);
      case 9 -> update(timeout);
      case 10, 11 -> lock(timeout);
      case 12 -> register(timeout);
      case 13 -> command("command", timeout, client::propose);
      case 14 -> command("command of a session", timeout, session::propose);
      case 15 -> command("command without a session", timeout, this::proposeOnceOrNever);
      default -> once(timeout);
    }
  }

  /** Puts two keys atomically, one of them with a time to live. */
  private void putTwo(Duration timeout) {
    String value = String.valueOf(swarm.newId());
    Duration timeToLive = Duration.ofMillis(random.nextInt(100, 2_000));
    done(
        "step",
        timeout,
        prices
            .step()
            .ifAbsent("a" + random.nextInt(2))
            .put("a0", value, timeToLive)
            .put("a1", value)
            .commit(timeout),
        answer -> {});
  }

  private void read(Duration timeout) {
    ReadConsistency consistency =
        switch (random.nextInt(5)) {
          case 0 -> ReadConsistency.linearizable();
          case 1 -> ReadConsistency.lease();
          case 2 -> ReadConsistency.atMost(Duration.ofMillis(random.nextInt(1_500)));
          case 3 -> ReadConsistency.notBefore(facts.mustSee(ReadConsistency.linearizable()));
          default -> ReadConsistency.local();
        };
    long mustSee = facts.mustSee(consistency);
    String key = key();
    String what = "read " + consistency.getClass().getSimpleName();
    done(
        what,
        timeout,
        prices.get(key, consistency, timeout),
        answer ->
            facts.shown(
                machine.name() + " " + what + " " + key,
                mustSee,
                answer.index(),
                WATCHED + key,
                answer.answer().value()));
  }

  private void readAll(Duration timeout) {
    done(
        "entries",
        timeout,
        prices.entries("", "", timeout),
        answer -> {
          Map<String, String> shown = new TreeMap<>();
          for (RaftEntry<String> entry : answer.answer().entries()) {
            shown.put(WATCHED + entry.key(), entry.value() + "");
          }
          Map<String, String> was = facts.valuesAt(WATCHED, answer.answer().revision());
          check(
              shown.equals(was),
              "I22 a read shows the state that it names",
              shown + " instead of " + was + " at " + answer.answer().revision());
        });
  }

  private void count(Duration timeout) {
    RaftCounter counter = structures.counter("c");
    done(
        "count",
        timeout,
        counter.add(1, timeout),
        answer -> {
          swarm.isNew("each increment is applied once", "c " + answer.answer());
          swarm.count("count at " + machine.name());
        });
  }

  private void update(Duration timeout) {
    done(
        "update",
        timeout,
        structures
            .reference("r", Codec.text())
            .update(
                before -> String.valueOf(before == null ? 1 : Long.parseLong(before) + 1), timeout),
        answer ->
            swarm.isNew("an update is based on the latest value", "r " + answer.answer().value()));
  }

  private void lock(Duration timeout) {
    if (isLocking) {
      return;
    }
    isLocking = true;
    String name = random.nextInt(4) == 0 ? "semaphore" : "lock";
    RaftLock lock = name.equals("lock") ? structures.lock(name) : structures.semaphore(name, 2);
    asked(
        name,
        timeout,
        lock.acquire(timeout),
        outcome -> {
          if (outcome instanceof TypedOutcome.Answered<RaftHolding> answered) {
            RaftHolding held = answered.answer();
            facts.given(name, held.token(), held::isHeld);
            later(
                random.nextInt(300),
                () -> {
                  isLocking = false;
                  var unused = held.release(timeout);
                });
          } else {
            isLocking = false;
          }
        });
  }

  /**
   * Registers an ephemeral key, or releases the oldest one if this process already holds the
   * maximum number.
   */
  private void register(Duration timeout) {
    registered.removeIf(one -> !one.isHeld());
    if (registered.size() >= MOST_SERVICES) {
      var unused = registered.remove(0).release(timeout);
      return;
    }
    String key = machine.name() + swarm.newId();
    asked(
        "register",
        timeout,
        services.register(key, "here", timeout),
        outcome -> {
          if (outcome instanceof TypedOutcome.Answered<RaftHolding> answered) {
            RaftHolding held = answered.answer();
            registered.add(held);
            facts.given(SERVICES + key, held.token(), held::isHeld);
          } else if (((TypedOutcome.Unanswered<?>) outcome).why()
              instanceof Outcome.Indeterminate) {
            facts.mayHave(SERVICES + key, () -> machine.boot() == boot);
          }
        });
  }

  // --- the application's own commands

  private interface Proposal {
    CompletionStage<Outcome> of(byte[] command, Duration timeout);
  }

  private void command(String what, Duration timeout, Proposal proposal) {
    long id = swarm.newId();
    asked(
        what,
        timeout,
        proposal.of(SharedMachine.command(id), timeout),
        outcome -> {
          if (outcome instanceof Outcome.Committed done) {
            facts.done(id, done.index());
          } else if (!(outcome instanceof Outcome.Indeterminate)) {
            facts.notDone(id);
          }
        });
  }

  private CompletionStage<Outcome> proposeOnceOrNever(byte[] command, Duration timeout) {
    return client instanceof RemoteClient remote
        ? remote.withoutSession().propose(command, timeout)
        : client.propose(command, timeout);
  }

  /** Proposes a command with an idempotency key that other processes may use too. */
  private void once(Duration timeout) {
    long id = swarm.sharedId();
    asked(
        "command with a key",
        timeout,
        client.proposeOnce(
            "order " + id, Duration.ofMinutes(10), SharedMachine.command(id), timeout),
        outcome -> {
          if (outcome instanceof Outcome.Committed done) {
            facts.done(id, done.index());
          }
        });
  }

  // --- a watch

  /**
   * Starts a watch after the last revision that this machine has seen. That revision is remembered
   * across restarts.
   */
  private void watch() {
    RaftMap.Watcher<String> watcher =
        new RaftMap.Watcher<>() {
          @Override
          public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
            told(changes, revision);
            CompletableFuture<Boolean> dealtWith = new CompletableFuture<>();
            if (random.nextInt(4) == 0) {
              later(random.nextInt(400), () -> dealtWith.complete(true));
            } else {
              dealtWith.complete(true);
            }
            return dealtWith;
          }

          @Override
          public void forgotten() {
            check(false, "a watch has no gap", "forgotten");
          }

          // Resumes the watch, because members may be cut off, removed and added again.
          @Override
          public void failed(WatchFailure failure) {
            WatchFailure.Reason reason = failure.reason();
            check(
                reason == WatchFailure.Reason.UNAVAILABLE
                    || reason == WatchFailure.Reason.CLOSED
                    || (reason == WatchFailure.Reason.MEMBER_GONE && client instanceof RaftGroup),
                "a watch ends only with its member or its process",
                failure);
            failure.resume();
          }
        };
    var unused = prices.watch("", swarm.told(machine.name()), watcher);
  }

  private void told(List<RaftEntry<String>> changes, long revision) {
    long after = swarm.told(machine.name());
    Map<String, String> last = new TreeMap<>(); // one entry may change a key twice
    changes.forEach(
        entry -> last.put("%020d %s".formatted(entry.revision(), entry.key()), entry.value() + ""));
    List<String> told = new ArrayList<>();
    last.forEach((where, value) -> {
      String[] words = where.split(" ", 2);
      told.add(Long.parseLong(words[0]) + " " + WATCHED + words[1] + "=" + value);
    });
    List<String> happened = facts.changes(WATCHED, after, revision);
    check(
        told.equals(happened),
        "a watch reports each change once",
        "after " + after + " until " + revision + ": " + told + " instead of " + happened);
    swarm.tells(machine.name(), revision);
  }
}
