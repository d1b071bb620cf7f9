package io.pekkoraft.testkit.fullstack.group;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.FullStackCluster;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import io.pekkoraft.testkit.fullstack.check.DiskChecks;
import io.pekkoraft.testkit.fullstack.check.MessageChecks;
import io.pekkoraft.testkit.fullstack.check.ProtocolChecks;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.storage.DataPaths;
import io.pekkoraft.testkit.fullstack.storage.DurableEvents;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** A member of a {@link FullStackCluster}, which can be started and stopped repeatedly. */
public final class FullStackMember {
  private static final GroupIdentity GROUP = new GroupIdentity("simulated", "group", 1);

  /**
   * The settings and checks that all members share.
   *
   * @param stateMachine creates a new state machine for each start of a member
   */
  public record Group(
      NodeSettings settings,
      Configuration members,
      Supplier<? extends StateMachine> stateMachine,
      ClientHistory history,
      MessageChecks messages,
      DiskChecks disks,
      ProtocolChecks checks) {}

  private final Group common;
  private final Machine machine;
  private final Member member;
  private Config config;
  private Supplier<? extends StateMachine> newStateMachine;
  private boolean founded;
  private @Nullable MachineBoot boot;
  private @Nullable RaftGroup group;
  private @Nullable StateMachine stateMachine;
  private @Nullable CheckedStateMachine checked;

  public FullStackMember(Group common, Machine machine, Member member, Config config) {
    this.common = common;
    this.machine = machine;
    this.member = member;
    this.config = config;
    this.newStateMachine = common.stateMachine();
    machine.disk().onDelete(DataPaths.SNAPSHOTS, common.disks()::deletes);
  }

  /** Returns the base configuration of every member's actor system. */
  public static Config config() {
    return ConfigFactory.parseMap(
        Map.of(
            "pekko-raft.persistence.journal.directory",
            DataPaths.JOURNAL,
            "pekko-raft.persistence.journal.segment-size",
            "64 KiB",
            "pekko-raft.persistence.journal.free-space-reserve",
            0,
            "pekko-raft.persistence.snapshot-store.directory",
            DataPaths.DESCRIPTORS,
            "pekko-raft.direct-completion", // the checks must see each reply at once
            "on",
            "pekko.log-dead-letters",
            "off",
            "pekko.log-dead-letters-during-shutdown",
            "off"));
  }

  /** Returns the log that would survive a power loss now. */
  public static DurableLog durable(Machine machine) {
    Disk disk = machine.disk();
    if (!disk.isSpoiled()) {
      return DurableLog.read(
          disk.durable(DataPaths.JOURNAL),
          disk.durable(DataPaths.DESCRIPTORS),
          disk.durable(DataPaths.SNAPSHOTS));
    }
    DurableEvents stored = salvage(machine);
    return stored == null
        ? DurableLog.unreadable()
        : DurableLog.of(stored, disk.durable(DataPaths.SNAPSHOTS), true);
  }

  /** Returns the readable events on a damaged disk, or null if the disk cannot be read at all. */
  public static @Nullable DurableEvents salvage(Machine machine) {
    Disk disk = machine.disk();
    return DurableEvents.salvage(
        disk.durable(DataPaths.JOURNAL),
        disk.durable(DataPaths.DESCRIPTORS),
        JournalSettings.persistenceId(GROUP, NodeId.of(machine.name())));
  }

  public Machine machine() {
    return machine;
  }

  private boolean hasSystem() {
    return boot != null && machine.boot() == boot;
  }

  public boolean runs() {
    return hasSystem() && group != null;
  }

  /**
   * Returns the member's handle.
   *
   * @throws IllegalStateException if the member is not running
   */
  public RaftGroup group() {
    RaftGroup running = group;
    if (running == null || !hasSystem()) {
      throw new IllegalStateException("member " + machine.name() + " does not run");
    }
    return running;
  }

  /**
   * Returns the state machine that was created at the member's latest start, or null if the member
   * has never started.
   */
  public @Nullable StateMachine stateMachine() {
    return stateMachine;
  }

  /** Returns the index of the last command that the latest state machine has applied. */
  public long appliedIndex() {
    CheckedStateMachine newest = checked;
    return newest == null ? 0 : newest.lastIndex();
  }

  /**
   * Records that the member has sent a message. This proves that its log exists, so later starts
   * must not create a new log.
   */
  public void speaks() {
    founded = true;
  }

  /** Overrides the actor system's configuration, from its next start on. */
  public void override(Config overrides) {
    config = overrides.withFallback(config);
  }

  /** See {@link FullStackCluster#upgrade}. */
  public void upgrade(Supplier<? extends StateMachine> newer) {
    newStateMachine = newer;
  }

  // --- starting and stopping

  /** See {@link FullStackCluster#start}. */
  public void start() {
    if (!hasSystem()) {
      group = null;
      machine.start(Behaviors.empty(), config);
      boot = machine.boot();
    }
    if (group == null && !machine.isPaused()) {
      ActorSystem<?> system = machine.system();
      machine.run(() -> startIn(system));
    }
  }

  private void startIn(ActorSystem<?> system) {
    Config raft = system.settings().config().getConfig("pekko-raft");
    StateMachine fresh = newStateMachine.get();
    CheckedStateMachine watched = new CheckedStateMachine(fresh, machine, common.history());
    stateMachine = fresh;
    checked = watched;
    founded |= common.disks().look(machine).founded();
    common.messages().started(machine);
    boolean mayFound = !founded;
    RaftGroup started =
        RaftNode.start(
            system,
            new RaftNodeSettings(
                GROUP,
                member.id(),
                member.incarnation(),
                common.members(),
                mayFound,
                watched,
                Path.of(DataPaths.SNAPSHOTS),
                common.settings(),
                raft.getString("journal-plugin"),
                raft.getString("snapshot-plugin"),
                raft.getInt("max-requests")));
    group = new ObservedGroup(started, machine, common.history(), common.checks());
  }

  /** See {@link FullStackCluster#stop}. */
  public void stop(Duration timeout, Runnable then) {
    MachineBoot stopping = boot;
    group()
        .stop(timeout)
        .whenComplete((done, late) ->
            machine.world().schedule(0, () -> hasStopped(stopping, late != null, then)));
  }

  private void hasStopped(@Nullable MachineBoot of, boolean late, Runnable then) {
    if (machine.boot() != of) {
      return; // the process has ended meanwhile
    }
    RaftGroup stopped = group;
    group = null;
    if (late) {
      machine.kill();
    } else if (stopped != null && stopped.leadership() != null) {
      machine.world().violation("I30 who has stopped leads no more", machine.name());
    }
    then.run();
  }
}
