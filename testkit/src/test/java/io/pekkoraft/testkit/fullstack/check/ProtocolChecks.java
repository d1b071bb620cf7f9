package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import io.pekkoraft.testkit.safety.CommitSafety;
import io.pekkoraft.testkit.safety.ElectionSafety;
import io.pekkoraft.testkit.safety.LogView;
import io.pekkoraft.testkit.safety.Violations;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks every message that a member sends. A vote or an acknowledgement must already be durable on
 * the sender's disk, so that it would survive a power loss.
 */
public final class ProtocolChecks {

  private final DiskChecks disks;
  private final MessageChecks messages;
  private final ElectionSafety<Machine> elections;
  private final CommitSafety<Machine> commits;
  private final AcknowledgementSafety<Machine> acknowledgements;

  /** The members that have acted as the leader of each term. */
  private final Map<Long, Set<Machine>> leaders = new HashMap<>();

  /** For each term, the hashes of the entries that the term's leader has sent, keyed by index. */
  private final Map<Long, Map<Long, Long>> leadersHashes = new HashMap<>();

  private long acknowledgedIndex;
  private long highestTerm;

  public ProtocolChecks(VirtualWorld world, DiskChecks disks, MessageChecks messages) {

    this.disks = disks;
    this.messages = messages;
    Violations<Machine> violations = new MachineViolations(world);
    this.elections = new ElectionSafety<>(violations);
    this.commits = new CommitSafety<>(violations);
    this.acknowledgements = new AcknowledgementSafety<>(violations);
  }

  /** Returns the highest term in any sent message. */
  public long highestTerm() {
    return highestTerm;
  }

  /** Called when a client is told that its command is committed at this index. */
  public void acknowledged(Machine by, long index) {
    disks.committed(by, index);
    acknowledgedIndex = Math.max(acknowledgedIndex, index);
  }

  public void sent(Flight flight) {
    if (!(flight.message() instanceof Envelope envelope)) {
      return;
    }
    disks.takesPart(flight.from(), flight);
    messages.sent(flight, envelope);
    PeerMessage message = envelope.message();
    highestTerm = Math.max(highestTerm, message.term());
    Machine from = flight.from();
    if (message instanceof Heartbeat || message instanceof InstallSnapshot) {
      leads(from, message.term());
    }
    if (message instanceof Heartbeat heartbeat) {
      disks.committedByLeader(from, heartbeat.commitIndex());
    } else if (message instanceof AppendEntries append) {
      leads(from, append.term());
      appends(from, append);
      disks.committedByLeader(from, append.commitIndex());
    } else if (message instanceof VoteReply reply && reply.verdict().granted()) {
      elections.granted(from, reply.term(), envelope.header().to(), disks.look(from).hardState());
    } else if (message instanceof HeartbeatReply || AcknowledgementSafety.acknowledges(message)) {
      DurableLog disk = disks.look(from);
      LogView leadersLog = LogView.of(leadersHashes.getOrDefault(message.term(), Map.of()));
      acknowledgements.leaves(from, message, disk.hardState(), disk, leadersLog);
    }
  }

  private void leads(Machine from, long term) {
    if (!leaders.computeIfAbsent(term, absent -> new HashSet<>()).add(from)) {
      return;
    }
    NodeId id = DiskChecks.idOf(from);
    elections.elected(from, id, term);
    DurableLog disk = disks.look(from);
    elections.countedOwnVote(from, term, id, disk.hardState());
    commits.leadsAfterAnswer(from, disk, acknowledgedIndex, null);
    Map.Entry<Long, Long> last = disks.lastCommitted();
    if (last != null) {
      commits.leadsAfterCommit(from, disk, last.getKey(), last.getValue());
    }
  }

  private void appends(Machine leader, AppendEntries append) {
    Map<Long, Long> hashes = leadersHashes.computeIfAbsent(append.term(), term -> new HashMap<>());
    for (LogEntry entry : append.slice().entries()) {
      Long before = hashes.put(entry.index(), entry.hash());
      if (before != null) {
        disks.logSafety().leaderChanged(leader, LogView.of(hashes), entry.index(), before);
      }
    }
  }
}
