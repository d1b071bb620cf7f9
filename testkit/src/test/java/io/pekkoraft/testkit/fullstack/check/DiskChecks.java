package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import io.pekkoraft.testkit.fullstack.storage.DurableLog.StateMark;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.ElectionSafety;
import io.pekkoraft.testkit.safety.LogSafety;
import io.pekkoraft.testkit.safety.ProcessSafety;
import io.pekkoraft.testkit.safety.StateSafety;
import io.pekkoraft.testkit.safety.Violations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Compares each disk's durable data with its earlier data, with the other disks, and with the
 * committed entries. A disk is read again only if its durable data may have changed.
 */
public final class DiskChecks {
  private final VirtualWorld world;
  private final List<Machine> machines;
  private final Function<Machine, DurableLog> read;
  private final Configuration members;
  private final ElectionSafety<Machine> elections;
  private final LogSafety<Machine> logSafety;
  private final CommitSafety<Machine> commits;
  private final StateSafety<Machine> states;
  private final ProcessSafety<Machine> processes;
  private final ClientHistory history;
  private final Map<String, Long> versions = new HashMap<>();
  private final Map<String, DurableLog> logs = new HashMap<>();

  /** For each commit index that a member has reported, the hash of the log up to that index. */
  private final TreeMap<Long, Long> committed = new TreeMap<>();

  /** The highest commit index that each member has reported as a leader. */
  private final Map<String, Long> committedByLeader = new HashMap<>();

  /** For each member that has lost its log, the cause of the loss. */
  private final Map<String, String> lost = new HashMap<>();

  private long looks;

  /**
   * @param read returns a machine's durable log
   */
  public DiskChecks(
      VirtualWorld world,
      List<Machine> machines,
      Function<Machine, DurableLog> read,
      ClientHistory history) {
    this.world = world;
    this.machines = machines;
    this.read = read;

    this.history = history;
    this.members =
        new Configuration(
            machines.stream()
                .map(machine -> new Member(idOf(machine), 1, machine.name()))
                .toList());
    Violations<Machine> violations = new MachineViolations(world);
    this.elections = new ElectionSafety<>(violations);
    this.logSafety = new LogSafety<>(violations);
    this.commits = new CommitSafety<>(violations);
    this.states = new StateSafety<>(violations);
    this.processes = new ProcessSafety<>(violations);
  }

  static NodeId idOf(Machine machine) {
    return NodeId.of(machine.name());
  }

  /**
   * Returns the checker of log entries. The checks of messages use the same instance, so that
   * entries in messages are compared with those on disk.
   */
  public LogSafety<Machine> logSafety() {
    return logSafety;
  }

  /** Returns the number of calls to {@link #look}. */
  public long looks() {
    return looks;
  }

  /** Returns a machine's durable log, and checks it if it has changed. */
  public DurableLog look(Machine machine) {
    String name = machine.name();
    Long version = machine.disk().version();
    if (!version.equals(versions.get(name)) && !lost.containsKey(name)) {
      versions.put(name, version);
      DurableLog now = read.apply(machine);
      DurableLog before = logs.put(name, now);
      checkAlone(machine, now);
      if (before != null) {
        compareCommitted(machine, before, now);
      }
      match(machine, before, now);
      compareState(machine, before, now);
    }
    looks++;
    return Objects.requireNonNull(logs.get(name));
  }

  private void checkAlone(Machine machine, DurableLog log) {
    for (DurableLog.Truncation truncation : log.truncations()) {
      logSafety.truncated(machine, truncation.first(), truncation.replacement());
    }
    for (String hole : log.holes()) {
      world.violation("I27 the log on a disk has no hole", machine.name() + ": " + hole);
    }
    SnapshotDescriptor snapshot = log.snapshot();
    if (snapshot != null) {
      states.needsSnapshotFile(machine, log.state() != null, () -> "lacks the file of " + snapshot);
    }
    elections.stored(machine, log.hardState());
  }

  private void compareCommitted(Machine machine, DurableLog before, DurableLog now) {
    Map.Entry<Long, Long> last = committed.floorEntry(before.lastIndex());
    if (last != null && last.getValue().equals(before.hash(last.getKey()))) {
      logSafety.keepsCommitted(machine, now, last.getKey(), last.getValue());
    }
  }

  private void match(Machine machine, @Nullable DurableLog before, DurableLog now) {
    for (LogEntry entry : now.entries().values()) {
      LogEntry known = before == null ? null : before.entries().get(entry.index());
      if (known == null || known.hash() != entry.hash()) {
        logSafety.entrySeen(machine, entry.position(), entry.hash(), () -> "its disk");
      }
    }
  }

  /**
   * Checks that a snapshot file contains the state as of the index in the snapshot's descriptor.
   */
  private void compareState(Machine machine, @Nullable DurableLog before, DurableLog now) {
    SnapshotDescriptor snapshot = now.snapshot();
    StateMark state = now.state();
    boolean known = before != null && Objects.equals(before.state(), state);
    if (snapshot != null && state != null && !now.isStateDamaged() && !known) {
      StateMark expected = history.stateAt(snapshot.index());
      states.snapshotState(
          machine, expected, state, () -> "has " + state + " in " + snapshot + ", not " + expected);
    }
  }

  /**
   * Records that a disk has lost durable data. The member's earlier votes and acknowledgements
   * remain valid, so the checks keep using the log as it was last read. The member must not take
   * part in the group any more.
   *
   * @param what the cause of the loss
   */
  public void lost(Machine machine, String what) {
    lost.put(machine.name(), what);
  }

  public boolean isLost(String name) {
    return lost.containsKey(name);
  }

  /** Called when a member acts in the group. Checks that this member has not lost its log. */
  public void takesPart(Machine machine, Object how) {
    processes.takesPart(machine, lost.get(machine.name()), how);
  }

  /** Returns the log as it was last read, or null if it was never read. */
  public @Nullable DurableLog lastRead(Machine machine) {
    return logs.get(machine.name());
  }

  /** Checks that a snapshot file that is about to be deleted is no longer needed. */
  public void deletes(Machine machine, String file) {
    SnapshotDescriptor needed = look(machine).snapshot();
    if (needed != null) {
      states.needsSnapshotFile(
          machine,
          !needed.file().equals(file),
          () -> "deletes its snapshot file before another is stored");
    }
  }

  /** Returns the index and hash of the newest entry that is known to be committed. */
  Map.@Nullable Entry<Long, Long> lastCommitted() {
    return committed.lastEntry();
  }

  /** Checks that the entry at a member's reported commit index is durable on a majority. */
  public void committed(Machine from, long index) {
    if (index == 0 || (!committed.isEmpty() && index <= committed.lastKey())) {
      return;
    }
    Long agreed = null;
    Set<NodeId> holders = Set.of();
    List<DurableLog> all = machines.stream().map(this::look).toList();
    for (DurableLog log : all) {
      Long hash = log.hash(index);
      Set<NodeId> others = hash == null ? Set.of() : holders(all, index, hash);
      if (others.size() > holders.size()) {
        agreed = hash;
        holders = others;
      }
    }
    commits.committedFirst(from, index, holders, members);
    if (agreed != null) {
      committed.put(index, agreed);
    }
  }

  /**
   * @param all the durable log of each machine, in the order of {@code machines}
   */
  private Set<NodeId> holders(List<DurableLog> all, long index, long hash) {
    Set<NodeId> holders = new HashSet<>();
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).has(index, hash)) {
        holders.add(idOf(machines.get(i)));
      }
    }
    return holders;
  }

  /**
   * Like {@link #committed(Machine, long)}. If the leader's disk already has an entry at this
   * index, this method also checks that the entry is the committed one.
   */
  public void committedByLeader(Machine leader, long index) {
    if (index <= committedByLeader.getOrDefault(leader.name(), 0L)) {
      return;
    }
    committedByLeader.put(leader.name(), index);
    committed(leader, index);
    Long agreed = committed.get(index);
    if (agreed != null) {
      commits.commits(leader, look(leader), index, agreed);
    }
  }
}
