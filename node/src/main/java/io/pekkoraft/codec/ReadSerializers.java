package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.message.PeerMessage.ReadIndexReply;
import io.pekkoraft.message.PeerMessage.ReadIndexRequest;
import java.util.List;

/** Serializers for read index requests and their replies. */
final class ReadSerializers {
  private ReadSerializers() {}

  static final class OfRequest extends MessageSerializer<ReadIndexRequest> {
    @Override
    void write(Output output, ReadIndexRequest request) {
      Fields.writeCounter(output, "term", request.term());
      Fields.writeCounter(output, "round", request.round());
      Fields.writeBoolean(output, request.byLease());
      Traces.write(output, List.of(request), ReadIndexRequest::trace);
    }

    @Override
    ReadIndexRequest read(Input input) {
      long term = Fields.readCounter(input, "term");
      long round = Fields.readCounter(input, "round");
      boolean byLease = Fields.readBoolean(input, "by lease");
      List<String> traces = Traces.read(input, 1);
      return new ReadIndexRequest(term, round, byLease, traces.isEmpty() ? "" : traces.get(0));
    }
  }

  static final class OfReply extends MessageSerializer<ReadIndexReply> {
    @Override
    void write(Output output, ReadIndexReply reply) {
      Fields.writeCounter(output, "term", reply.term());
      Fields.writeCounter(output, "round", reply.round());
      Fields.writeCounter(output, "index", reply.index());
    }

    @Override
    ReadIndexReply read(Input input) {
      long term = Fields.readCounter(input, "term");
      long round = Fields.readCounter(input, "round");
      return new ReadIndexReply(term, round, Fields.readCounter(input, "index"));
    }
  }
}
