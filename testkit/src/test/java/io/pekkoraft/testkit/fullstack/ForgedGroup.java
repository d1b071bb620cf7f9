package io.pekkoraft.testkit.fullstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.HardState;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.log.JournalEvent.LogBatch;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.fullstack.check.ClientHistory;
import io.pekkoraft.testkit.fullstack.check.DiskChecks;
import io.pekkoraft.testkit.fullstack.check.MessageChecks;
import io.pekkoraft.testkit.fullstack.check.ProtocolChecks;
import io.pekkoraft.testkit.fullstack.process.Parcel;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Three machines, a, b and c, that run no members. Tests forge their disk contents and messages, to
 * exercise the full-stack checks.
 */
final class ForgedGroup {
  /** Four entries of term 1. */
  static final List<LogEntry> LOG = log(0, 1, 1, 1, 1);

  private static final Parcel PARCEL = new Parcel("", null, 0, "", new byte[0]);

  final VirtualWorld world = VirtualWorld.of(1);
  final ClientHistory history = new ClientHistory(world);
  final Map<String, byte[]> files = new HashMap<>();
  private final Map<String, DurableLog> disks = new HashMap<>();
  final DiskChecks checks =
      new DiskChecks(
          world,
          List.of(world.add("a"), world.add("b"), world.add("c")),
          machine -> disks.getOrDefault(machine.name(), read(null)),
          history);
  final MessageChecks messages = new MessageChecks(world, checks.logSafety());
  final ProtocolChecks protocol = new ProtocolChecks(world, checks, messages);

  Machine machine(String name) {
    return world.machine(name);
  }

  /** Asserts that this invariant was the first to be violated. */
  void expect(String invariant) {
    assertThatThrownBy(world::check)
        .isInstanceOfSatisfying(
            InvariantViolation.class,
            violation ->
                assertThat(violation.invariant()).as(violation.getMessage()).isEqualTo(invariant));
  }

  // --- disks

  /**
   * @param payload the one-byte command of every entry. Different values give different logs
   * @param terms the term of each entry, starting at index 1
   */
  static List<LogEntry> log(int payload, int... terms) {
    List<LogEntry> entries = new ArrayList<>();
    long hash = 0;
    for (int term : terms) {
      byte[] command = {(byte) payload};
      entries.add(
          LogEntry.following(hash, entries.size() + 1, term, LogEntry.Kind.COMMAND, command));
      hash = entries.get(entries.size() - 1).hash();
    }
    return entries;
  }

  static LogBatch batch(long term, long truncateFrom, List<LogEntry> entries) {
    return new LogBatch(new HardState(term, null), null, truncateFrom, entries);
  }

  /** Returns a batch that stores a vote for {@code candidate}. */
  static LogBatch vote(long term, String candidate) {
    return new LogBatch(new HardState(term, NodeId.of(candidate)), null, 0, List.of());
  }

  static SnapshotDescriptor snapshot(long index) {
    Configuration members = new Configuration(List.of(new Member(NodeId.of("a"), 1, "a")));
    long hash = LOG.get((int) index - 1).hash();
    return new SnapshotDescriptor(new LogPosition(1, index), hash, members, "file", 16, "0");
  }

  DurableLog read(@Nullable SnapshotDescriptor snapshot, JournalEvent... events) {
    Storage storage =
        SimulatedDirectory.of(files).opened("snapshots", SimulatedDirectory.Guard.NONE);
    try {
      return DurableLog.of(snapshot, List.of(events), storage);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the contents of a disk, and runs the disk checks. */
  void stores(String name, DurableLog log) {
    disks.put(name, log);
    Machine machine = machine(name);
    machine.losePower(); // forces the checks to read the disk again
    checks.look(machine);
  }

  void stores(String name, JournalEvent... events) {
    stores(name, read(null, events));
  }

  // --- messages

  /** Reports a message as sent with boot id 1. */
  void says(String from, String to, PeerMessage message) {
    says(from, 1, to, message);
  }

  void says(String from, long boot, String to, PeerMessage message) {
    protocol.sent(flight(from, boot, to, message));
  }

  Flight flight(String from, long boot, String to, PeerMessage message) {
    Header header =
        new Header(
            new GroupIdentity("forged", "group", 1), NodeId.of(from), 1, boot, NodeId.of(to), 1, 1);
    return new Flight(1, machine(from), machine(to), new Envelope(header, message), PARCEL, null);
  }
}
