package io.pekkoraft.cluster.remote;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;

/** Encodes and decodes a {@link RemoteAnswer.Condition} for {@link AdminCodec}. */
final class ConditionCodec {
  /**
   * A request for a process's {@link RemoteAnswer.Condition} is encoded as a request for the list
   * of groups, followed by this byte. A process that has no condition answers with the list of
   * groups.
   */
  static final int CONDITION = 40;

  private ConditionCodec() {}

  static void write(Output output, RemoteAnswer.Condition answer) {
    output.writeByte(CONDITION);
    Fields.writeName(output, answer.cluster());
    Fields.writeName(output, answer.id());
    Fields.writeReason(output, answer.unready());
    Fields.writeReason(output, answer.obstacle());
    FormingCodec.writeAll(output, answer.peers(), ConditionCodec::writePeer);
  }

  static RemoteAnswer.Condition read(Input input) {
    return new RemoteAnswer.Condition(
        Fields.readName(input),
        Fields.readName(input),
        Fields.readReason(input),
        Fields.readReason(input),
        FormingCodec.readAll(input, ConditionCodec::readPeer));
  }

  private static void writePeer(Output output, RemoteAnswer.Peer peer) {
    Fields.writeReason(output, peer.address());
    Fields.writeName(output, peer.id());
    Fields.writeBoolean(output, peer.inCluster());
    Fields.writeBoolean(output, peer.unreachable());
  }

  private static RemoteAnswer.Peer readPeer(Input input) {
    return new RemoteAnswer.Peer(
        Fields.readReason(input),
        Fields.readName(input),
        Fields.readBoolean(input, "in the Cluster"),
        Fields.readBoolean(input, "unreachable"));
  }
}
