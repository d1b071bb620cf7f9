package io.pekkoraft.cluster.example;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.LeaderLatch;
import io.pekkoraft.structures.RaftCounter;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftLock;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftReference;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;

/** What docs/structures.md shows. */
final class Shared {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private Shared() {}

  // docs: begin start
  static RaftStructures start(ActorSystem<?> system) {
    Structures here = new Structures();
    RaftGroup group = PekkoRaft.get(system).start("shared", here);
    return RaftStructures.of(system, group, here, Duration.ofSeconds(10));
  }

  // docs: end

  static CompletionStage<TypedOutcome<Boolean>> map(RaftStructures shared) {
    // docs: begin map
    RaftMap<String> prices = shared.map("prices", Codec.text());
    return prices
        .put("tea", "2.50")
        .thenCompose(put -> prices.get("tea", TIMEOUT))
        .thenCompose(
            read -> // only if nobody has changed it since, and there is no coffee
            prices
                    .step()
                    .ifUnchanged(read.answer())
                    .ifAbsent("coffee")
                    .put("tea", "2.70")
                    .put("coffee", "3.20")
                    .commit(TIMEOUT));
    // docs: end
  }

  /** Keeps {@code hosts} as the group has it; returns what ends that. */
  static CompletionStage<Runnable> follow(RaftMap<String> services, Map<String, String> hosts) {
    // docs: begin watch
    return services
        .entries("mail/", "", TIMEOUT)
        .thenApply(
            read -> {
              RaftMap.Entries<String> found = read.answer();
              found.entries().forEach(entry -> hosts.put(entry.key(), entry.value()));
              return services.watch("mail/", found.epoch(), found.revision(), new Hosts(hosts));
            });
    // docs: end
  }

  record Hosts(Map<String, String> hosts) implements RaftMap.Watcher<String> {
    @Override
    public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
      changes.forEach(
          entry -> hosts.compute(entry.key(), (key, before) -> entry.value())); // null: it is gone
      return CompletableFuture.completedFuture(revision);
    }

    @Override
    public void forgotten() {
      hosts.clear(); // too far behind: read the entries again, as above
    }
  }

  static CompletionStage<TypedOutcome<RaftHolding>> register(RaftStructures shared, String id) {
    RaftMap<String> services = shared.map("services", Codec.text());
    Duration timeout = Duration.ofSeconds(15); // after a restart, the old key lasts for 10 s
    return services.register("mail/" + id, "10.0.0.1:2525", timeout);
  }

  static CompletionStage<TypedOutcome<Long>> counter(RaftStructures shared) {
    RaftCounter invoices = shared.counter("invoices");
    return invoices.add(1, TIMEOUT);
  }

  static CompletionStage<TypedOutcome<RaftEntry<String>>> reference(RaftStructures shared) {
    RaftReference<String> motd = shared.reference("motd", Codec.text());
    return motd.compareAndSet(null, "hello", TIMEOUT)
        .thenCompose(set -> motd.update(text -> text + " world", TIMEOUT));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // what becomes of it is told below
  static CompletionStage<Void> lock(RaftStructures shared, LongConsumer write) {
    // docs: begin lock
    RaftLock lock = shared.lock("invoices");
    return lock.acquire(TIMEOUT)
        .thenAccept(
            result -> {
              if (!(result instanceof TypedOutcome.Answered<RaftHolding> mine)) {
                System.out.println("no lock: " + result); // others had it, or there is no leader
                return;
              }
              RaftHolding held = mine.answer();
              held.lost().thenRun(() -> System.out.println("cut off: stop the work"));
              try {
                write.accept(held.token()); // may block, unless direct-completion is on
              } finally {
                held.release(TIMEOUT);
              }
            });
    // docs: end
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a lock that is not released ends with the session
  static boolean migrated(RaftStructures shared, LongConsumer write) {
    RaftLock lock = shared.lock("invoices");
    var acquired = lock.acquire(Duration.ofSeconds(5)).toCompletableFuture().join();
    if (acquired instanceof TypedOutcome.Answered<RaftHolding> mine) {
      try {
        write.accept(mine.answer().token());
      } finally {
        mine.answer().release(Duration.ofSeconds(5));
      }
    }
    return acquired instanceof TypedOutcome.Answered;
  }

  static CompletionStage<TypedOutcome<RaftHolding>> semaphore(RaftStructures shared) {
    RaftLock downloads = shared.semaphore("downloads", 3);
    return downloads.acquire(TIMEOUT);
  }

  static LeaderLatch latch(RaftStructures shared, Runnable start, Runnable stop) {
    return shared.latch(
        "reports",
        new LeaderLatch.Listener() {
          @Override
          public void elected(RaftHolding leadership) {
            start.run();
          }

          @Override
          public void lost() {
            stop.run();
          }
        });
  }
}
