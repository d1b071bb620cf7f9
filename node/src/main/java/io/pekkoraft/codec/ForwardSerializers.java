package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.Serializer;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.layout.WantedMembers;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.PeerMessage.Answered;
import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.message.PeerMessage.ForwardReply;
import io.pekkoraft.message.PeerMessage.Forwarded;
import java.util.ArrayList;
import java.util.List;

/** Serializers for the messages that forward client commands to the leader. */
final class ForwardSerializers {
  /** The minimum size of a request: one byte each for id delta, kind and command length. */
  private static final int MIN_FORWARDED_BYTES = 3;

  /** The minimum size of an outcome: one byte each for id delta, type id and first field. */
  private static final int MIN_ANSWERED_BYTES = 3;

  private ForwardSerializers() {}

  /**
   * Layout: term, request count, requests, {@link Traces}. A request has its id (as a delta from
   * the previous id), entry kind, and command.
   */
  static final class OfProposal extends MessageSerializer<ForwardProposal> {
    @Override
    void write(Output output, ForwardProposal forward) {
      Fields.writeCounter(output, "term", forward.term());
      Fields.writeCount(output, "requests", forward.requests().size(), Limits.MAX_ENTRIES);
      long before = 0;
      for (Forwarded request : forward.requests()) {
        writeNumber(output, request.requestId(), before);
        output.writeByte(request.kind().code());
        Fields.writeBytes(output, "command", request.command().array(), Limits.MAX_FRAME_BYTES);
        before = request.requestId();
      }
      Traces.write(output, forward.requests(), Forwarded::trace);
    }

    @Override
    ForwardProposal read(Input input) {
      long term = Fields.readCounter(input, "term");
      int count = Fields.readCount(input, "requests", Limits.MAX_ENTRIES, MIN_FORWARDED_BYTES);
      List<Forwarded> requests = new ArrayList<>(count);
      long before = 0;
      for (int i = 0; i < count; i++) {
        before = readNumber(input, before);
        requests.add(readRequest(input, before));
      }
      List<String> traces = Traces.read(input, count);
      for (int i = 0; i < traces.size(); i++) {
        Forwarded one = requests.get(i);
        requests.set(i, new Forwarded(one.requestId(), one.command(), one.kind(), traces.get(i)));
      }
      return new ForwardProposal(term, requests);
    }

    private static Forwarded readRequest(Input input, long requestId) {
      LogEntry.Kind kind = LogEntry.Kind.of(input.readByte());
      byte[] command = Fields.readBytes(input, "command", Limits.MAX_FRAME_BYTES);
      if (kind == LogEntry.Kind.NO_OP) {
        throw new IllegalArgumentException("a NO_OP entry cannot be forwarded");
      }
      if (kind == LogEntry.Kind.SKIP) {
        SkippedEntry.ofPayload(command);
      }
      if (kind == LogEntry.Kind.CONFIGURATION) {
        WantedMembers.ofBytes(command);
      }
      if (kind == LogEntry.Kind.SESSION) {
        SessionRequest.ofBytes(command);
      }
      return new Forwarded(requestId, new Bytes(command), kind);
    }
  }

  static void writeNumber(Output output, long requestId, long before) {
    output.writeVarLong(Fields.checkCounter("request", requestId) - before, false);
  }

  static long readNumber(Input input, long before) {
    return Fields.checkCounter("request", before + input.readVarLong(false));
  }

  /**
   * Layout: term, outcome count, outcomes. An outcome has its request id (as a delta from the
   * previous id), type id, and fields.
   */
  static final class OfReply extends Serializer<ForwardReply> {
    OfReply() {
      super(false, true);
    }

    @Override
    public void write(Kryo kryo, Output output, ForwardReply reply) {
      Fields.writeCounter(output, "term", reply.term());
      writeOutcomes(kryo, output, reply.outcomes());
    }

    @Override
    public ForwardReply read(Kryo kryo, Input input, Class<? extends ForwardReply> type) {
      long term = Fields.readCounter(input, "term");
      return new ForwardReply(term, readOutcomes(kryo, input));
    }
  }

  static void writeOutcomes(Kryo kryo, Output output, List<Answered> outcomes) {
    Fields.writeCount(output, "outcomes", outcomes.size(), Limits.MAX_ENTRIES);
    long before = 0;
    for (Answered answered : outcomes) {
      writeNumber(output, answered.requestId(), before);
      kryo.writeClassAndObject(output, answered.outcome());
      before = answered.requestId();
    }
  }

  static List<Answered> readOutcomes(Kryo kryo, Input input) {
    int count = Fields.readCount(input, "outcomes", Limits.MAX_ENTRIES, MIN_ANSWERED_BYTES);
    List<Answered> outcomes = new ArrayList<>(count);
    long before = 0;
    for (int i = 0; i < count; i++) {
      before = readNumber(input, before);
      outcomes.add(new Answered(before, WireTypes.read(kryo, input, Outcome.class)));
    }
    return outcomes;
  }
}
