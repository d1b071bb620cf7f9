package io.pekkoraft.testkit.engine;

import io.pekkoraft.layout.Pieces;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.ConnectionClosed;
import io.pekkoraft.message.NodeCommand.ContactChanged;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.transport.ListenAddress;
import io.pekkoraft.transport.OutgoingMessage;
import io.pekkoraft.transport.Secret;
import io.pekkoraft.transport.TcpSettings;
import io.pekkoraft.transport.TcpTransport;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The production transport of one {@link SimulatedProcess}, on the simulated network. This class
 * derives its random choices from the boot id, so it consumes no numbers from the run's random
 * generator.
 */
public final class SimulatedTransport implements Wires.Owner, TcpTransport.Surroundings {
  /**
   * The limit on the bytes queued for a peer. It is low, so that a slow link sometimes drops
   * messages.
   */
  private static final long MAX_WAITING_BYTES = 20_000;

  private static final int MOST_KNOWN = 100;
  private static final int PORTS = 60_000;
  private static final byte[] NO_BYTES = {};
  private static final Pieces NOTHING = Pieces.of(NO_BYTES);

  /**
   * A task of the transport itself. The Raft member does not see it, and the simulator does not
   * count it as an event.
   */
  record ConnectionTask(Runnable task) implements Runnable {
    @Override
    public void run() {
      task.run();
    }
  }

  /** Adapts a member's machine to {@link Wires.Host}. */
  private record Host(Simulator simulation, SimulatedMember node) implements Wires.Host {
    @Override
    public @Nullable Wires wires() {
      SimulatedProcess process = node.process();
      SimulatedTransport transport = process == null ? null : process.transport();
      return transport == null ? null : transport.wires;
    }

    @Override
    public boolean isCut(Wires.Host to) {
      return simulation.network().link(node.index(), ((Host) to).node.index()).cut;
    }
  }

  private final Simulator simulation;
  private final SimulatedMember node;
  private final SimulatedProcess process;
  private final Host host;
  private final Wires wires;
  private final ListenAddress place;
  private final TcpTransport transport;

  SimulatedTransport(Simulator simulation, SimulatedMember node, SimulatedProcess process) {
    this.simulation = simulation;
    this.node = node;
    this.process = process;
    this.host = new Host(simulation, node);
    SplittableRandom chance = new SplittableRandom(process.bootId());
    this.wires = new Wires(this, 1 + chance.nextInt(PORTS));
    this.place = new ListenAddress(node.id().value(), wires.port(), Secret.random(chance));
    this.transport =
        new TcpTransport(
            wires,
            new TcpSettings(node.electionTimeoutNanos(), MAX_WAITING_BYTES, MOST_KNOWN),
            this,
            node.id().value(),
            process.bootId(),
            place);
    wires.listen(transport::accept);
  }

  /** Returns false if there is no connection, so that the message must go through Artery. */
  boolean send(Envelope envelope) {
    NodeId to = envelope.header().to();
    return simulation.member(to) != null
        && transport.send(to.value(), new OutgoingMessage("member", envelope, NO_BYTES, NOTHING));
  }

  boolean answers(NodeId peer) {
    return transport.answers(peer.value());
  }

  /**
   * Handles a crash of the process. In half of all crashes, its connections are closed. The other
   * half simulate a failure of the whole machine, which closes nothing.
   */
  void end() {
    if ((process.bootId() & 2) == 0) {
      wires.closeAll();
    }
  }

  /** Breaks the current connections to a member. Both ends notice. */
  public void breakOff(SimulatedMember other) {
    wires.breakOff(new Host(simulation, other));
  }

  /**
   * Drops all data that this process sends on its current connections to the given member. Neither
   * end notices.
   */
  public void silence(SimulatedMember to) {
    wires.silence(new Host(simulation, to));
  }

  // --- Wires.Owner

  @Override
  public Wires.Host host() {
    return host;
  }

  @Override
  public Wires.Host host(String name) {
    return new Host(simulation, simulation.node(NodeId.of(name)));
  }

  @Override
  public boolean isOver() {
    return process.hasCrashed();
  }

  @Override
  public void run(Runnable task) {
    if (node.isPaused()) {
      execute(task);
    } else if (!isOver()) {
      task.run();
    }
  }

  @Override
  public void execute(Runnable task) {
    process.later(0, new ConnectionTask(task));
  }

  @Override
  public void after(long ownNanos, Runnable task) {
    process.later(node.clock().virtualDuration(ownNanos), new ConnectionTask(task));
  }

  @Override
  public void outside(long afterNanos, Runnable what) {
    simulation.schedule(afterNanos, new ConnectionTask(what));
  }

  @Override
  public void send(Wires.Host to, OutgoingMessage letter, Wires.Wire by) {
    simulation.network().send(node, (Envelope) letter.message(), by);
  }

  @Override
  public long waitingBytes(Wires.Host to) {
    return simulation.network().waitingBytes(node.index(), ((Host) to).node.index());
  }

  // --- TcpTransport.Surroundings

  @Override
  public void deliver(String from, ByteBuffer message) {
    throw new IllegalStateException("the simulated transport delivers objects, not bytes");
  }

  /** Simulates the lookup of a peer's address through Artery, which fails if the link is cut. */
  @Override
  public void ask(String name) {
    SimulatedMember other = simulation.node(NodeId.of(name));
    outside(2 * Wires.DELAY_NANOS, () -> answer(name, new Host(simulation, other)));
  }

  private void answer(String name, Host other) {
    SimulatedProcess there = other.node.process();
    SimulatedTransport found = there == null ? null : there.transport();
    if (found != null && !host.isCut(other) && !other.isCut(host)) {
      run(() -> transport.learn(name, found.place));
    }
  }

  @Override
  public void closedBy(String name) {
    simulation.counters().add(Counters.Kind.CONNECTION_CLOSED);
    process.later(0, new ConnectionClosed(NodeId.of(name)));
  }

  /**
   * Tells the member that contact with a peer was made or lost, but only if its group may sleep
   * (stop its heartbeats) when idle. Otherwise the member does not need the notification, and the
   * extra event would change the runs that known seeds produce.
   */
  @Override
  public void contactChanged(String name) {
    if (simulation.options().sleepAfterNanos() > 0) {
      process.later(0, new ContactChanged());
    }
  }

  @Override
  public void forEachKept(Consumer<String> action) {
    for (SimulatedMember other : simulation.nodes()) {
      if (other != node) {
        action.accept(other.id().value());
      }
    }
  }

  @Override
  public void learnt(String name, ListenAddress where) {}
}
