package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.testkit.engine.Wires;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.transport.OutgoingMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * One process on a machine, from its start to its end. All tasks of its actor system run through
 * this class, so that a crash stops all of them at once.
 */
public final class MachineBoot {
  private static final ThreadLocal<@Nullable MachineBoot> CURRENT = new ThreadLocal<>();

  private static final long LOOK_AGAIN_NANOS = 1_000_000;

  /** The longest delay of a stage's timeout, about 73 years. A longer one could overflow. */
  private static final long LONGEST_NANOS = Long.MAX_VALUE / 4;

  /** The virtual time after which a process that is blocked on a stage counts as stuck. */
  private static final long STUCK_NANOS = 600_000_000_000L;

  private final Machine machine;
  private final VirtualTime time;
  private final List<Runnable> frozen = new ArrayList<>();
  private final Wires wires;
  private final ProcessErrors errors = new ProcessErrors(this);
  private final InjectedProcess process;
  private final Object injected;
  private @Nullable ActorCell runningActor;
  private long actorTurns;
  private @Nullable ParcelSerializer serializer;
  private boolean over;
  private boolean paused;

  /**
   * @param port the port on which this process accepts connections
   */
  public MachineBoot(Machine machine, VirtualTime time, int port) {
    this.machine = machine;
    this.time = time;
    this.wires = new Wires(new Connected(), port);
    this.process = new Injected(Objects.hash(machine.world().seed(), machine.name(), port));
    this.injected = Injection.adapt(process);
    time.processStarted();
  }

  /**
   * Returns the process whose code is running on this thread. Throws if it is called outside a
   * simulation. Objects that Pekko creates by reflection have no other way to find their process.
   */
  public static MachineBoot current() {
    return Objects.requireNonNull(
        CURRENT.get(), "this works only for actor systems that a VirtualWorld has started");
  }

  static @Nullable MachineBoot currentOrNull() {
    return CURRENT.get();
  }

  /** Returns the running process in the form that the injected classes know, or null. */
  static @Nullable Object injectedOrNull() {
    MachineBoot running = CURRENT.get();
    return running == null ? null : running.injected;
  }

  InjectedProcess process() {
    return process;
  }

  /** Returns the actor whose mailbox is being processed, or null during any other task. */
  @Nullable ActorCell runningActor() {
    return runningActor;
  }

  /** Returns how often an actor of this process has begun to run. */
  long actorTurns() {
    return actorTurns;
  }

  public Machine machine() {
    return machine;
  }

  VirtualTime time() {
    return time;
  }

  public ProcessErrors errors() {
    return errors;
  }

  public Wires wires() {
    return wires;
  }

  void attach(ParcelSerializer made) {
    serializer = made;
  }

  public ParcelSerializer serializer() {
    return Objects.requireNonNull(serializer, "the actor system is not there yet");
  }

  void send(ActorPath recipient, Object message, @Nullable ActorRef sender) {
    if (!over && time.admitsCaller()) {
      machine.world().network().send(this, recipient, message, sender);
    }
  }

  public boolean isOver() {
    return over;
  }

  /**
   * Runs code with this process as the {@link #current} one. If the process is paused, the code
   * runs when the process resumes.
   */
  public void run(Runnable code) {
    if (over) {
      return;
    }
    if (paused) {
      frozen.add(code);
      return;
    }
    MachineBoot outer = CURRENT.get();
    CURRENT.set(this);
    ApplicationErrors.Listener outerErrors = ApplicationErrors.listen(errors);
    ActorCell outerActor = runningActor;
    runningActor = code instanceof Mailbox mailbox ? mailbox.actor() : null;
    actorTurns += runningActor == null ? 0 : 1;
    try {
      code.run();
    } catch (PowerLost lost) {
      // The machine has already ended the process. The error only unwinds the stack.
      if (!over) {
        throw lost;
      }
    } finally {
      runningActor = outerActor;
      CURRENT.set(outer);
      ApplicationErrors.listen(outerErrors);
    }
    machine.settled();
  }

  /** Lets the simulation go on while this process is blocked. Its events belong to no process. */
  private static void whileBlocked(Runnable simulation) {
    MachineBoot blocked = CURRENT.get();
    CURRENT.set(null);
    try {
      simulation.run();
    } finally {
      CURRENT.set(blocked);
    }
  }

  /**
   * Runs code that may block on futures. While the code is blocked, other tasks that are ready can
   * run.
   */
  public <T> T call(Supplier<T> code) {
    List<T> result = new ArrayList<>(1);
    time.pumping(() -> {
      run(() -> result.add(code.get()));
      return true;
    });
    return result.get(0);
  }

  /** Queues a task of a dispatcher. */
  void execute(Runnable task) {
    if (!over) {
      time.ready(() -> run(task));
    }
  }

  /** Schedules a task in this process. */
  void after(long virtualNanos, Runnable what) {
    if (time.admitsCaller()) {
      time.after(virtualNanos, () -> run(what));
    }
  }

  /**
   * Blocks the calling code for this much virtual time. If the process is paused by then, the code
   * stays blocked until the process resumes.
   *
   * @throws PowerLost if the process has ended by then
   */
  public void takeTime(long virtualNanos) {
    whileBlocked(() -> time.takeTime(virtualNanos));
    // Stop waiting if a failure has stopped the event loop, because the process would never be
    // resumed.
    while (paused && !over && !time.isStopped()) {
      whileBlocked(() -> time.takeTime(LOOK_AGAIN_NANOS));
    }
    if (over) {
      throw new PowerLost();
    }
  }

  public void pause() {
    paused = true;
  }

  /** Resumes the process, and runs the deferred tasks in their original order. */
  public void resume() {
    paused = false;
    Deque<Runnable> missed = new ArrayDeque<>(frozen);
    frozen.clear();
    missed.forEach(what -> time.at(time.nowNanos(), () -> run(what)));
  }

  public boolean isPaused() {
    return paused;
  }

  public void end() {
    over = true;
    frozen.clear();
    time.processEnded();
  }

  /** Adapts this process to {@link InjectedProcess}. */
  private final class Injected implements InjectedProcess {
    private final Random random;

    Injected(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
    }

    @Override
    public void execute(Runnable callback) {
      MachineBoot.this.execute(callback);
    }

    @Override
    public boolean isSimulationThread() {
      return time.isSimulationThread();
    }

    @Override
    public void schedule(long ownNanos, Runnable task) {
      after(machine.virtualDuration(Math.min(ownNanos, LONGEST_NANOS)), task);
    }

    @Override
    public void block(BooleanSupplier done, long ownNanos) {
      boolean endless = ownNanos > LONGEST_NANOS;
      if (CURRENT.get() == null) {
        time.pumping(() -> {
          time.runAllReady();
          return true;
        });
        if (endless && !done.getAsBoolean()) {
          throw new AssertionError(
              "join() or get() would block for ever, because the simulation runs on the thread of"
                  + " the test. Pass the stage to cluster.await instead");
        }
        return;
      }
      long limit = endless ? STUCK_NANOS : machine.virtualDuration(ownNanos);
      whileBlocked(
          () -> time.awaitUntil(() -> over || done.getAsBoolean(), time.nowNanos() + limit));
      if (paused || over) {
        takeTime(0);
      }
      if (endless && !done.getAsBoolean()) {
        machine.world().problem(machine.name() + " has been blocked on a stage for ten minutes");
        machine.world().check();
      }
    }

    @Override
    public Supplier<Runnable> watch(Object callback) {
      return errors.watch(callback);
    }

    @Override
    public void threw(Object callback, Throwable thrown, BooleanSupplier isSeen) {
      errors.threw(callback, thrown, isSeen);
    }

    @Override
    public Random random() {
      return random;
    }
  }

  /** Adapts this process to {@link Wires.Owner}. */
  private final class Connected implements Wires.Owner {
    @Override
    public Wires.Host host() {
      return machine.host();
    }

    @Override
    public Wires.Host host(String name) {
      return machine.world().machine(name).host();
    }

    @Override
    public boolean isOver() {
      return over;
    }

    @Override
    public void run(Runnable task) {
      MachineBoot.this.run(task);
    }

    @Override
    public void execute(Runnable task) {
      MachineBoot.this.execute(task);
    }

    @Override
    public void after(long ownNanos, Runnable task) {
      MachineBoot.this.after(machine.virtualDuration(ownNanos), task);
    }

    @Override
    public void outside(long afterNanos, Runnable what) {
      time.after(afterNanos, what);
    }

    @Override
    public void send(Wires.Host to, OutgoingMessage letter, Wires.Wire by) {
      machine
          .world()
          .network()
          .send(MachineBoot.this, ((Machine.Connected) to).machine(), letter, by);
    }
  }
}
