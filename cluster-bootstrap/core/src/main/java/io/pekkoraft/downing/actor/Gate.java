package io.pekkoraft.downing.actor;

import io.pekkoraft.downing.NodeAgent.State;
import io.pekkoraft.mailbox.PausableQueue;
import io.pekkoraft.mailbox.PauseBudget;
import io.pekkoraft.time.TimeAndChance;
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
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Lets entities and singletons run only while the node holds its lease. The gate controls all
 * {@link GatedMailbox}es and {@link LocalLease}s of an actor system, and is closed until the agent
 * has started. The agent ({@link AgentActor}) is the actor that renews the node's lease.
 * Thread-safe.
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
  private final PauseBudget budget;
  private final OrderlyStop stop;
  private final LeasePaths names;
  private final LocalWork work;
  private final ActorCheck check;

  /**
   * The actors that were stopped by force after the node reached the state {@code ENDED}. Only the
   * agent uses this set.
   */
  private final Set<ActorRef> killed = new HashSet<>();

  private boolean refusesSingletons;
  private volatile State state = State.WAITING;
  private volatile BooleanSupplier isOpen = () -> false;
  private volatile Runnable onRequest = () -> {};
  private volatile boolean hasAgent;

  private Gate(ActorSystem<?> system) {
    this.system = system;
    budget = PauseBudget.of(system);
    names = new LeasePaths(system);
    stop = new OrderlyStop(system, names);
    work = new LocalWork(system, actors);
    check = new ActorCheck(names, actors, DowningStatus.of(system));
  }

  static Gate of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * @param onRequest must trigger a call of {@link #answerLeases}
   */
  void attach(BooleanSupplier isOpen, Runnable onRequest) {
    this.isOpen = isOpen;
    this.onRequest = onRequest;
  }

  /** Called before the agent's actor starts. */
  void expectAgent() {
    hasAgent = true;
  }

  boolean isOpenOrUnused() {
    return !hasAgent || isOpen.getAsBoolean();
  }

  LocalWork work() {
    return work;
  }

  // --- mailboxes

  /** Registers a new actor. Throws if {@link ActorCheck} refuses it. */
  void add(ActorRef actor) {
    ActorRef parent = ((InternalActorRef) actor).getParent();
    String parentClass = LocalWork.className(parent);
    if (parentClass.equals(ChosenMailbox.SHARD)) {
      check.onEntity(actor, parent);
    } else if (parentClass.equals(ChosenMailbox.MANAGER)) {
      check.onSingleton(actor, parent);
      work.addManager(parent);
    }
    actors.add(actor);
  }

  /**
   * Throws if {@link ActorCheck} refuses the shard's event-sourced store of remembered entities.
   */
  void onEventSourcedStore(ActorRef store) {
    check.onEventSourcedStore(((InternalActorRef) store).getParent(), system.settings().config());
  }

  void remove(ActorRef actor) {
    actors.remove(actor);
    waiting.remove(actor);
    stop.onStopped(actor);
  }

  void onArrival() {
    budget.onArrival();
  }

  /**
   * Returns true if so many messages have queued up during the pause that they could fill the heap.
   */
  boolean isFull() {
    return budget.isSpent();
  }

  /** Whether Pekko's stop message is delivered to the actor although the gate is closed. */
  boolean passesStopMessageTo(ActorRef actor) {
    return hasGivenUp() && !stop.isReplaced(actor);
  }

  /**
   * Stops the actor by force after its current message. The actor may need further messages to stop
   * by itself, and the closed gate would block them.
   */
  void stopAfterThisMessage(ActorRef actor) {
    system.classicSystem().stop(actor);
  }

  private boolean hasGivenUp() {
    State present = state;
    return present != State.RUNNING && present != State.PAUSED;
  }

  /**
   * Returns true if the actor may handle a message now. Otherwise the actor is woken when the gate
   * opens.
   */
  boolean admits(ActorRef actor) {
    if (isOpen.getAsBoolean()) {
      return true;
    }
    waiting.add(actor);
    return false;
  }

  /**
   * Applies the node's state, and wakes the waiting actors if they may run. This method is called
   * at each tick and each lease renewal, so an actor that begins to wait during one call is woken
   * by the next.
   */
  void update(State present, long nowNanos) {
    boolean beginsToStop = !hasGivenUp() && (present == State.STOPPED || present == State.ENDED);
    if (present == State.PAUSED) {
      budget.measure();
    } else if (present == State.RUNNING) {
      budget.reset();
    }
    state = present;
    if (!waiting.isEmpty() && (beginsToStop || isOpen.getAsBoolean())) {
      for (ActorRef actor : List.copyOf(waiting)) {
        waiting.remove(actor);
        PausableQueue.wake(actor);
      }
    }
    stop.tick(nowNanos);
    check.tick();
    if (present == State.ENDED && !stop.isUnderWay()) {
      // The gate never opens again, so the remaining actors would block the shutdown.
      actors.stream().filter(killed::add).forEach(system.classicSystem()::stop);
    }
  }

  // --- leases

  synchronized CompletionStage<Boolean> acquire(String name, Runnable onLost, Duration timeout) {
    if (names.isOfShardCoordinator(name)) {
      // A shard coordinator never loses its lease, because a loss would stop the shard region for
      // good.
      return CompletableFuture.completedFuture(true);
    }
    if (refusesSingletons && names.isOfManager(name)) {
      // Never answer, because Pekko would ask again after each refusal.
      return new CompletableFuture<>();
    }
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

  /**
   * Stops granting leases to singletons, because Pekko's shutdown would not wait for a singleton
   * that starts on an exiting node.
   */
  synchronized void refuseFurtherSingletons() {
    refusesSingletons = true;
  }

  /** Whether a singleton runs on this node, or is about to start. */
  synchronized boolean hostsSingleton() {
    return work.hasSingletons()
        || Stream.concat(wanted.keySet().stream(), held.keySet().stream())
            .anyMatch(name -> names.isOfManager(name) && !names.managerOf(name).isTerminated());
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

  /**
   * Grants the pending lease requests that may be granted now. Any other request is refused only at
   * its deadline, because Pekko logs an error for each refusal.
   */
  synchronized void answerLeases(boolean toSingletons, boolean toShards, long nowNanos) {
    new HashMap<>(wanted)
        .forEach((name, request) -> {
          boolean granted = names.isOfManager(name) ? toSingletons : toShards;
          if (granted) {
            held.put(name, request.onLost());
            onGranted(name);
          }
          if (granted || nowNanos - request.deadlineNanos() >= 0) {
            wanted.remove(name);
            request.answer().complete(granted);
          }
        });
  }

  private void onGranted(String lease) {
    check.onGranted(lease);
    if (names.isOfManager(lease)) {
      stop.onGrantedToManager(lease);
      work.addManager(names.managerOf(lease));
    }
  }

  /**
   * Takes the leases away from all shards and singleton managers, and stops their entities and
   * singletons.
   */
  synchronized void stopWork(long withinNanos) {
    stop.begin(held, actors, TimeAndChance.of(system).monotonicNanos(), withinNanos);
    held.clear();
  }

  /**
   * Called when other nodes may already run this node's entities. The entities then get no stop
   * messages, because handling one could overwrite the state of a successor.
   */
  void onReplaced() {
    stop.skipHandOffs();
  }

  /**
   * Called when Pekko has downed this node. The singleton managers then send their stop messages by
   * themselves, and must not lose their leases: a manager that hears of the downing after the loss
   * stops at once, and takes its singleton with it.
   */
  synchronized void onDowned() {
    held.keySet().removeIf(names::isOfManager);
  }

  boolean isStopping() {
    return stop.isUnderWay();
  }
}
