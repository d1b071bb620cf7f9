package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.engine.Wires;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.transport.OutgoingMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * One start of a machine. Everything that its actor system does goes through here, so that a crash
 * ends all of it at once and nothing of it runs afterwards.
 */
public final class MachineBoot {
  private static final ThreadLocal<@Nullable MachineBoot> CURRENT = new ThreadLocal<>();

  private static final long LOOK_AGAIN_NANOS = 1_000_000;

  private final Machine machine;
  private final VirtualTime time;
  private final List<Runnable> frozen = new ArrayList<>();
  private final Wires wires;
  private @Nullable ParcelSerializer serializer;
  private boolean over;
  private boolean paused;

  /**
   * @param port by which others find this start
   */
  public MachineBoot(Machine machine, VirtualTime time, int port) {
    this.machine = machine;
    this.time = time;
    this.wires = new Wires(new Connected(), port);
  }

  /**
   * Whose code is running: what Pekko makes from a class name has no other way to know.
   *
   * @throws IllegalStateException outside of a simulation
   */
  public static MachineBoot current() {
    return Objects.requireNonNull(
        CURRENT.get(), "only for actor systems that a VirtualWorld has started");
  }

  public Machine machine() {
    return machine;
  }

  VirtualTime time() {
    return time;
  }

  /** Its connections to other processes. */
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
    if (!over) {
      machine.world().network().send(this, recipient, message, sender);
    }
  }

  public boolean isOver() {
    return over;
  }

  /**
   * Runs code of this process: what it makes belongs to it. Ends this process if the power goes.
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
    try {
      code.run();
    } catch (PowerLost lost) {
      // The machine has seen to it already; this only ends what was running.
      if (!over) {
        throw lost;
      }
    } finally {
      CURRENT.set(outer);
    }
    machine.settled();
  }

  /** Runs code that may wait for futures; while it waits, all that is ready runs. */
  public <T> T call(Supplier<T> code) {
    List<T> result = new ArrayList<>(1);
    time.pumping(
        () -> {
          run(() -> result.add(code.get()));
          return true;
        });
    return result.get(0);
  }

  /** A task of a dispatcher. */
  void execute(Runnable task) {
    if (!over) {
      time.ready(() -> run(task));
    }
  }

  /** Something at a later time of this process. */
  void after(long virtualNanos, Runnable what) {
    time.after(virtualNanos, () -> run(what));
  }

  /**
   * What runs in it now takes so long, and longer if the process stands still meanwhile.
   *
   * @throws PowerLost if the process has ended by then
   */
  public void takeTime(long virtualNanos) {
    time.takeTime(virtualNanos);
    while (paused && !over) {
      time.takeTime(LOOK_AGAIN_NANOS);
    }
    if (over) {
      throw new PowerLost();
    }
  }

  public void pause() {
    paused = true;
  }

  /** What came while it was paused happens now, in its order. */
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
  }

  /** This process, as its connections see it. */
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
