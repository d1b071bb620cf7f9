package io.pekkoraft.product;

import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedInternals;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.Machine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** One process of the application, from its start to its end, as the workloads use it. */
final class AppProcess {
  /** The time to live of sessions, and therefore of locks and ephemeral keys. */
  static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

  private static final int TICK_MILLIS = 200;

  final Node node;
  final ActorSystem<?> system;

  /** This process's current member of the ledger group, or a remote client. */
  RaftClient client;

  /** This process's state machine of the ledger group. Unused in a client and in a witness. */
  Ledger ledger;

  /**
   * Whether the application has stopped its ledger member. If so, the process need not serve ledger
   * requests.
   */
  boolean isLedgerStopped;

  /**
   * This process's state machine of the structures group. Unused in a client, in a witness, and in
   * a run whose {@link Mix} has no structures.
   */
  final Structures structuresState = new Structures();

  final HeldAtShutdown held;

  private final Run run;
  private final Machine machine;
  private final @Nullable RaftStructures structures;
  private final @Nullable ReplicatedValueRef<Long, Chain> replicated;
  private final List<Pending> pending = new ArrayList<>();

  /** When the newest successful request of each kind began. */
  private final Map<String, Long> served = new TreeMap<>();

  /** The group that serves each expected kind of request. */
  private final Map<String, Group> groups = new TreeMap<>();

  /** The time for which the process has run, excluding pauses. */
  private long ranMillis;

  private boolean isEnding;

  private record Pending(String what, long overdueMillis, CompletableFuture<?> answer) {}

  /** Does what the application's {@code main} does. */
  AppProcess(Run run, Node node, ActorSystem<?> system) {
    this.run = run;
    this.node = node;
    this.machine = node.machine;
    this.system = system;
    this.held = new HeldAtShutdown(run, this);
    ledger = newLedger();
    if (node.kind != Node.Kind.CLIENT) {
      requireNotReady(run, node, system);
    }
    client = connect(Group.LEDGER, ledger);
    structures = run.mix.groups.contains(Group.STRUCTURES) ? startStructures() : null;
    replicated = run.mix.groups.contains(Group.REPLICATED) ? startReplicated() : null;
    run.idle.startGroups(this);
    every(TICK_MILLIS, this::tick, false);
  }

  private Ledger newLedger() {
    return run.mix.has(Mix.Feature.DURABLE_STATE)
        ? new StoredLedger(run, node)
        : new Ledger(run, node);
  }

  /** Starts the ledger's group again, after its stop is complete. */
  void startLedger() {
    machine.run(() -> {
      ledger = newLedger();
      client = connect(Group.LEDGER, ledger);
    });
    isLedgerStopped = false;
  }

  /**
   * Checks that the process is not ready yet. A readiness probe may arrive before the application
   * has started its groups.
   */
  private static void requireNotReady(Run run, Node node, ActorSystem<?> system) {
    RaftHealth health = PekkoRaft.get(system).health().toCompletableFuture().getNow(null);
    run.require(
        health == null || !health.ready(),
        Invariant.READY_IS_CURRENT,
        () -> node + " is ready before its groups are started");
  }

  RaftClient connect(Group group, StateMachine stateMachine) {
    if (node.kind == Node.Kind.CLIENT) {
      return DistantGroup.find(system, group.id);
    }
    return PekkoRaft.get(system)
        .start(
            RaftGroupSetup.of(group.id, stateMachine)
                .onFailure(why -> run.story.tell(node + " reports: " + why.getMessage())));
  }

  private RaftStructures startStructures() {
    RaftClient group = connect(Group.STRUCTURES, BoundedAnswers.of(run, structuresState));
    return node.kind == Node.Kind.CLIENT
        ? RaftStructures.of(system, group, TIME_TO_LIVE)
        : RaftStructures.of(system, group, structuresState, TIME_TO_LIVE);
  }

  RaftStructures structures() {
    return Objects.requireNonNull(structures, "this mix has no structures");
  }

  private ReplicatedValueRef<Long, Chain> startReplicated() {
    Replicated<Chain> definition = ReplicatedWorkload.definition(run);
    if (ReplicatedWorkload.hasChangingQuery(run)) {
      definition = ReplicatedWorkload.withChangingQuery(run, definition);
    }
    if (run.reminders.areUsed()) {
      definition = run.reminders.addTo(definition);
    }
    PekkoRaft raft = PekkoRaft.get(system);
    return ReplicatedInternals.valueRef(
        node.kind == Node.Kind.CLIENT ? raft.connect(definition) : raft.start(definition));
  }

  ReplicatedValueRef<Long, Chain> replicated() {
    return Objects.requireNonNull(replicated, "this mix has no replicated state");
  }

  /**
   * Returns this process's member of the group. For the ledger, it returns the handle that the
   * application keeps even after the group has been deleted.
   */
  RaftMember member(Group group) {
    return group == Group.LEDGER
        ? (RaftMember) client
        : PekkoRaft.get(system).group(group.id).orElseThrow();
  }

  /** Returns false for a journal partition that is placed only on other nodes. */
  boolean hosts(Group group) {
    return run.mix.groups.contains(group) || PekkoRaft.get(system).group(group.id).isPresent();
  }

  boolean isAlive() {
    return !isEnding && isRunning();
  }

  /** Unlike {@link #isAlive}, returns true during the shutdown. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  boolean isRunning() {
    return machine.isRunning() && machine.system() == system;
  }

  /** Stops issuing requests, as an application does before it terminates its actor system. */
  void stopWorkloads() {
    isEnding = true;
  }

  /**
   * Runs a task in this process after the given delay. The task runs later if the process is
   * paused, and never if it has ended.
   */
  void after(long millis, Runnable task) {
    after(millis, this::isAlive, task);
  }

  /** Schedules a task that runs even if the process is shutting down. */
  void finishAfter(long millis, Runnable task) {
    after(millis, this::isRunning, task);
  }

  private void after(long millis, BooleanSupplier isWanted, Runnable task) {
    run.world.schedule(
        millis * 1_000_000,
        () -> {
          if (isWanted.getAsBoolean()) {
            machine.run(task);
          }
        });
  }

  /** Repeats a task, with random pauses of about this length. */
  void every(int millis, Runnable task) {
    every(run.mix.has(Mix.Feature.HEAVY_LOAD) ? millis : 2 * millis, task, true);
  }

  private void every(int millis, Runnable task, boolean varies) {
    after(
        varies ? run.random.nextInt(millis / 4, millis * 3 / 2) : millis,
        () -> {
          task.run();
          every(millis, task, varies);
        });
  }

  private void tick() {
    ranMillis += TICK_MILLIS;
    pending.removeIf(request -> request.answer.isDone());
    for (Pending request : pending) {
      run.require(
          ranMillis < request.overdueMillis,
          Invariant.DEADLINES,
          () -> request.what + " at " + node + " has not ended");
    }
  }

  /** Handles the answer of a request, which has to come in time and without an exception. */
  <T> void request(String what, Duration timeout, CompletionStage<T> answer, Consumer<T> handler) {
    long overdue = ranMillis + timeout.toMillis() * 11 / 10 + 1_000;
    pending.add(new Pending(what, overdue, answer.toCompletableFuture()));
    then(answer, handler);
  }

  /**
   * Passes the result of a {@link CompletionStage} to the handler. An exception is reported as a
   * problem of the run.
   */
  <T> void then(CompletionStage<T> stage, Consumer<T> handler) {
    Thread simulation = Thread.currentThread();
    var unused =
        stage
            .thenAccept(result -> {
              if (Thread.currentThread() != simulation) {
                throw new IllegalStateException(
                    "its result came on another thread, so the seed cannot repeat this run");
              }
              if (isAlive()) {
                handler.accept(result);
              }
            })
            .whenComplete((done, failure) -> {
              if (failure != null && isAlive()) {
                run.world.problem("a stage at " + node + " has failed: " + failure.getCause());
              }
            });
  }

  /**
   * Makes a call in this process, and advances time until it completes. Not for use in callbacks.
   */
  <T> T ask(Supplier<CompletionStage<T>> question) {
    CompletableFuture<T> answer = begin(question);
    if (!run.await(30_000, answer::isDone)) {
      run.fail(Invariant.DEADLINES, "a call at " + node + " has not ended");
    }
    return answer.join();
  }

  /** Starts a call in this process, which must not be paused. Not for use in callbacks. */
  <T> CompletableFuture<T> begin(Supplier<CompletionStage<T>> question) {
    List<CompletionStage<T>> asked = new ArrayList<>(1);
    machine.run(() -> asked.add(question.get()));
    return asked.get(0).toCompletableFuture();
  }

  RaftStatus status(Group group) {
    return ask(() -> member(group).status());
  }

  /**
   * Registers a kind of request that must succeed in this process during each {@link Service}
   * check.
   */
  void expect(Group group, String kind) {
    groups.put(kind, group);
    served.put(kind, -1L);
  }

  void served(String kind, long beganNanos) {
    served.merge(kind, beganNanos, Math::max);
  }

  /**
   * Returns each kind of request for which a successful request began at or after the given time.
   */
  List<String> servedSince(long since) {
    return served.keySet().stream()
        .filter(kind -> served.getOrDefault(kind, -1L) >= since)
        .toList();
  }

  List<String> servedSince(long since, Group group) {
    return servedSince(since).stream().filter(kind -> groups.get(kind) == group).toList();
  }

  List<String> missing(long since) {
    return served.entrySet().stream()
        .filter(kind -> kind.getValue() < since)
        .filter(kind -> !isLedgerStopped || groups.get(kind.getKey()) != Group.LEDGER)
        .map(kind -> kind.getKey() + " at " + node)
        .toList();
  }
}
