package io.pekkoraft.testkit;

import io.pekkoraft.coordination.Holding;
import io.pekkoraft.coordination.HoldingEvent;
import io.pekkoraft.coordination.Ping;
import io.pekkoraft.coordination.Pong;
import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.testkit.engine.SimulatedMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production {@link Holding}, a session's side of the coordination protocol, in one
 * simulated process. The process's singletons handle messages continuously, and the process
 * acquires and releases leases at random.
 */
final class SimulatedSession {
  private static final int SILENT_INTERVALS = 3;
  private static final long SOON_NANOS = 5_000_000;

  private final CoordinationSimulation world;
  private final SessionMachine machine;
  private final long bootId;
  private final Holding holding;
  private final RandomGenerator random;
  private final Map<String, Instance> instances = new HashMap<>();
  private @Nullable SimulatedMember coordinator;
  private @Nullable Pong newest;
  private long pongNanos;
  private long pingNanos;
  private long sentNanos;

  /**
   * @param endedBootIds the boot ids of the machine's earlier processes
   */
  SimulatedSession(CoordinationSimulation world, SessionMachine machine, List<Long> endedBootIds) {
    this.world = world;
    this.machine = machine;
    this.bootId = machine.bootId();
    this.holding = new Holding(new SessionId("pekko://" + machine.name(), bootId), endedBootIds);
    this.random = world.simulation().splitRandom();
    world.names().forEach(holding::offer);
    world.names().forEach(holding::watch);
  }

  /** Returns whether the session's process is still running. */
  boolean isAlive() {
    return machine.isRunning() && machine.bootId() == bootId;
  }

  long bootId() {
    return bootId;
  }

  SessionMachine machine() {
    return machine;
  }

  /** Returns whether this session holds a valid lease on the name, by its own clock. */
  boolean holds(String name) {
    Long token = holding.token(name);
    return token != null && holding.holds(name, token, machine.localNanos());
  }

  int hosts() {
    return holding.assigned().size();
  }

  void leave() {
    holding.leave();
    instances.values().forEach(Instance::stop);
  }

  // --- pings and pongs

  void tick() {
    handle(holding.tick(machine.localNanos()));
    ping();
    machine.later(machine.virtualDuration(world.grantsSettings().pingIntervalNanos()), this::tick);
    if (random.nextInt(10) == 0) {
      lease();
    }
    if (world.isRestless() && random.nextInt(30) == 0) {
      giveAway();
    }
  }

  private void ping() {
    long now = machine.localNanos();
    pingNanos = now;
    SimulatedMember known = coordinator;
    boolean silent =
        now - pongNanos > SILENT_INTERVALS * world.grantsSettings().pingIntervalNanos();
    Ping ping = holding.ping(now, known == null || silent);
    sentNanos = ping.sentNanos();
    for (SimulatedMember node : world.simulation().nodes()) {
      if (known == null || silent || node == known) {
        world.carry(machine, world.machine(node), () -> world.onPing(node, ping, machine));
      }
    }
  }

  void onPong(Pong pong, SimulatedMember from) {
    Pong taken = world.faults().received(pong, newest, sentNanos);
    if (newest == null || pong.term() >= newest.term()) {
      coordinator = from;
      pongNanos = machine.localNanos();
    }
    newest = taken;
    handle(holding.onPong(taken, machine.localNanos()));
    if (holding.hasNews() && machine.localNanos() - pingNanos > SOON_NANOS) {
      ping();
    }
  }

  private void handle(List<HoldingEvent> events) {
    for (HoldingEvent event : events) {
      if (event instanceof HoldingEvent.Assigned assigned) {
        world.checks().assigned(assigned.name(), assigned.token(), this);
        Instance instance = new Instance(assigned.name(), assigned.token());
        instances.put(assigned.name(), instance);
        machine.later(random.nextLong(20_000_000), instance::start);
      } else if (event instanceof HoldingEvent.HandOver || event instanceof HoldingEvent.Lost) {
        Instance instance = instances.remove(event.name());
        if (instance != null && event instanceof HoldingEvent.HandOver) {
          instance.stop();
        } else if (instance != null) {
          instance.stopAtOnce();
        }
      } else if (event instanceof HoldingEvent.Granted granted) {
        world.checks().assigned(granted.name(), granted.token(), this);
        machine.later(
            random.nextLong(4_000_000_000L),
            () -> holding.released(granted.name(), granted.token()));
      }
    }
  }

  /** Tries to acquire a random lease. */
  private void lease() {
    List<String> leases = world.leases();
    String name = leases.get(random.nextInt(leases.size()));
    if (holding.token(name) == null) {
      long timeToLive = random.nextLong(1_500_000_000L, 5_000_000_000L);
      holding.acquire(name, "owner on " + machine.name(), timeToLive, machine.localNanos());
    }
  }

  /** Stops hosting a random singleton, and offers to host it again a little later. */
  private void giveAway() {
    List<String> names = world.names();
    String name = names.get(random.nextInt(names.size()));
    Instance instance = instances.remove(name);
    if (instance != null) {
      holding.withdraw(name);
      instance.stop();
      machine.later(random.nextLong(1_000_000_000), () -> holding.offer(name));
    }
  }

  /** A singleton instance, which starts to handle a message only while its lease is valid. */
  private final class Instance {
    private final String name;
    private final long token;
    private boolean handling;
    private boolean stopping;
    private boolean stopped;

    private Instance(String name, long token) {
      this.name = name;
      this.token = token;
    }

    private void start() {
      if (!stopped) {
        holding.acting(name, token, "pekko://" + machine.name() + "/" + name + "-" + token);
        loop();
      }
    }

    private void loop() {
      if (stopped) {
        return;
      }
      if (stopping) {
        end();
        return;
      }
      boolean open = holding.holds(name, token, machine.localNanos());
      if (open || world.faults().ignoresLease()) {
        handling = true;
        CoordinationChecks.Handler handler =
            world.checks().begins(name, token, SimulatedSession.this);
        machine.later(duration(), () -> handled(handler));
      } else {
        machine.later(gap(), this::loop);
      }
    }

    private void handled(CoordinationChecks.Handler handler) {
      handling = false;
      world.checks().ends(handler);
      machine.later(gap(), this::loop);
    }

    private long duration() {
      long longest = world.longestHandlerNanos();
      return random.nextBoolean() ? longest : random.nextLong(longest);
    }

    private long gap() {
      return random.nextLong(world.longestGapNanos());
    }

    /** Stops the instance after it has handled the current message. */
    private void stop() {
      stopping = true;
      if (!handling) {
        end();
      }
    }

    private void end() {
      if (!stopped) {
        stopped = true;
        machine.later(random.nextLong(10_000_000), () -> holding.released(name, token));
      }
    }

    private void stopAtOnce() {
      stopped = true;
    }
  }
}
