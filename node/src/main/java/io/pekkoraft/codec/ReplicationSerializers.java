package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.EntryRun;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.EntrySlice;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.FlushNotice;
import io.pekkoraft.message.LogEndReport;
import io.pekkoraft.message.Outvoted;
import io.pekkoraft.message.PeerMessage.Acknowledged;
import io.pekkoraft.message.PeerMessage.AppendEntries;
import io.pekkoraft.message.PeerMessage.AppendReply;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.message.PeerMessage.Placed;
import java.util.ArrayList;
import java.util.List;

/** Serializers for the messages of log replication. Clock readings always take 8 bytes. */
final class ReplicationSerializers {
  private static final int MIN_PLACED_BYTES = 2;

  private ReplicationSerializers() {}

  /**
   * Layout: term, commit index, send time, transfer id, election timeout, {@link
   * Heartbeat#provenNanos} (optional), result hashes, {@link Heartbeat#durableIndex}, {@link
   * Heartbeat#sharedIndex} (omitted if 0).
   */
  static final class OfHeartbeat extends MessageSerializer<Heartbeat> {
    @Override
    void write(Output output, Heartbeat heartbeat) {
      Fields.writeCounter(output, "term", heartbeat.term());
      Fields.writeCounter(output, "commit index", heartbeat.commitIndex());
      output.writeLong(heartbeat.sentNanos());
      Fields.writeCounter(output, "transfer", heartbeat.transferId());
      Fields.writeCounter(output, "election timeout", heartbeat.electionTimeoutNanos());
      boolean proven = heartbeat.provenNanos() != Heartbeat.NOTHING_PROVEN;
      Fields.writeBoolean(output, proven);
      if (proven) {
        output.writeLong(heartbeat.provenNanos());
      }
      Fields.writeCount(output, "results", heartbeat.results().size(), Limits.MAX_ENTRIES);
      if (!heartbeat.results().isEmpty()) {
        Fields.writeCounter(output, "results", heartbeat.resultsThrough());
        heartbeat.results().forEach(output::writeInt);
      }
      Fields.writeCounter(output, "durable index", heartbeat.durableIndex());
      if (heartbeat.sharedIndex() != 0) {
        Fields.writeCounter(output, "shared index", heartbeat.sharedIndex());
      }
    }

    @Override
    Heartbeat read(Input input) {
      long term = Fields.readCounter(input, "term");
      long commitIndex = Fields.readCounter(input, "commit index");
      long sentNanos = input.readLong();
      long transferId = Fields.readCounter(input, "transfer");
      long electionTimeoutNanos = Fields.readCounter(input, "election timeout");
      boolean proven = Fields.readBoolean(input, "proven");
      long provenNanos = proven ? input.readLong() : Heartbeat.NOTHING_PROVEN;
      int count = Fields.readCount(input, "results", Limits.MAX_ENTRIES, Integer.BYTES);
      long through = count == 0 ? 0 : Fields.readCounter(input, "results");
      List<Integer> results = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        results.add(input.readInt());
      }
      return new Heartbeat(
          term,
          commitIndex,
          sentNanos,
          transferId,
          electionTimeoutNanos,
          provenNanos,
          through,
          List.copyOf(results),
          Fields.readAddedCounter(input, "durable index"),
          Fields.readAddedCounter(input, "shared index"));
    }
  }

  /** Layout: the components of {@link HeartbeatReply} in their order. */
  static final class OfHeartbeatReply extends MessageSerializer<HeartbeatReply> {
    @Override
    void write(Output output, HeartbeatReply reply) {
      Fields.writeCounter(output, "term", reply.term());
      output.writeLong(reply.sentNanos());
      Fields.writeCounter(output, "match index", reply.matchIndex());
      Fields.writeCounter(output, "last index", reply.lastIndex());
      Fields.writeCounter(output, "stickiness", reply.holdOffNanos());
      Fields.writeCounter(output, "applied index", reply.appliedIndex());
      Fields.writeCounter(output, "awaited state", reply.awaitsStateAt());
      Fields.writeCounter(output, "snapshot index", reply.snapshotIndex());
      output.writeLong(reply.ownNanos());
      Fields.writeVersion(output, reply.version());
      output.writeInt(reply.resultHash());
      Fields.writeCounter(output, "difference", reply.differsAt());
    }

    @Override
    HeartbeatReply read(Input input) {
      long term = Fields.readCounter(input, "term");
      long sentNanos = input.readLong();
      long matchIndex = Fields.readCounter(input, "match index");
      long lastIndex = Fields.readCounter(input, "last index");
      long stickinessNanos = Fields.readCounter(input, "stickiness");
      long appliedIndex = Fields.readCounter(input, "applied index");
      long awaitsStateAt = Fields.readCounter(input, "awaited state");
      long snapshotIndex = Fields.readCounter(input, "snapshot index");
      return new HeartbeatReply(
          term,
          sentNanos,
          matchIndex,
          lastIndex,
          stickinessNanos,
          appliedIndex,
          awaitsStateAt,
          snapshotIndex,
          input.readLong(),
          Fields.readVersion(input),
          input.readInt(),
          Fields.readCounter(input, "difference"));
    }
  }

  /**
   * Layout: term, commit index, send time, transfer id, election timeout, the previous entry's
   * position and chain hash (8 bytes), the entries, and a {@link Placed} list that gives the log
   * index of each forwarded request. That list starts with its size. Each element is an index and a
   * request id, both written as deltas from the previous element.
   */
  static final class OfAppendEntries extends MessageSerializer<AppendEntries> {
    @Override
    void write(Output output, AppendEntries append) {
      EntrySlice slice = append.slice();
      LogPosition previous = slice.previous();
      Fields.writeCounter(output, "term", append.term());
      Fields.writeCounter(output, "commit index", append.commitIndex());
      output.writeLong(append.sentNanos());
      Fields.writeCounter(output, "transfer", append.transferId());
      Fields.writeCounter(output, "election timeout", append.electionTimeoutNanos());
      LogValues.writePosition(output, previous);
      output.writeLong(slice.previousHash());
      EntryRun.write(
          output, previous.index(), previous.term(), slice.previousHash(), slice.entries());
      Fields.writeCount(output, "requests", append.placed().size(), Limits.MAX_ENTRIES);
      long indexBefore = previous.index();
      long requestBefore = 0;
      for (Placed placed : append.placed()) {
        Fields.writeCounter(output, "place", placed.index() - indexBefore);
        long request = Fields.checkCounter("request", placed.requestId());
        output.writeVarLong(request - requestBefore, false);
        indexBefore = placed.index();
        requestBefore = request;
      }
    }

    @Override
    AppendEntries read(Input input) {
      long term = Fields.readCounter(input, "term");
      long commitIndex = Fields.readCounter(input, "commit index");
      long sentNanos = input.readLong();
      long transferId = Fields.readCounter(input, "transfer");
      long electionTimeoutNanos = Fields.readCounter(input, "election timeout");
      LogPosition previous = LogValues.readPosition(input);
      long hash = input.readLong();
      List<LogEntry> entries = EntryRun.read(input, previous.index(), previous.term(), hash);
      return new AppendEntries(
          term,
          new EntrySlice(previous, hash, entries),
          commitIndex,
          sentNanos,
          transferId,
          electionTimeoutNanos,
          readPlaced(input, previous.index(), entries.size()));
    }

    private static List<Placed> readPlaced(Input input, long previousIndex, int entries) {
      int count = Fields.readCount(input, "requests", entries, MIN_PLACED_BYTES);
      if (count == 0) {
        return List.of();
      }
      List<Placed> placed = new ArrayList<>(count);
      long index = previousIndex;
      long request = 0;
      for (int i = 0; i < count; i++) {
        long step = Fields.readCounter(input, "place");
        if (step < 1 || step > previousIndex + entries - index) {
          throw new MalformedBytesException("a request's index is outside the message's entries");
        }
        index += step;
        request = Fields.checkCounter("request", request + input.readVarLong(false));
        placed.add(new Placed(index, request));
      }
      return placed;
    }
  }

  /** Layout: the components of {@link AppendReply} in their order. The last is omitted if false. */
  static final class OfAppendReply extends MessageSerializer<AppendReply> {
    @Override
    void write(Output output, AppendReply reply) {
      Fields.writeCounter(output, "term", reply.term());
      output.writeLong(reply.sentNanos());
      Fields.writeBoolean(output, reply.success());
      Fields.writeCounter(output, "previous index", reply.previousIndex());
      Fields.writeCounter(output, "index", reply.index());
      Fields.writeCounter(output, "conflict term", reply.conflictTerm());
      Fields.writeCounter(output, "stickiness", reply.holdOffNanos());
      if (reply.isAwaited()) {
        Fields.writeCounter(output, "awaited", 1);
      }
    }

    @Override
    AppendReply read(Input input) {
      long term = Fields.readCounter(input, "term");
      long sentNanos = input.readLong();
      boolean success = Fields.readBoolean(input, "success");
      long previousIndex = Fields.readCounter(input, "previous index");
      long index = Fields.readCounter(input, "index");
      long conflictTerm = Fields.readCounter(input, "conflict term");
      long stickinessNanos = Fields.readCounter(input, "stickiness");
      boolean isAwaited = Fields.readAddedCounter(input, "awaited") != 0;
      return new AppendReply(
          term, sentNanos, success, previousIndex, index, conflictTerm, stickinessNanos, isAwaited);
    }
  }

  /** Layout: the components of {@link Acknowledged} in their order. */
  static final class OfAcknowledged extends MessageSerializer<Acknowledged> {
    @Override
    void write(Output output, Acknowledged reminder) {
      Fields.writeCounter(output, "term", reminder.term());
      LogValues.writePosition(output, reminder.promised());
      LogValues.writePosition(output, reminder.committed());
      Fields.writeCounter(output, "known start", reminder.knownStart());
      Fields.writeCounter(output, "own start", reminder.ownStart());
    }

    @Override
    Acknowledged read(Input input) {
      long term = Fields.readCounter(input, "term");
      LogPosition promised = LogValues.readPosition(input);
      LogPosition committed = LogValues.readPosition(input);
      long knownStart = Fields.readCounter(input, "known start");
      long ownStart = Fields.readCounter(input, "own start");
      return new Acknowledged(term, promised, committed, knownStart, ownStart);
    }
  }

  /** Layout: the components of {@link LogEndReport} in their order. */
  static final class OfLogEnd extends MessageSerializer<LogEndReport> {
    @Override
    void write(Output output, LogEndReport end) {
      Fields.writeCounter(output, "term", end.term());
      Fields.writeBoolean(output, end.isReply());
      LogValues.writePosition(output, end.last());
      Fields.writeCount(output, "voters", end.voters().size(), Limits.MAX_MEMBERS);
      end.voters().forEach(voter -> LogValues.writeNode(output, voter));
    }

    @Override
    LogEndReport read(Input input) {
      long term = Fields.readCounter(input, "term");
      boolean isReply = Fields.readBoolean(input, "reply");
      LogPosition last = LogValues.readPosition(input);
      int count = Fields.readCount(input, "voters", Limits.MAX_MEMBERS, 1);
      List<NodeId> voters = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        voters.add(LogValues.readNode(input));
      }
      return new LogEndReport(term, isReply, last, voters);
    }
  }

  /** Layout: the components of {@link Outvoted} in their order. */
  static final class OfOutvoted extends MessageSerializer<Outvoted> {
    @Override
    void write(Output output, Outvoted verdict) {
      Fields.writeCounter(output, "term", verdict.term());
      Fields.writeCounter(output, "difference", verdict.index());
      Fields.writeCount(output, "majority", verdict.majority().size(), Limits.MAX_MEMBERS);
      verdict.majority().forEach(member -> LogValues.writeNode(output, member));
    }

    @Override
    Outvoted read(Input input) {
      long term = Fields.readCounter(input, "term");
      long index = Fields.readCounter(input, "difference");
      int count = Fields.readCount(input, "majority", Limits.MAX_MEMBERS, 1);
      List<NodeId> majority = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        majority.add(LogValues.readNode(input));
      }
      return new Outvoted(term, index, majority);
    }
  }

  /** Layout: term, index. */
  static final class OfFlushNotice extends MessageSerializer<FlushNotice> {
    @Override
    void write(Output output, FlushNotice notice) {
      Fields.writeCounter(output, "term", notice.term());
      Fields.writeCounter(output, "index", notice.index());
    }

    @Override
    FlushNotice read(Input input) {
      long term = Fields.readCounter(input, "term");
      return new FlushNotice(term, Fields.readCounter(input, "index"));
    }
  }
}
