package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Leadership;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import io.pekkoraft.testkit.fullstack.check.DiskChecks;
import io.pekkoraft.testkit.fullstack.check.MessageChecks;
import io.pekkoraft.testkit.fullstack.check.ProtocolChecks;
import io.pekkoraft.testkit.fullstack.group.FullStackMember;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.AllDeadLetters;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A group of real members in a {@link VirtualWorld}, named a, b, c and so on. Each member has its
 * own machine and actor system. Throughout the run, Raft's invariants are checked against both the
 * messages and the bytes on the disks. This class is not thread-safe.
 *
 * <p>Although it is internal, the class stays in the test kit's jar because the manual of release
 * 0.2.0 told users that they could use it.
 *
 * <pre>{@code
 * FullStackCluster cluster = FullStackCluster.of(3, 1, Counter::new);
 * String leader = cluster.awaitLeader();
 * cluster.machine(leader).losePower();
 * cluster.awaitLeader();
 * }</pre>
 */
@InternalApi
public final class FullStackCluster {
  /** The time within which a group without faults must elect a leader. */
  public static final Duration ELECTION_LIMIT = Cluster.ELECTION_LIMIT;

  private final VirtualWorld world;
  private final Map<String, FullStackMember> members = new LinkedHashMap<>();
  private final ClientHistory history;
  private final DiskChecks disks;
  private final ProtocolChecks checks;

  private FullStackCluster(
      VirtualWorld world,
      int size,
      NodeSettings settings,
      Config overrides,
      Supplier<? extends StateMachine> stateMachine) {
    this.world = world;
    Config config = overrides.withFallback(FullStackMember.config());
    Map<Machine, Member> voters = new LinkedHashMap<>();
    for (int i = 0; i < size; i++) {
      Machine machine = world.add(String.valueOf((char) ('a' + i)));
      voters.put(
          machine, new Member(NodeId.of(machine.name()), i + 1, machine.address().toString()));
    }
    this.history = new ClientHistory(world);

    this.disks =
        new DiskChecks(world, List.copyOf(voters.keySet()), FullStackMember::durable, history);
    MessageChecks messages = new MessageChecks(world, disks.logSafety());
    this.checks = new ProtocolChecks(world, disks, messages);
    FullStackMember.Group group =
        new FullStackMember.Group(
            settings,
            new Configuration(List.copyOf(voters.values())),
            stateMachine,
            history,
            messages,
            disks,
            checks);
    voters.forEach((machine, member) ->
        members.put(machine.name(), new FullStackMember(group, machine, member, config)));
    world.network().onSend(checks::sent);
    world.network().onArrival(messages::arrived);
    world.network().onSend(this::speaks);
    world.showDisks(disks::lastRead);
  }

  private void speaks(Flight flight) {
    FullStackMember member = members.get(flight.from().name());
    if (member != null && flight.peerMessage() != null) {
      member.speaks();
    }
  }

  /**
   * Starts a group with the settings of {@link Cluster#SETTINGS}.
   *
   * @param stateMachine creates a new state machine for each start of a member
   */
  public static FullStackCluster of(
      int size, long seed, Supplier<? extends StateMachine> stateMachine) {
    FullStackCluster cluster =
        in(VirtualWorld.of(seed), size, Cluster.SETTINGS, ConfigFactory.empty(), stateMachine);
    cluster.names().forEach(cluster::start);
    return cluster;
  }

  /**
   * Creates a group in an existing world, without starting its members.
   *
   * @param settings the protocol settings of all members
   * @param overrides the configuration of the actor systems
   */
  public static FullStackCluster in(
      VirtualWorld world,
      int size,
      NodeSettings settings,
      Config overrides,
      Supplier<? extends StateMachine> stateMachine) {
    return new FullStackCluster(world, size, settings, overrides, stateMachine);
  }

  public VirtualWorld world() {
    return world;
  }

  public List<String> names() {
    return List.copyOf(members.keySet());
  }

  /** Returns the names of all members except the given ones. */
  public List<String> others(String... names) {
    return names().stream().filter(name -> !List.of(names).contains(name)).toList();
  }

  private FullStackMember member(String name) {
    FullStackMember member = members.get(name);
    if (member == null) {
      throw new IllegalArgumentException("there is no member " + name);
    }
    return member;
  }

  public Machine machine(String name) {
    return member(name).machine();
  }

  /**
   * @throws IllegalStateException if the member's process is not running
   */
  public ActorSystem<?> system(String name) {
    return machine(name).system();
  }

  public boolean isRunning(String name) {
    return member(name).runs();
  }

  /**
   * Returns the member's handle, whose calls run on its machine. A request never completes if the
   * machine goes down before the answer.
   *
   * @throws IllegalStateException if the member is not running
   */
  public RaftGroup group(String name) {
    return member(name).group();
  }

  /** Returns the state machine that was created when the member last started. */
  public StateMachine stateMachine(String name) {
    StateMachine newest = member(name).stateMachine();
    if (newest == null) {
      throw new IllegalStateException("member " + name + " was never started");
    }
    return newest;
  }

  /** Returns the index of the last command that the member has applied. */
  public long appliedIndex(String name) {
    return member(name).appliedIndex();
  }

  ClientHistory history() {
    return history;
  }

  ProtocolChecks checks() {
    return checks;
  }

  DiskChecks disks() {
    return disks;
  }

  /** Overrides the configuration of one member's actor system, from its next start on. */
  public void overrides(String name, Config overrides) {
    member(name).override(overrides);
  }

  /** Replaces one member's state machine from its next start on, as in a rolling upgrade. */
  public void upgrade(String name, Supplier<? extends StateMachine> newStateMachine) {
    member(name).upgrade(newStateMachine);
  }

  /** Subscribes a listener to the dead letters of a running actor system. */
  public void deadLetters(String name, Consumer<DeadLetter> listener) {
    ActorSystem<?> system = system(name);
    machine(name)
        .run(() -> {
          ActorRef<AllDeadLetters> hears =
              system.systemActorOf(
                  Behaviors.receiveMessage(letter -> {
                    listener.accept(
                        new DeadLetter(letter.message(), letter.sender(), letter.recipient()));
                    return Behaviors.same();
                  }),
                  "hears-dead-letters",
                  Props.empty());
          system.eventStream().tell(new EventStream.Subscribe<>(AllDeadLetters.class, hears));
        });
  }

  // --- starting and stopping; to crash a member, use its machine

  /**
   * Starts a member from the data on its disk, after starting its actor system if necessary. Does
   * nothing if the member is running or stopping.
   */
  public void start(String name) {
    member(name).start();
  }

  /**
   * Begins to stop a member gracefully, and returns at once. Its actor system keeps running.
   *
   * @param timeout the time after which the process is killed if the member has not stopped
   * @param then called when the member has stopped or was killed
   * @throws IllegalStateException if the member is not running
   */
  public void stop(String name, Duration timeout, Runnable then) {
    member(name).stop(timeout, then);
  }

  // --- the network

  /** Drops all messages from one member to another. */
  public void cutOneWay(String from, String to) {
    world.network().cut(from, to);
  }

  /** Drops all messages between two members, in both directions. */
  public void cut(String one, String other) {
    world.network().cut(one, other);
    world.network().cut(other, one);
  }

  /** Drops all messages from and to a member. */
  public void isolate(String name) {
    others(name).forEach(other -> cut(name, other));
  }

  /** Ends all cuts. */
  public void heal() {
    world.network().healAll();
  }

  // --- time

  public void elapse(Duration duration) {
    world.elapse(duration);
  }

  /**
   * @param what a description of the condition, for the failure report
   * @throws AssertionError if the condition is not true within {@code limit}
   */
  public void await(String what, Duration limit, BooleanSupplier condition) {
    if (!world.await(condition, limit)) {
      throw world.failure("not within " + limit + ": " + what);
    }
  }

  // --- leaders and commands

  /**
   * Returns the member that claims to be the leader, or null if none does. If several do, it
   * returns the one with the highest term.
   */
  public @Nullable String leader() {
    String leader = null;
    long term = 0;
    for (FullStackMember member : members.values()) {
      Leadership leadership = member.runs() ? member.group().leadership() : null;
      if (leadership != null && leadership.term() > term) {
        term = leadership.term();
        leader = member.machine().name();
      }
    }
    return leader;
  }

  /**
   * Waits for a leader.
   *
   * @return its name
   * @throws AssertionError if there is none within {@link #ELECTION_LIMIT}
   */
  public String awaitLeader() {
    return awaitLeaderAmong(names());
  }

  public String awaitLeaderAmong(List<String> candidates) {
    @Nullable String[] leader = new String[1];
    await(
        "a leader among " + candidates,
        ELECTION_LIMIT,
        () -> {
          leader[0] = leader();
          return leader[0] != null && candidates.contains(leader[0]);
        });
    return Objects.requireNonNull(leader[0]);
  }

  /**
   * Proposes a command at the leader, and waits until it is committed.
   *
   * @throws AssertionError if the command is not committed within {@code timeout}
   */
  public Outcome.Committed commit(byte[] command, Duration timeout) {
    CompletableFuture<Outcome> answer =
        group(awaitLeader()).propose(command, timeout).toCompletableFuture();
    await("an answer", timeout.plusSeconds(1), answer::isDone);
    if (answer.join() instanceof Outcome.Committed committed) {
      return committed;
    }
    throw world.failure("not committed: " + answer.join());
  }
}
