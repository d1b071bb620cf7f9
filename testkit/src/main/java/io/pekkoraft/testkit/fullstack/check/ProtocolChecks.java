package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks every message of a member when it leaves: what it promises must be on the sender's disk by
 * then, as the disk would be read after a loss of power.
 */
public final class ProtocolChecks {
  private final VirtualWorld world;
  private final DiskChecks disks;
  private final MessageChecks messages;

  /** The members that have spoken as the leader of each term. */
  private final Map<Long, Set<Machine>> leaders = new HashMap<>();

  private final Map<Long, Map<Long, Long>> leadersHashes = new HashMap<>();
  private long acknowledgedIndex;
  private long highestTerm;

  public ProtocolChecks(VirtualWorld world, DiskChecks disks, MessageChecks messages) {
    this.world = world;
    this.disks = disks;
    this.messages = messages;
  }

  /** The highest term that any member has spoken of. */
  public long highestTerm() {
    return highestTerm;
  }

  /** A client was told that its command is committed at this index. */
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
      note(append);
      disks.committedByLeader(from, append.commitIndex());
    } else if (message instanceof VoteReply reply && reply.verdict().granted()) {
      disks.safety().granted(from, reply.term(), envelope.header().to());
    } else if (message instanceof AppendReply reply && reply.success()) {
      holds("I13 an acknowledgement is durable", from, reply.term(), reply.index());
    } else if (message instanceof HeartbeatReply reply) {
      holds("I13 an acknowledgement is durable", from, reply.term(), reply.matchIndex());
    } else if (message instanceof InstallSnapshotReply reply && reply.done()) {
      holds("I13 an installed snapshot is durable", from, reply.term(), reply.snapshotIndex());
    }
  }

  private void leads(Machine from, long term) {
    if (!leaders.computeIfAbsent(term, absent -> new HashSet<>()).add(from)) {
      return;
    }
    disks.safety().elected(from, term);
    DurableLog log = disks.look(from);
    if (!log.holds(acknowledgedIndex)) {
      world.violation(
          "I18 no acknowledged command is lost",
          from.name() + " leads term " + term + " without " + acknowledgedIndex);
    }
    Map.Entry<Long, Long> last = disks.lastCommitted();
    if (last != null) {
      Long hash = log.hash(last.getKey());
      if (!log.holds(last.getKey()) || (hash != null && !hash.equals(last.getValue()))) {
        world.violation(
            "I4 a leader has all that is committed",
            from.name() + " leads term " + term + " without " + last);
      }
    }
  }

  private void note(AppendEntries append) {
    Map<Long, Long> hashes = leadersHashes.computeIfAbsent(append.term(), term -> new HashMap<>());
    for (LogEntry entry : append.slice().entries()) {
      Long before = hashes.put(entry.index(), entry.hash());
      if (before != null && before != entry.hash()) {
        world.violation(
            "I2 a leader only appends", "term " + append.term() + " at " + entry.index());
      }
    }
  }

  private void holds(String invariant, Machine from, long term, long index) {
    DurableLog log = disks.look(from);
    Long own = log.hash(index);
    Long leaders = leadersHashes.getOrDefault(term, Map.of()).get(index);
    boolean other = own != null && leaders != null && !own.equals(leaders);
    if (!log.holds(index) || other) {
      world.violation(
          invariant,
          from.name()
              + " confirms "
              + index
              + " in term "
              + term
              + (other ? " and has another entry there" : "")
              + "; its disk ends at "
              + DiskChecks.end(log));
    }
  }
}
