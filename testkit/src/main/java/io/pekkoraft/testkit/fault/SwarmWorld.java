package io.pekkoraft.testkit.fault;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.codec.EnvelopeSerializer;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.Counters;
import io.pekkoraft.testkit.Operation;
import io.pekkoraft.testkit.engine.EventQueue;
import io.pekkoraft.testkit.engine.LinkConditions;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.SimulatedProcess;
import io.pekkoraft.testkit.engine.SimulatedTransport;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link World} in which faults act on a simulated group. It can also end all faults. */
public sealed class SwarmWorld implements World permits RecordedWorld {
  private static final long OPERATOR_NANOS = 700_000_000;
  private static final long SLOWEST_DISK_NANOS = 5_000_000_000L;
  private static final long SLOWEST_APPLY_NANOS = 1_000_000_000L;

  private final Simulator simulation;
  private final SimulatedLinks network;
  private final SwarmMembers members;
  private final EnvelopeSerializer codec = new EnvelopeSerializer();
  private boolean calm;
  private boolean skips;

  public SwarmWorld(Simulator simulation) {
    this.simulation = simulation;
    this.network = simulation.network();
    this.members = new SwarmMembers(simulation);
  }

  public SwarmMembers members() {
    return members;
  }

  private SimulatedMember node(int member) {
    return simulation.nodes().get(member);
  }

  /** Applies a fault to this world; see {@link StepKind#strike}. */
  @Nullable String strike(StepKind kind, long seed) {
    return kind.strike(this, seed);
  }

  public boolean isCalm() {
    return calm;
  }

  /** Ends all faults: heals the links, restores the disks, and starts or resumes all members. */
  public void calm() {
    calm = true;
    simulation.noteWorld("calm");
    heal();
    for (int from = 0; from < size(); from++) {
      throttle(from, 0);
      for (int to = 0; to < size(); to++) {
        setLinkConditions(from, to, LinkConditions.CALM);
      }
    }
    simulation.options().setDisk(100_000, 1_000_000);
    simulation.options().setApply(100_000);
    if (!skips) {
      fixStateMachines();
    }
    for (SimulatedMember node : simulation.nodes()) {
      node.resume();
      node.clock().goOn(simulation.nowNanos());
      node.disk().trouble().end();
      if (node.isRunning() && simulation.invariants().mayFail(node)) {
        node.crash();
      }
      start(node.index());
      node.running().storage().slowDisk(1, Long.MAX_VALUE);
      node.running().slowApply(1, Long.MAX_VALUE);
      node.running().hangStateMachine(false);
      node.running().timers().delayTimers(0);
      node.running().storage().releaseWrites();
    }
  }

  // --- the group

  @Override
  public int size() {
    return simulation.nodes().size();
  }

  @Override
  public int leader() {
    for (SimulatedMember node : simulation.nodes()) {
      if (node.isLeader()) {
        return node.index();
      }
    }
    return NOBODY;
  }

  @Override
  public long electionTimeoutNanos() {
    return simulation.electionTimeoutNanos();
  }

  @Override
  public void later(long afterNanos, Runnable what) {
    simulation.schedule(
        afterNanos,
        () -> {
          if (!calm) {
            what.run();
          }
        });
  }

  // --- the network

  @Override
  public void cut(int from, int to) {
    if (from != to) {
      network.cutOneWay(from, to);
    }
  }

  @Override
  public void heal() {
    network.healAll();
  }

  @Override
  public void heal(int from, int to) {
    network.healOneWay(from, to);
  }

  @Override
  public void setLinkConditions(int from, int to, LinkConditions conditions) {
    network.link(from, to).set(conditions);
  }

  @Override
  public void throttle(int member, long bytesPerSecond) {
    network.uplink(member).limit(bytesPerSecond);
  }

  @Override
  public boolean hasConnections() {
    return simulation.options().usesTransport();
  }

  @Override
  public void breakConnections(int one, int other) {
    withTransport(one, transport -> transport.breakOff(node(other)));
  }

  @Override
  public void silenceConnections(int from, int to) {
    withTransport(from, transport -> transport.silence(node(to)));
  }

  private void withTransport(int member, Consumer<SimulatedTransport> what) {
    SimulatedProcess process = node(member).process();
    SimulatedTransport transport = process == null ? null : process.transport();
    if (transport != null) {
      what.accept(transport);
    }
  }

  @Override
  public List<Envelope> recent() {
    return network.recent();
  }

  @Override
  public void deliver(int to, Envelope envelope) {
    simulation.scheduleAt(simulation.nowNanos(), node(to), EventQueue.ANY_BOOT, envelope);
  }

  @Override
  public void deliverBytes(int to, byte[] bytes) {
    try {
      Object read = codec.fromBinary(bytes, codec.manifest(bytes));
      throw simulation
          .invariants()
          .violation("bytes that nobody wrote are no message", read.toString());
    } catch (MalformedBytesException e) {
      simulation.counters().add(Counters.Kind.MALFORMED_DROPPED);
    }
  }

  // --- processes

  @Override
  public boolean isRunning(int member) {
    return node(member).isRunning();
  }

  @Override
  public void crash(int member) {
    node(member).crash();
  }

  @Override
  public void start(int member) {
    if (!node(member).isRunning()) {
      simulation.counters().add(Counters.Kind.RESTART);
      node(member).start();
    }
  }

  @Override
  public void pause(int member) {
    node(member).pause();
  }

  @Override
  public void resume(int member) {
    node(member).resume();
  }

  // --- disks

  private void whileRunning(int member, Consumer<SimulatedProcess> what) {
    SimulatedProcess process = node(member).process();
    if (process != null) {
      what.accept(process);
    }
  }

  @Override
  public void failNextWrite(int member) {
    whileRunning(member, process -> process.storage().failNextWrite());
  }

  @Override
  public boolean hasFailed(int member) {
    return isRunning(member) && simulation.invariants().hasFailed(node(member));
  }

  @Override
  public void slowDisk(int member, long factor) {
    whileRunning(member, process -> process.storage().slowDisk(factor, SLOWEST_DISK_NANOS));
  }

  @Override
  public void holdWrites(int member, boolean hold) {
    whileRunning(
        member,
        process -> {
          if (hold) {
            process.storage().holdWrites();
          } else {
            process.storage().releaseWrites();
          }
        });
  }

  @Override
  public void fillDisk(int member, boolean full) {
    node(member).disk().trouble().full = full;
  }

  @Override
  public void refuseSnapshots(int member, boolean refuse) {
    node(member).disk().trouble().refusesSnapshots = refuse;
  }

  @Override
  public void hideSnapshotParts(int member, boolean hide) {
    node(member).disk().trouble().hidesParts = hide;
  }

  @Override
  public void flipSnapshotParts(int member, boolean flip) {
    node(member).disk().trouble().flipsParts = flip;
  }

  @Override
  public boolean damage(int member) {
    if (!members.mayLose(node(member))) {
      return false;
    }
    node(member).crash();
    if (!node(member).disk().damageLastEntry()) {
      start(member);
      return false;
    }
    node(member).damaged();
    return true;
  }

  @Override
  public boolean wipe(int member) {
    if (!members.mayLose(node(member))) {
      return false;
    }
    node(member).crash();
    members.wipe(node(member));
    return true;
  }

  // --- clocks

  @Override
  public void delayTimers(int member, long upToNanos) {
    whileRunning(member, process -> process.timers().delayTimers(upToNanos));
  }

  @Override
  public boolean stopClock(int member) {
    if (!simulation.options().driftsBeyondBound()) {
      return false;
    }
    node(member).clock().stop(simulation.nowNanos());
    return true;
  }

  @Override
  public void resumeClock(int member) {
    node(member).clock().goOn(simulation.nowNanos());
  }

  // --- state machines and clients

  @Override
  public void slowApply(int member, long factor) {
    whileRunning(member, process -> process.slowApply(factor, SLOWEST_APPLY_NANOS));
  }

  @Override
  public void hangStateMachine(int member, boolean hang) {
    whileRunning(member, process -> process.hangStateMachine(hang));
  }

  @Override
  public void proposePoison(int member, int only) {
    Operation operation = simulation.operations().propose(node(member), 16, Duration.ofSeconds(3));
    simulation.poison().add(operation.id(), only == NOBODY ? null : node(only));
  }

  @Override
  public void fixStateMachines() {
    simulation.poison().fix();
    for (int member = 0; member < size(); member++) {
      if (hasFailed(member) || stopped(member) != null) {
        crash(member);
        start(member);
      }
    }
  }

  private @Nullable StoppedApplying stopped(int member) {
    return isRunning(member) && !node(member).isPaused() ? node(member).status().stopped() : null;
  }

  /**
   * From now on, periodically looks for stopped state machines, and asks the group to skip the
   * poisoned commands that stopped them. The search continues after the faults have ended, because
   * the log may hold more such commands.
   */
  @Override
  public void skipPoison() {
    if (!skips) {
      skips = true;
      skipAgain();
    }
  }

  private void skipAgain() {
    for (int member = 0; member < size(); member++) {
      StoppedApplying stopped = stopped(member);
      if (stopped != null) {
        simulation
            .operations()
            .skip(
                node(member),
                new SkippedEntry(stopped.index(), stopped.chainHash()),
                Duration.ofSeconds(1));
      }
    }
    simulation.schedule(OPERATOR_NANOS, this::skipAgain);
  }

  @Override
  public int maxCommandBytes() {
    return simulation.settings().maxCommandBytes();
  }

  @Override
  public long maxUncommittedBytes() {
    return simulation.settings().maxUncommittedBytes();
  }

  @Override
  public void propose(int member, int bytes, long timeoutNanos) {
    if (isRunning(member) && simulation.workload().hasCommands()) {
      simulation.operations().propose(node(member), bytes, Duration.ofNanos(timeoutNanos));
    }
  }

  @Override
  public void proposeAndRetry(int member, int bytes, long timeoutNanos, int retries) {
    if (!isRunning(member)) {
      return;
    }
    simulation
        .operations()
        .propose(
            node(member),
            new byte[bytes - Long.BYTES],
            0,
            Duration.ofNanos(timeoutNanos),
            outcome -> {
              if (!(outcome instanceof Outcome.Committed) && retries > 0 && !calm) {
                simulation.counters().add(Counters.Kind.RETRIED);
                int other = (member + 1) % size();
                later(1, () -> proposeAndRetry(other, bytes, timeoutNanos, retries - 1));
              }
            });
  }

  @Override
  public void read(int member, ReadConsistency consistency, long timeoutNanos) {
    if (!isRunning(member)) {
      return;
    }
    Duration timeout = Duration.ofNanos(timeoutNanos);
    byte[] query = {};
    simulation
        .operations()
        .read(
            node(member),
            query,
            consistency,
            timeout,
            outcome -> {
              SimulatedMember other = node((member + 1) % size());
              if (outcome instanceof Outcome.Committed answer
                  && !(consistency instanceof ReadConsistency.NotBefore)
                  && other.isRunning()) {
                ReadConsistency notBefore = ReadConsistency.notBefore(answer.index());
                simulation.operations().read(other, query, notBefore, timeout, then -> {});
              }
            });
  }

  @Override
  public @Nullable String changeMembers(SplittableRandom random) {
    return members.change(random);
  }

  @Override
  public void transfer(int from, int to, long timeoutNanos) {
    NodeId target = to == NOBODY ? null : node(to).id();
    simulation.operations().transfer(node(from), target, Duration.ofNanos(timeoutNanos));
  }
}
