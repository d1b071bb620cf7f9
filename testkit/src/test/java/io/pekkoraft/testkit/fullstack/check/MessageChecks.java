package io.pekkoraft.testkit.fullstack.check;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.testkit.fullstack.Flight;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.testkit.safety.AcknowledgementSafety;
import io.pekkoraft.testkit.safety.AcknowledgementSafety.AppendId;
import io.pekkoraft.testkit.safety.LogSafety;
import io.pekkoraft.testkit.safety.ProcessSafety;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks that messages are consistent. A reply must match its request, a boot id must belong to the
 * sender's current process, and a received message must equal the sent one.
 */
public final class MessageChecks {
  private final VirtualWorld world;
  private final LogSafety<Machine> logs;
  private final AcknowledgementSafety<Machine> acknowledgements;
  private final ProcessSafety<Machine> processes;

  private final Map<Transfer, Long> offsets = new HashMap<>();

  /** The transfer of one snapshot to one follower. */
  private record Transfer(String leader, String follower, long term, long snapshotIndex) {}

  public MessageChecks(VirtualWorld world, LogSafety<Machine> logs) {
    this.world = world;
    this.logs = logs;
    this.acknowledgements = new AcknowledgementSafety<>(new MachineViolations(world));
    this.processes = new ProcessSafety<>(new MachineViolations(world));
  }

  /** Records a restart, after which the member must not use an earlier boot id. */
  public void started(Machine machine) {
    processes.started(machine);
    offsets.keySet().removeIf(part -> part.follower().equals(machine.name()));
  }

  void sent(Flight flight, Envelope envelope) {
    processes.usesBootId(flight.from(), envelope.header().fromLife());
    Machine sender = flight.from();
    String from = sender.name();
    String to = flight.to().name();
    PeerMessage message = envelope.message();
    if (message instanceof AppendEntries append) {
      EntrySlice slice = append.slice();
      Supplier<String> where = () -> "its append of term " + append.term();
      logs.entrySeen(sender, slice.previous(), slice.previousHash(), where);
      for (LogEntry entry : slice.entries()) {
        logs.entrySeen(sender, entry.position(), entry.hash(), where);
      }
      acknowledgements.offered(
          flight.to(), NodeId.of(from), AppendId.of(append), slice.lastIndex());
    } else if (message instanceof AppendReply reply && reply.success()) {
      acknowledgements.requireOffered(sender, NodeId.of(to), AppendId.of(reply));
      acknowledgements.accepted(sender, AppendId.of(reply), reply.index());
    } else if (message instanceof InstallSnapshot install) {
      SnapshotDescriptor snapshot = install.snapshot();
      logs.entrySeen(sender, snapshot.position(), snapshot.chainHash(), () -> "its snapshot");
    } else if (message instanceof InstallSnapshotReply reply) {
      stored(flight, reply, new Transfer(to, from, reply.term(), reply.snapshotIndex()));
    }
  }

  /**
   * Checks that the acknowledged offset of a snapshot transfer never decreases. A corrupt part of
   * the snapshot would restart the transfer, but this simulator never corrupts a part.
   */
  private void stored(Flight flight, InstallSnapshotReply reply, Transfer snapshot) {
    Long before = offsets.put(snapshot, reply.nextOffset());
    if (before != null && reply.nextOffset() < before) {
      world.violation(
          "L6 what is stored of a snapshot stays",
          flight + " after " + before + " bytes were stored");
    }
  }

  /** Checks that a deserialized message equals the one that was sent. */
  public void arrived(Flight flight, Object arrived) {
    if (flight.message() instanceof Envelope sent && !isSame(sent, arrived)) {
      world.violation("what arrives is what was sent", flight + " arrives as " + arrived);
    }
  }

  private static boolean isSame(Object sent, @Nullable Object arrived) {
    if (sent instanceof Envelope one
        && arrived instanceof Envelope other
        && one.message() instanceof ForwardReply said
        && other.message() instanceof ForwardReply heard) {
      return one.header().equals(other.header())
          && said.term() == heard.term()
          && comparable(said).equals(comparable(heard));
    }
    return sent.equals(arrived);
  }

  /**
   * Returns the reply's outcomes as lists, so that {@code equals} compares their result bytes by
   * content.
   */
  private static List<List<Object>> comparable(ForwardReply reply) {
    List<List<Object>> outcomes = new ArrayList<>();
    for (Answered answered : reply.outcomes()) {
      outcomes.add(
          answered.outcome() instanceof Outcome.Committed committed
              ? List.of(answered.requestId(), committed.index(), new Bytes(committed.result()))
              : List.of(answered.requestId(), answered.outcome()));
    }
    return outcomes;
  }
}
