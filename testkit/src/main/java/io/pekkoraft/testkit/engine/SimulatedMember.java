package io.pekkoraft.testkit.engine;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Feature;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.role.Leader;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.role.Recovering;
import io.pekkoraft.role.Role;
import io.pekkoraft.role.Subsystems;
import io.pekkoraft.role.context.NodeIdentity;
import io.pekkoraft.role.context.RoleSettings;
import io.pekkoraft.role.snapshot.StallDetector;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.testkit.Counters;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/**
 * A member on its simulated machine. The disk and the clock survive a crash. A crash ends the
 * process, which runs the production {@link Role} and the state machine.
 */
public final class SimulatedMember {
  private final Simulator simulation;
  private final int index;
  private Member member;
  private SimulatedDisk disk;
  private final SimulatedDatabase database = new SimulatedDatabase();
  private final SimulatedClock clock;
  private NodeSettings settings;
  private final Deque<EventQueue.Event> backlog = new ArrayDeque<>();

  private @Nullable SimulatedProcess process;
  private @Nullable Subsystems runtime;
  private @Nullable Role role;
  private boolean damaged;

  /** The disks that this member has lost, by incarnation. */
  private final Map<Long, SimulatedDisk> lost = new HashMap<>();

  /** The older copy that was put back, if it was made file by file. */
  private @Nullable SimulatedDisk copiedFiles;

  private boolean knowsItsLoss;
  private boolean paused;
  private long pausedNanos;

  SimulatedMember(
      Simulator simulation, int index, Member member, SimulatedDisk disk, SimulatedClock clock) {
    this.simulation = simulation;
    this.index = index;
    this.member = member;
    this.disk = disk;
    this.clock = clock;
    this.settings = simulation.settings();
  }

  public int index() {
    return index;
  }

  public NodeId id() {
    return member.id();
  }

  public Member member() {
    return member;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  public SimulatedDatabase database() {
    return database;
  }

  public SimulatedClock clock() {
    return clock;
  }

  /** Returns the settings with which the latest process was started. */
  public NodeSettings settings() {
    return settings;
  }

  public long electionTimeoutNanos() {
    return settings.electionTimeout().toNanos();
  }

  /** Returns the data directory's incarnation, which changes when the disk is lost. */
  public long incarnation() {
    return member.incarnation();
  }

  /** Returns whether the member has lost data and cannot take part until it is readmitted. */
  public boolean isOut() {
    Member known = simulation.configuration().member(id());
    return damaged || hasLost(known == null ? incarnation() : known.incarnation());
  }

  /** Returns whether the given incarnation of this member has lost data. */
  public boolean hasLost(long incarnation) {
    return lost.containsKey(incarnation)
        || ((damaged || knowsItsLoss) && incarnation == incarnation());
  }

  /**
   * Returns the disk of the incarnation that the given configuration lists for this member. The
   * disk is returned even if the member has lost it by now, because the votes and acknowledgements
   * stored on it remain valid.
   */
  public SimulatedDisk promised(Configuration members) {
    Member known = members.member(id());
    SimulatedDisk former = lost.get(known == null ? incarnation() : known.incarnation());
    return former == null ? disk : former;
  }

  /**
   * Returns whether the member that the configuration lists has stored this entry. Copied files
   * count beside the disk that they have replaced, because their member may catch up.
   */
  public boolean hasStored(Configuration members, long index, long hash) {
    return promised(members).holds(index, hash)
        || (disk == copiedFiles && members.has(id(), incarnation()) && disk.holds(index, hash));
  }

  public boolean isDamaged() {
    return damaged;
  }

  /** Marks the log as unreadable. The member must be down. */
  public void damaged() {
    damaged = true;
    simulation.note(this, "its log is damaged");
  }

  /** Returns the reading of the member's own clock. */
  public long localNanos() {
    return clock.at(simulation.nowNanos());
  }

  /** Returns whether this member believes that it can use the feature with the given peer. */
  boolean usesFeatureWith(Feature feature, NodeId to) {
    return runtime != null && runtime.node().isUnderstoodBy(to, feature);
  }

  // --- the process

  /** Starts a new process. */
  public void start() {
    if (process != null) {
      throw new IllegalStateException(id() + " runs already");
    }
    settings = simulation.options().settingsAtNextStart(this);
    long bootId = simulation.random().nextLong() | 1;
    if (simulation.workload().mayLoseState(this)) {
      loseState(new SplittableRandom(bootId));
    }
    SimulatedProcess started = new SimulatedProcess(simulation, this, bootId);
    process = started;
    simulation.invariants().started(this, bootId);
    simulation.note(this, "starts");
    NodeIdentity identity =
        new NodeIdentity(
            simulation.group(),
            id(),
            member.incarnation(),
            bootId,
            simulation.founding(),
            member.witness());
    Subsystems fresh =
        new Subsystems(
            identity,
            new RoleSettings(
                settings, simulation.options().policy(), KeyRoom.FIRST_LIMIT_BYTES, false),
            simulation.tampering().portsFor(this, started));
    runtime = fresh;
    role = new Recovering(fresh);
    simulation.tell(listener -> listener.processChanged(this));
    if (damaged) {
      simulation.invariants().expectFailure(this);
    }
    started.storage().recover();
    simulation.processStarted(this);
  }

  /** Randomly rolls the database back, provided that another member can supply the lost state. */
  private void loseState(SplittableRandom random) {
    if (database.newest() != null && random.nextInt(4) == 0 && isHeldWithout(this)) {
      simulation.note(this, "finds an older database");
      simulation.counters().add(Counters.Kind.STATE_OLDER);
      database.lose(random.nextInt(1, 6));
    }
  }

  /** Returns whether this member's database has lost state that only {@code other} can supply. */
  public boolean needsStateOf(SimulatedMember other) {
    return other != this && database.isOlder() && !isHeldWithout(other);
  }

  private boolean isHeldWithout(SimulatedMember other) {
    return simulation.nodes().stream()
        .filter(node -> node != this && node != other && !node.isOut() && !node.member().witness())
        .anyMatch(node -> node.disk.lastIndex() >= disk.snapshotIndex());
  }

  /** Ends the process at once. A write in flight is randomly kept or lost. */
  public void crash() {
    SimulatedProcess dying = process;
    if (dying == null) {
      return;
    }
    simulation.counters().add(Counters.Kind.CRASH);
    simulation.note(this, "crashes");
    SimulatedTransport transport = dying.transport();
    if (transport != null) {
      transport.end();
    }
    dying.crash();
    process = null;
    runtime = null;
    role = null;
    paused = false;
    backlog.forEach(simulation::tellMissed);
    backlog.clear();
    simulation.tell(listener -> listener.processChanged(this));
  }

  /** Gives the member an empty disk and a new incarnation. The member must be down. */
  public void wipe() {
    if (isRunning()) {
      throw new IllegalStateException(id() + " runs");
    }
    simulation.note(this, "loses its disk");
    lost.putIfAbsent(incarnation(), disk);
    damaged = false;
    knowsItsLoss = false;
    long incarnation = member.incarnation() + 1_000;
    member = new Member(id(), incarnation, member.address(), member.witness());
    disk =
        new SimulatedDisk(
            new Founded(simulation.group(), id(), incarnation, simulation.founding()));
    simulation.invariants().wiped(this);
  }

  /** Returns whether the member's disk was replaced by an older copy. */
  public boolean hasOlderCopy() {
    return lost.containsKey(incarnation());
  }

  /** Returns whether the member has recorded on its disk that it needs readmission. */
  public boolean knowsItsLoss() {
    return knowsItsLoss;
  }

  public void stored(HardState hardState) {
    knowsItsLoss |= hardState.needsReadmission();
  }

  /** Replaces the disk with an older copy, so that newer data is lost. The member must be down. */
  public void putBack(SimulatedDisk copy) {
    if (isRunning()) {
      throw new IllegalStateException(id() + " runs");
    }
    simulation.note(this, "has an older copy of its disk");
    lost.putIfAbsent(incarnation(), disk);
    disk = copy;
    copiedFiles = copy.isCopy() ? copy : null;
    simulation.invariants().wiped(this);
  }

  public boolean isRunning() {
    return process != null;
  }

  public @Nullable SimulatedProcess process() {
    return process;
  }

  public SimulatedProcess running() {
    SimulatedProcess running = process;
    if (running == null) {
      throw new IllegalStateException(id() + " does not run");
    }
    return running;
  }

  /**
   * Returns whether a process with this boot id is running. {@code ANY_BOOT} matches any process.
   */
  boolean runs(long bootId) {
    SimulatedProcess running = process;
    return running != null && (bootId == EventQueue.ANY_BOOT || bootId == running.bootId());
  }

  // --- pauses

  /** Freezes the process while time continues. Its events are deferred until it resumes. */
  public void pause() {
    if (isRunning()) {
      simulation.counters().add(Counters.Kind.PAUSE);
      simulation.note(this, "is paused");
      paused = true;
      pausedNanos = simulation.nowNanos();
      simulation.tell(listener -> listener.processChanged(this));
    }
  }

  public boolean isPaused() {
    return paused;
  }

  /** Returns the time at which the latest pause began. */
  public long pausedNanos() {
    return pausedNanos;
  }

  public void resume() {
    resume(0);
  }

  /**
   * Resumes the process. Overdue timers fire at once, but messages that arrived during the pause
   * are handled only after the given delay.
   */
  public void resume(long untilReadNanos) {
    if (!paused) {
      return;
    }
    paused = false;
    simulation.note(this, "goes on");
    simulation.tell(listener -> listener.processChanged(this));
    while (!backlog.isEmpty()) {
      EventQueue.Event event = backlog.removeFirst();
      long unread = event.what() instanceof Envelope ? untilReadNanos : 0;
      EventQueue.Event now = simulation.scheduleAgain(event, unread);
      if (event.what() instanceof NodeCommand.Timeout timer) {
        running().timers().waited(timer, event, now);
      }
      simulation.tell(listener -> listener.waited(event.sequence(), now.sequence()));
    }
  }

  /** If the process is paused, defers the event and returns true. */
  boolean defers(EventQueue.Event event) {
    if (paused) {
      backlog.addLast(event);
    }
    return paused;
  }

  // --- the role

  /** Hands the role a command, as its actor would. */
  public void deliver(NodeCommand command) {
    Role before = role;
    if (before == null) {
      return;
    }
    NodeCommand handed = command;
    if (command instanceof Envelope envelope) {
      simulation.invariants().arrives(this, envelope);
      handed = simulation.tampering().handed(this, envelope);
    }
    Behavior<NodeCommand> next = Behavior.interpretMessage(before, null, handed);
    if (next instanceof Role changed) {
      role = changed;
    }
    if (command instanceof Envelope envelope) {
      simulation.invariants().handled(this, envelope);
    }
  }

  /** Returns the role, which is {@code FAILED} while no process is running. */
  public RaftStatus.Role kind() {
    Role present = role;
    return present == null ? RaftStatus.Role.FAILED : present.kind();
  }

  public boolean isLeader() {
    return kind() == RaftStatus.Role.LEADER;
  }

  /**
   * Returns whether the member leads a new group, and holds back commands until a newer state
   * machine version is active. See {@link Leader#awaitsVersion}.
   */
  public boolean awaitsVersion() {
    return role instanceof Leader leader && leader.awaitsVersion();
  }

  /** Returns the in-memory state. The member must be running. */
  public NodeState state() {
    Subsystems present = runtime;
    if (present == null) {
      throw new IllegalStateException(id() + " does not run");
    }
    return present.node().state();
  }

  /** Returns the in-memory state, or null if the member is down. */
  public @Nullable NodeState known() {
    Subsystems present = runtime;
    return present == null ? null : present.node().state();
  }

  /** Returns the index at which the state machine has stopped, or 0 if it has not stopped. */
  public long stoppedAt() {
    Subsystems present = runtime;
    StoppedApplying stopped = present == null ? null : present.applying().stopped();
    return stopped == null ? 0 : stopped.index();
  }

  /** Returns the kind of stall that the process last reported, such as a stalled disk. */
  public StallDetector.Trouble trouble() {
    Subsystems present = runtime;
    return present == null ? StallDetector.Trouble.NONE : present.stalls().reported();
  }

  /**
   * Returns the factor by which the process has lengthened the timeouts of its elections. It is
   * usually 1.
   */
  public long roundFactor() {
    Subsystems present = runtime;
    return present == null ? 1 : present.rounds().lengthened(1);
  }

  /**
   * Returns the leaders whose election timeout differs from this process's, each with its timeout.
   * The process has raised an alarm for each of them.
   */
  public Map<NodeId, Long> reportedTimeouts() {
    Subsystems present = runtime;
    return present == null ? Map.of() : present.stickiness().reportedTimeouts();
  }

  public RaftStatus status() {
    RaftStatus[] answer = new RaftStatus[1];
    deliver(new NodeCommand.GetStatus(status -> answer[0] = status));
    if (answer[0] == null) {
      throw new IllegalStateException(id() + " does not run");
    }
    return answer[0];
  }

  @Override
  public String toString() {
    if (!isRunning()) {
      return id() + ": down";
    }
    NodeState state = state();
    return id()
        + ": "
        + kind()
        + " term "
        + state.term()
        + " "
        + state.log()
        + " commit "
        + state.commitIndex()
        + (paused ? " (paused)" : "");
  }
}
