package io.pekkoraft.cluster.example;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.structures.LeaderLatch;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.RestartSettings;
import org.apache.pekko.stream.javadsl.RestartSource;

/** The examples of docs/structures.md, docs/maps.md and docs/locks.md. */
@SuppressWarnings("FutureReturnValueIgnored") // the examples are written like application code
final class Shared {
  private Shared() {}

  // docs: begin start
  /** Call this once in each member's process, and share the result. */
  static RaftStructures start(ActorSystem<?> system) {
    Structures state = new Structures();
    RaftGroup group = PekkoRaft.get(system).start("shared", state);
    return RaftStructures.of(system, group, state, Duration.ofSeconds(10));
  }

  static CompletionStage<String> nextInvoice(RaftStructures shared) {
    return shared
        .counter("invoices")
        .add(1)
        .thenApply(outcome -> {
          if (outcome.isAnswered()) {
            return "Invoice " + outcome.answer();
          }
          return outcome.mayBeDone() ? "A number may have been used up" : "Nothing happened";
        });
  }

  // docs: end

  static CompletionStage<TypedOutcome<RaftEntry<String>>> reference(RaftStructures shared) {
    RaftReference<String> banner = shared.reference("banner", Codec.text());
    return banner.set("Closed on Monday").thenCompose(written -> banner.get());
  }

  static CompletionStage<String> map(RaftStructures shared) {
    // docs: begin map
    RaftMap<String> prices = shared.map("prices", Codec.text());
    return prices
        .put("tea", "2.50")
        .thenApply(TypedOutcome::answer) // fails the stage if the write was not confirmed
        .thenCompose(written -> prices.get("tea"))
        .thenApply(read -> "Tea costs " + read.answer().value());
    // docs: end
  }

  static CompletionStage<TypedOutcome<RaftEntry<Integer>>> update(
      ActorSystem<?> system, RaftStructures shared) {
    // docs: begin update
    RaftMap<Integer> stock = shared.map("stock", Codec.serialization(system, Integer.class));
    return stock.update("tea", packs -> packs == null ? 20 : packs + 20);
    // docs: end
  }

  // docs: begin step
  /** Answers false, and changes nothing, if the key has changed or the new name is taken. */
  static CompletionStage<TypedOutcome<Boolean>> rename(
      RaftMap<String> prices, RaftEntry<String> read, String newName) {
    return prices
        .step()
        .ifUnchanged(read)
        .ifAbsent(newName)
        .remove(read.key())
        .put(newName, Objects.requireNonNull(read.value()))
        .commit();
  }

  // docs: end

  static CompletionStage<TypedOutcome<RaftHolding>> register(RaftStructures shared, String id) {
    // docs: begin register
    RaftMap<String> services = shared.map("services", Codec.text());
    return services
        .withTimeout(Duration.ofSeconds(15)) // longer than the session's time to live
        .register("mail/" + id, "10.0.0.1:2525");
    // docs: end
  }

  static Map<String, String> mailHosts(ActorSystem<?> system, RaftStructures shared) {
    RaftMap<String> services = shared.map("services", Codec.text());
    Map<String, String> mailHosts = new ConcurrentHashMap<>();
    RestartSettings backoff =
        RestartSettings.create(Duration.ofSeconds(1), Duration.ofSeconds(10), 0.2);
    RestartSource.onFailuresWithBackoff(backoff, () -> services.watch("mail/"))
        .runForeach(update -> update.applyTo(mailHosts), system);
    return mailHosts;
  }

  /**
   * Keeps {@code hosts} in sync with the registered services, and returns an action that stops the
   * updates.
   */
  static CompletionStage<Runnable> follow(RaftMap<String> services, Map<String, String> hosts) {
    return services
        .entries("mail/")
        .thenApply(read -> {
          RaftMap.Entries<String> found = read.answer();
          found.entries().forEach(entry -> hosts.put(entry.key(), entry.value()));
          return services.watch("mail/", found.epoch(), found.revision(), new Hosts(hosts));
        });
  }

  record Hosts(Map<String, String> hosts) implements RaftMap.Watcher<String> {
    @Override
    public CompletionStage<?> changed(List<RaftEntry<String>> changes, long revision) {
      changes.forEach(
          entry -> hosts.compute(entry.key(), (key, before) -> entry.value())); // null if removed
      return CompletableFuture.completedFuture(revision);
    }

    @Override
    public void forgotten() {
      hosts.clear(); // this watcher has missed changes, so the application has to call follow again
    }
  }

  static CompletionStage<String> cleanUpUnlessBusy(RaftStructures shared, LongConsumer cleanUp) {
    return shared
        .lock("cleanup")
        .tryAcquire()
        .thenApply(outcome -> {
          if (!outcome.isAnswered()) {
            return "The request failed: " + outcome;
          }
          Optional<RaftHolding> holding = outcome.answer();
          if (holding.isEmpty()) {
            return "Somebody else is cleaning up";
          }
          try {
            cleanUp.accept(holding.get().token());
            return "Cleaned up";
          } finally {
            holding.get().release();
          }
        });
  }

  /** Uses the lock from code that blocks. */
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

  static CompletionStage<TypedOutcome<String>> semaphore(
      RaftStructures shared, Supplier<CompletionStage<String>> download) {
    // docs: begin semaphore
    RaftLock downloads = shared.semaphore("downloads", 3);
    return downloads.withLock(permit -> download.get());
    // docs: end
  }

  static LeaderLatch latch(RaftStructures shared, LongConsumer startReports, Runnable stopReports) {
    // docs: begin latch
    return shared.latch(
        "reports",
        new LeaderLatch.Listener() {
          @Override
          public void elected(RaftHolding leadership) {
            startReports.accept(leadership.token()); // starts the work in the background
          }

          @Override
          public void lost() {
            stopReports.run();
          }
        });
    // docs: end
  }
}
