package io.pekkoraft.downing.actor;

import io.pekkoraft.time.TimeAndChance;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Ties the {@link GatedMailbox}es and {@link LocalLease}s of an actor system to the node's lease.
 * It is closed until the agent has started. Safe for any thread.
 */
final class Gate implements Extension {
  private static final ExtensionId<Gate> ID =
      new ExtensionId<>() {
        @Override
        public Gate createExtension(ActorSystem<?> system) {
          return new Gate(system);
        }
      };

  private record Request(CompletableFuture<Boolean> answer, Runnable onLost, long deadlineNanos) {}

  private final ActorSystem<?> system;
  private final Set<ActorRef> actors = ConcurrentHashMap.newKeySet();
  private final Set<ActorRef> waiting = ConcurrentHashMap.newKeySet();
  private final Map<String, Request> wanted = new HashMap<>();
  private final Map<String, Runnable> held = new HashMap<>();
  private volatile BooleanSupplier isOpen = () -> false;
  private volatile Runnable onRequest = () -> {};

  private Gate(ActorSystem<?> system) {
    this.system = system;
  }

  static Gate of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * @param onRequest has to bring about a call of {@link #answerLeases}
   */
  void attach(BooleanSupplier isOpen, Runnable onRequest) {
    this.isOpen = isOpen;
    this.onRequest = onRequest;
  }

  // --- mailboxes

  void add(ActorRef actor) {
    actors.add(actor);
  }

  void remove(ActorRef actor) {
    actors.remove(actor);
    waiting.remove(actor);
  }

  /** Whether the actor may take a message now. If not, it is woken when it may. */
  boolean admits(ActorRef actor) {
    if (isOpen.getAsBoolean()) {
      return true;
    }
    waiting.add(actor);
    return false;
  }

  /**
   * Called at each renewal, so an actor that begins to wait during one call is woken by the next.
   */
  void wakeWaiting() {
    if (!waiting.isEmpty() && isOpen.getAsBoolean()) {
      for (ActorRef actor : List.copyOf(waiting)) {
        waiting.remove(actor);
        actor.tell(GatedMailbox.Wake.WAKE, ActorRef.noSender());
      }
    }
  }

  /**
   * For a gate that never opens again: the shutdown would wait in vain for stop messages to pass.
   */
  void stopAllActors() {
    List.copyOf(actors).forEach(this::stop);
  }

  private void stop(ActorRef actor) {
    actors.remove(actor);
    system.classicSystem().stop(actor);
  }

  // --- leases

  /** Pekko appends the path of the singleton's manager. */
  static String singletonLeasePrefix(String system) {
    return system + "-singleton-";
  }

  synchronized CompletionStage<Boolean> acquire(String name, Runnable onLost, Duration timeout) {
    Request earlier = wanted.get(name);
    Request request =
        earlier == null
            ? new Request(
                new CompletableFuture<>(),
                onLost,
                TimeAndChance.of(system).monotonicNanos() + timeout.toNanos())
            : new Request(earlier.answer(), onLost, earlier.deadlineNanos());
    wanted.put(name, request);
    onRequest.run();
    return request.answer();
  }

  synchronized void release(String name) {
    held.remove(name);
    Request request = wanted.remove(name);
    if (request != null) {
      request.answer().complete(false);
    }
  }

  synchronized boolean holds(String name) {
    return held.containsKey(name) && isOpen.getAsBoolean();
  }

  /** A request waits until its deadline, because Pekko logs an error for each refusal. */
  synchronized void answerLeases(boolean granted, long nowNanos) {
    new HashMap<>(wanted)
        .forEach(
            (name, request) -> {
              if (granted) {
                held.put(name, request.onLost());
              }
              if (granted || nowNanos - request.deadlineNanos() >= 0) {
                wanted.remove(name);
                request.answer().complete(granted);
              }
            });
  }

  /**
   * Tells the holders, and stops their gated children. A singleton's manager would only send a
   * message, which cannot pass the gate, and a shard ignores the loss during a handoff. A manager
   * has to learn of the loss first, or it would never start the singleton again.
   */
  synchronized void revokeLeases() {
    Set<String> lost = new HashSet<>(held.keySet());
    Map<ActorPath, List<ActorRef>> byParent =
        actors.stream().collect(Collectors.groupingBy(actor -> actor.path().parent()));
    List<Runnable> holders = List.copyOf(held.values());
    held.clear();
    holders.forEach(Runnable::run);
    byParent.forEach(
        (parent, children) -> {
          if (lost.contains(singletonLeasePrefix(system.name()) + parent)) {
            children.forEach(this::stop);
          } else if (lost.contains(shardLease(parent))) {
            // There can be millions, and the calling thread has to go on asking for a lease.
            system.executionContext().execute(() -> children.forEach(this::stop));
          }
        });
  }

  /** The name that Pekko would give to the lease of a shard at this path. */
  private String shardLease(ActorPath shard) {
    String typeAndId = shard.parent().name() + "-" + shard.name();
    return system.name() + "-shard-" + URLDecoder.decode(typeAndId, StandardCharsets.UTF_8);
  }
}
