package io.pekkoraft.testkit.fullstack;

import com.typesafe.config.Config;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.engine.Wires;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.recording.ObservedMember;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.ConnectionsSetup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.jspecify.annotations.Nullable;

/**
 * A simulated machine with an address, a clock and a disk. It runs at most one process, which has
 * one actor system. The address, the clock and the disk outlive the process.
 */
@StableApi
public final class Machine {
  private static final int PORT = 2551;
  private static final int FIRST_TRANSPORT_PORT = 20_000;

  private static final Duration TERMINATION_LIMIT = Duration.ofSeconds(60);

  private final VirtualWorld world;
  private final String name;
  private final Address address;
  private final SplittableRandom random;
  private final Disk disk;
  private long clockOrigin;
  private double clockRate = 1;
  private long timeOfDayErrorMicros;
  private long powerLosses;
  private int starts;
  private long resumedNanos = -1;
  private final Connected host = new Connected();
  private final List<ObservedMember> members = new ArrayList<>();
  private final List<Runnable> waiting = new ArrayList<>();
  private Predicate<String> hanging = dispatcher -> false;
  private @Nullable MachineBoot boot;
  private @Nullable ActorSystem<?> system;

  Machine(VirtualWorld world, String name, String systemName, SplittableRandom random) {
    this.world = world;
    this.name = name;
    this.address = new Address("pekko", systemName, name, PORT);
    this.random = random;
    this.clockOrigin = random.nextLong(-1L << 50, 1L << 50);
    this.disk = new Disk(this, random.split());
  }

  /** Returns the name of the machine, which is also its host name. */
  public String name() {
    return name;
  }

  @InternalApi
  public VirtualWorld world() {
    return world;
  }

  /** Returns the address of the machine's actor system: {@code pekko://system@name:2551}. */
  public Address address() {
    return address;
  }

  public Disk disk() {
    return disk;
  }

  @InternalApi
  public @Nullable MachineBoot boot() {
    return boot;
  }

  @InternalApi
  public Wires.Host host() {
    return host;
  }

  /** Adapts this machine to {@link Wires.Host}. */
  @InternalApi
  public final class Connected implements Wires.Host {
    @InternalApi
    public Machine machine() {
      return Machine.this;
    }

    @Override
    public @Nullable Wires wires() {
      MachineBoot running = boot;
      return running == null ? null : running.wires();
    }

    @Override
    public boolean isRefusing() {
      return world.network().isRefusing(Machine.this);
    }

    @Override
    public boolean hasOtherListener(int port) {
      return port == PORT;
    }

    @Override
    public boolean isCut(Wires.Host to) {
      return world.network().isCut(Machine.this, ((Connected) to).machine());
    }
  }

  public boolean isRunning() {
    return boot != null;
  }

  /**
   * Returns the actor system of the running process.
   *
   * @throws IllegalStateException if no process is running
   */
  public ActorSystem<?> system() {
    ActorSystem<?> running = system;
    if (running == null) {
      throw new IllegalStateException("nothing runs on " + name);
    }
    return running;
  }

  // --- clock

  /**
   * Sets how many nanoseconds the machine's clock advances per virtual nanosecond. Call this method
   * while no process is running, because running timers keep the old rate.
   */
  public void setClockRate(double rate) {
    clockOrigin = clockNanos() - (long) (world.time().nowNanos() * rate);
    clockRate = rate;
  }

  /** Returns the reading of the machine's monotonic clock. */
  public long clockNanos() {
    return clockOrigin + (long) (world.time().nowNanos() * clockRate);
  }

  /**
   * Sets by how much the machine's time of day is wrong. A positive value puts it ahead of the true
   * time. Timeouts do not depend on the time of day.
   */
  public void setTimeOfDayError(Duration error) {
    timeOfDayErrorMicros = error.toNanos() / 1000;
  }

  private long timeOfDayMicros() {
    return SimulatedClock.BEGINNING_MICROS + world.time().nowNanos() / 1000 + timeOfDayErrorMicros;
  }

  @InternalApi
  public long virtualDuration(long ownNanos) {
    return (long) Math.ceil(Math.max(0, ownNanos) / clockRate);
  }

  // --- process

  /**
   * Starts a process with an actor system. The method returns when the system exists, and no
   * virtual time passes.
   *
   * @param overrides configuration that takes precedence over {@code application.conf} and {@code
   *     reference.conf}
   * @throws IllegalStateException if a process is already running
   */
  public <T> ActorSystem<T> start(Behavior<T> guardian, Config overrides) {
    return start(guardian, overrides, ActorSystemSetup.empty());
  }

  /**
   * Starts a process like {@link #start(Behavior, Config)}.
   *
   * @param setup additional setup for the actor system
   */
  public <T> ActorSystem<T> start(Behavior<T> guardian, Config overrides, ActorSystemSetup setup) {
    if (boot != null) {
      throw new IllegalStateException(name + " is running");
    }
    MachineBoot fresh = new MachineBoot(this, world.time(), FIRST_TRANSPORT_PORT + starts++);
    boot = fresh;
    world.fault(name, "starts");
    SplittableRandom chance = random.split();
    Wires wires = fresh.wires();
    Config config = world.configurations().of(overrides, world.classLoader());
    ActorSystemSetup all =
        setup
            .withSetup(
                BootstrapSetup.create(
                    Optional.of(world.classLoader()), Optional.of(config), Optional.empty()))
            .withSetup(new TimeAndChance(this::clockNanos, this::timeOfDayMicros, chance))
            .withSetup(new ConnectionsSetup(wires, wires.port(), wires::listen))
            .withSetup(new NodeObservers((group, self) -> member(fresh, group)));
    ActorSystem<T> made = fresh.call(() -> ActorSystem.create(guardian, address.system(), all));
    system = made;
    return made;
  }

  private NodeObserver member(MachineBoot starts, GroupIdentity group) {
    members.removeIf(member -> member.boot() != starts || member.group().equals(group.group()));
    ObservedMember member = new ObservedMember(starts, group);
    members.add(member);
    world.listener().member(member);
    return member;
  }

  /** Tells the world's listener that the state of this machine may have changed. */
  @InternalApi
  public void settled() {
    world.listener().settled(this);
  }

  /** Returns the members that the process has started, at most one per group. */
  @InternalApi
  public List<ObservedMember> members() {
    return members;
  }

  /**
   * Runs code inside this machine's process, so that whatever it creates belongs to that process.
   */
  public void run(Runnable code) {
    MachineBoot running = boot;
    if (running == null) {
      throw new IllegalStateException("nothing runs on " + name);
    }
    world
        .time()
        .pumping(() -> {
          running.run(code);
          return true;
        });
  }

  /** Returns whether the tasks of this dispatcher are subject to {@link Disk#setLatency}. */
  @InternalApi
  public boolean isDiskThread(String dispatcher) {
    return dispatcher.startsWith("pekko-raft.persistence.")
        || dispatcher.equals("pekko-raft.state-machine-dispatcher")
        || dispatcher.equals("pekko-raft.snapshot-dispatcher")
        || dispatcher.equals("pekko-raft.blocking-dispatcher")
        || dispatcher.equals("pekko-raft.backup-dispatcher")
        || dispatcher.equals("pekko.actor.default-blocking-io-dispatcher");
  }

  /**
   * Blocks the threads of some dispatchers, to simulate a hanging disk or state machine. Each call
   * replaces the previous selection.
   *
   * @param which selects dispatchers by name. The selection is limited to dispatchers whose tasks
   *     can block on the disk
   */
  public void hang(Predicate<String> which) {
    hangAny(dispatcher -> isDiskThread(dispatcher) && which.test(dispatcher));
  }

  /** Like {@link #hang}, but can block any dispatcher, and not only those that use the disk. */
  @InternalApi
  public void hangAny(Predicate<String> which) {
    hanging = which;
    List<Runnable> waited = List.copyOf(waiting);
    waiting.clear();
    waited.forEach(Runnable::run);
  }

  /** Unblocks the threads that {@link #hang} has blocked. */
  public void hangNoMore() {
    hang(dispatcher -> false);
  }

  /** If the task's dispatcher is blocked, keeps the task for later and returns true. */
  @InternalApi
  public boolean defers(String dispatcher, Runnable task) {
    boolean defers = hanging.test(dispatcher);
    if (defers) {
      waiting.add(task);
    }
    return defers;
  }

  /**
   * Cuts the power. The process ends, and the seed decides which parts of the unflushed data are
   * lost.
   */
  public void losePower() {
    end("loses power");
    powerLosses++;
    disk.losePower();
  }

  /** Returns how often the machine has lost power. */
  public long powerLosses() {
    return powerLosses;
  }

  /**
   * Kills the process, like {@code kill -9}. The operating system still writes the unflushed data
   * to the disk.
   */
  public void kill() {
    closeConnections();
    end("is killed");
  }

  /** Closes the process's connections, as the operating system does when a process exits. */
  private void closeConnections() {
    MachineBoot running = boot;
    if (running != null) {
      running.wires().closeAll();
    }
  }

  private void end(String how) {
    MachineBoot running = boot;
    if (running != null) {
      world.fault(name, how);
      running.end();
      boot = null;
      system = null;
      settled();
    }
  }

  /**
   * Terminates the actor system gracefully.
   *
   * @throws AssertionError if it does not terminate within a minute of virtual time
   */
  public void terminate() {
    boolean[] ended = new boolean[1];
    beginTermination(() -> ended[0] = true);
    if (!world.await(() -> ended[0], TERMINATION_LIMIT)) {
      throw world.failure(name + " did not terminate");
    }
  }

  /**
   * Begins to {@link #terminate} the actor system, and returns at once.
   *
   * @param then called when the termination has ended the process
   */
  public void beginTermination(Runnable then) {
    ActorSystem<?> running = system();
    world.fault(name, "terminates");
    run(() -> {
      running.terminate();
      // Use the Scala future, because the CompletionStage calls back on other threads.
      running
          .whenTerminated()
          .onComplete(
              done -> {
                world.schedule(0, () -> hasTerminated(running, then));
                return null;
              },
              ExecutionContexts.fromExecutor(Runnable::run));
    });
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void hasTerminated(ActorSystem<?> terminated, Runnable then) {
    if (system == terminated) {
      closeConnections();
      end("has terminated");
      then.run();
    }
  }

  /** Freezes the process until {@link #resume}, like SIGSTOP. Its clock keeps running. */
  public void pause() {
    MachineBoot running = boot;
    if (running != null && !running.isPaused()) {
      world.fault(name, "pauses");
      running.pause();
      settled();
    }
  }

  public void resume() {
    MachineBoot running = boot;
    if (running != null && running.isPaused()) {
      world.fault(name, "goes on");
      resumedNanos = world.nowNanos();
      running.resume();
      settled();
    }
  }

  /** Returns the time at which a process last resumed, or a negative value if none has. */
  long resumedNanos() {
    return resumedNanos;
  }

  /** Returns whether the machine has a process that is paused. */
  public boolean isPaused() {
    MachineBoot running = boot;
    return running != null && running.isPaused();
  }

  @Override
  public String toString() {
    return name;
  }
}
