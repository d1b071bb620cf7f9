package io.pekkoraft.simulated;

import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.session.Session;
import io.pekkoraft.singleton.FencingToken;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.singleton.example.InvoiceNumbers;
import io.pekkoraft.singleton.example.InvoiceNumbers.Command;
import io.pekkoraft.singleton.example.InvoiceNumbers.Issued;
import io.pekkoraft.singleton.example.InvoiceNumbers.Next;
import io.pekkoraft.singleton.example.InvoiceTable;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.Instances;
import java.time.Duration;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs the manual's singleton for invoice numbers in three simulated processes, each with a client
 * that keeps requesting numbers. Checks at every step that at most one process holds the
 * singleton's lease.
 */
final class Invoicing {
  static final String CONFIG =
      """
      include classpath("pekko-raft-application.conf")
      pekko.loglevel = OFF
      pekko.coordinated-shutdown.default-phase-timeout = 1 s
      pekko.actor {
        serializers.invoices = "io.pekkoraft.singleton.example.InvoiceSerializer"
        serialization-bindings {
          "io.pekkoraft.singleton.example.InvoiceNumbers$Command" = invoices
          "io.pekkoraft.singleton.example.InvoiceNumbers$Issued" = invoices
        }
      }
      """;

  private static final String NAME = "invoice-numbers";
  private static final Duration ASK_INTERVAL = Duration.ofMillis(40);
  private static final Duration WORK = Duration.ofMillis(300);
  private static final Duration LIMIT = Duration.ofSeconds(20);

  final Instances instances = Instances.of(NAME);
  final InvoiceTable table = new InvoiceTable();
  final ApplicationCluster cluster;
  private final IdentityHashMap<ActorSystem<?>, Session> sessions = new IdentityHashMap<>();
  private final Set<Long> issued = new HashSet<>();
  private boolean issuedTwice;
  private Duration nextWork = Duration.ZERO;
  private boolean atWork;
  private long workingToken;
  private long lateWritesRefused;
  private long lateWritesDone;

  private enum Ask {
    ASK
  }

  /**
   * Starts all three processes.
   *
   * @param drift the maximum clock drift
   * @param config settings for all processes, which override {@link #CONFIG}
   */
  Invoicing(long seed, double drift, String config) {
    cluster =
        ApplicationTestKit.of(this::main)
            .config(CONFIG)
            .config(config)
            .drift(drift)
            .seed(seed)
            .start();
    cluster.always("at most one process holds the lease", () -> holders() <= 1);
    cluster.always("no number is issued twice", () -> !issuedTwice);
    cluster.always(
        "no instance starts while its predecessor is handling a message",
        () -> !atWork || instances.newestToken() == workingToken);
    cluster.always("late writes of an old instance are rejected", () -> lateWritesDone == 0);
  }

  Invoicing(long seed, double drift) {
    this(seed, drift, "");
  }

  Invoicing(long seed) {
    this(seed, 0);
  }

  /** Runs at each start of a process. */
  private void main(ActorSystem<?> system) {
    sessions.put(system, PekkoRaft.get(system).session());
    ActorRef<Command> numbers =
        RaftSingleton.get(system)
            .init(
                RaftSingletonActor.of(token -> numbers(system, token), NAME)
                    .withStopMessage(InvoiceNumbers.Stop.STOP));
    system.systemActorOf(client(numbers), "client", Props.empty());
  }

  /**
   * Returns the manual's singleton, observed by {@link #instances}. Each instance first writes its
   * token to the table, which then rejects older tokens. The instance also schedules a job that
   * keeps writing after the instance has stopped.
   */
  private Behavior<Command> numbers(ActorSystem<?> system, FencingToken token) {
    return instances.observed(
        token.value(),
        Behaviors.setup(context -> {
          table.next(token.value());
          system
              .scheduler()
              .scheduleAtFixedRate(
                  ASK_INTERVAL,
                  ASK_INTERVAL,
                  () -> writeLate(token.value()),
                  system.executionContext());
          return Behaviors.intercept(Slow::new, InvoiceNumbers.create(table, token));
        }));
  }

  /** Delays the stop message, and makes a message handler slow when a test asks for that. */
  private final class Slow extends BehaviorInterceptor<Command, Command> {
    private boolean asked;

    Slow() {
      super(Command.class);
    }

    @Override
    public Behavior<Command> aroundReceive(
        TypedActorContext<Command> ctx, Command message, ReceiveTarget<Command> target) {
      if (message == InvoiceNumbers.Stop.STOP && !asked) {
        asked = true;
        ctx.asJava().scheduleOnce(WORK, ctx.asJava().getSelf(), message);
        return Behaviors.same();
      }
      work();
      return target.apply(ctx, message);
    }
  }

  private void work() {
    Duration work = nextWork;
    nextWork = Duration.ZERO;
    if (!work.isZero()) {
      workingToken = instances.newestToken();
      atWork = true;
      cluster.work(work);
      atWork = false;
    }
  }

  /**
   * Begins to terminate a process while its singleton is handling a message, and waits until the
   * handler returns.
   *
   * @param work how long the handler takes
   */
  void terminateDuringHandler(String home, Duration work) {
    nextWork = work;
    cluster
        .world()
        .schedule(
            ASK_INTERVAL.multipliedBy(4).toNanos(),
            () -> cluster.machine(home).beginTermination(() -> {}));
    cluster.await("the slow handler has returned", LIMIT, () -> nextWork.isZero() && !atWork);
  }

  private void writeLate(long token) {
    boolean late = token < instances.newestToken();
    try {
      table.next(token);
      lateWritesDone += late ? 1 : 0;
    } catch (IllegalStateException refused) {
      lateWritesRefused++;
    }
  }

  private Behavior<Object> client(ActorRef<Command> numbers) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Ask.ASK, ASK_INTERVAL);
          return Behaviors.receive(Object.class)
              .onMessageEquals(
                  Ask.ASK,
                  () -> {
                    numbers.tell(new Next(context.getSelf().narrow()));
                    return Behaviors.same();
                  })
              .onMessage(Issued.class, this::onIssued)
              .build();
        }));
  }

  private Behavior<Object> onIssued(Issued number) {
    issuedTwice |= !issued.add(number.number());
    return Behaviors.same();
  }

  /** Returns how many processes hold the singleton's lease now, according to their own clocks. */
  private int holders() {
    List<Long> tokens = instances.tokens();
    int holders = 0;
    for (String name : cluster.names()) {
      Session session = cluster.isRunning(name) ? sessions.get(cluster.system(name)) : null;
      for (int i = Math.max(0, tokens.size() - 3); session != null && i < tokens.size(); i++) {
        holders += session.holds("singleton/" + NAME, tokens.get(i)) ? 1 : 0;
      }
    }
    return holders;
  }

  int issued() {
    return issued.size();
  }

  long lateWritesRefused() {
    return lateWritesRefused;
  }

  // --- data loss in the coordination group

  /** Kills all processes, wipes their disks, and restarts them. */
  void formAgain() {
    cluster.names().forEach(cluster::crash);
    cluster.names().forEach(name -> cluster.machine(name).disk().wipe());
    cluster.names().forEach(cluster::start);
  }

  /** Returns a copy of each disk. */
  Map<String, Disk.Copy> backup() {
    Map<String, Disk.Copy> copies = new TreeMap<>();
    cluster.names().forEach(name -> copies.put(name, cluster.machine(name).disk().copy()));
    return copies;
  }

  /** Kills all processes, and restarts them on the given disk copies. */
  void putBack(Map<String, Disk.Copy> backup) {
    cluster.names().forEach(cluster::crash);
    backup.forEach((name, copy) -> cluster.machine(name).disk().putBack(copy));
    cluster.names().forEach(cluster::start);
  }

  // --- waiting

  /** Waits until exactly one instance runs and answers, and returns its process. */
  String awaitHost() {
    int before = issued();
    cluster.await(
        "one instance, and an answer",
        LIMIT,
        () -> instances.alive() == 1 && holders() == 1 && issued() > before + 2);
    return instances.processes().get(0);
  }

  /**
   * Waits until an instance with a later token acts.
   *
   * @return how long it took
   */
  Duration awaitNext(long token) {
    Duration begin = cluster.now();
    cluster.await("a later instance", LIMIT, () -> instances.newestToken() > token);
    return cluster.now().minus(begin);
  }

  /** Waits until the coordination group has a leader, and returns its process. */
  String awaitLeader() {
    cluster.await("a leader", LIMIT, () -> !leader().isEmpty());
    return leader();
  }

  private String leader() {
    String leader = "";
    long term = 0;
    for (String name : cluster.names()) {
      Leadership leadership = cluster.isRunning(name) ? group(name).leadership() : null;
      if (leadership != null && leadership.term() > term) {
        term = leadership.term();
        leader = name;
      }
    }
    return leader;
  }

  RaftGroup group(String name) {
    return PekkoRaft.get(cluster.system(name)).group("coordination").orElseThrow();
  }

  /**
   * Transfers the leadership to a process. After a network partition this needs several attempts.
   */
  void lead(String name) {
    for (int attempt = 0; attempt < 20 && !awaitLeader().equals(name); attempt++) {
      cluster.on(leader(), system -> group(leader()).transferLeadership(NodeId.of(name), LIMIT));
      cluster.elapse(Duration.ofSeconds(1));
    }
    cluster.await(name + " leads", LIMIT, () -> leader().equals(name));
  }
}
