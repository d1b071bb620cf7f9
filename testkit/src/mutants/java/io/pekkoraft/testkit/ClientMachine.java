package io.pekkoraft.testkit;

import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.SimulatedClock;
import io.pekkoraft.testkit.engine.Simulator;
import java.util.ArrayDeque;
import java.util.Deque;

/** A simulated machine that runs no member. It has a clock, and can crash or be paused. */
final class ClientMachine implements SessionMachine {
  private record Waiting(long bootId, Runnable what) {}

  private final Simulator simulation;
  private final String name;
  private final int index;
  private final SimulatedClock clock;
  private final Deque<Waiting> backlog = new ArrayDeque<>();
  private long bootId;
  private boolean paused;
  private long pausedNanos;

  ClientMachine(Simulator simulation, String name, int index, SimulatedClock clock) {
    this.simulation = simulation;
    this.name = name;
    this.index = index;
    this.clock = clock;
  }

  void start() {
    bootId = simulation.random().nextLong() | 1;
  }

  void crash() {
    bootId = 0;
    paused = false;
    backlog.clear();
    simulation.counters().add(Counters.Kind.CRASH);
  }

  void pause() {
    if (bootId != 0) {
      simulation.counters().add(Counters.Kind.PAUSE);
      paused = true;
      pausedNanos = simulation.nowNanos();
    }
  }

  void resume() {
    paused = false;
    while (!backlog.isEmpty()) {
      Waiting first = backlog.removeFirst();
      simulation.schedule(0, () -> run(first));
    }
  }

  private void run(Waiting event) {
    if (bootId == 0 || (event.bootId() != EventQueue.ANY_BOOT && event.bootId() != bootId)) {
      return;
    }
    if (paused) {
      backlog.addLast(event);
    } else {
      event.what().run();
    }
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public int index() {
    return index;
  }

  @Override
  public boolean isRunning() {
    return bootId != 0;
  }

  @Override
  public long bootId() {
    return bootId;
  }

  @Override
  public long localNanos() {
    return clock.at(simulation.nowNanos());
  }

  @Override
  public long virtualDuration(long ownNanos) {
    return clock.virtualDuration(ownNanos);
  }

  @Override
  public long pausedNanos() {
    return pausedNanos;
  }

  @Override
  public boolean isPaused() {
    return paused;
  }

  @Override
  public void later(long afterNanos, Runnable what) {
    Waiting event = new Waiting(bootId, what);
    simulation.schedule(afterNanos, () -> run(event));
  }

  @Override
  public void arrives(long atNanos, Runnable what) {
    Waiting event = new Waiting(EventQueue.ANY_BOOT, what);
    simulation.schedule(atNanos - simulation.nowNanos(), () -> run(event));
  }
}
