package io.pekkoraft.cluster.remote;

import static io.pekkoraft.cluster.remote.FormingCodec.readAll;
import static io.pekkoraft.cluster.remote.FormingCodec.writeAll;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.cluster.remote.RemoteAnswer.Replica;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.persistence.snapshot.IncomingBackup;

/**
 * Encodes the backup messages for {@link AdminCodec}. A request and its reply share a type byte.
 */
final class BackupCodec {
  /**
   * A request for a process's {@link RemoteAnswer.Inventory} is encoded as a request for the list
   * of groups, followed by this byte. A process that has no inventory answers with the list of
   * groups.
   */
  static final int INVENTORY = 30;

  static final int STEP = 31;

  private static final int MAX_BYTES = IncomingBackup.PART_BYTES;

  private BackupCodec() {}

  static void write(Output output, RemoteQuestion.Backup question) {
    output.writeByte(STEP);
    Fields.writeName(output, question.step().name());
    output.writeLong(question.run());
    Fields.writeCount(output, "attempt", question.attempt(), Integer.MAX_VALUE);
    Fields.writeName(output, question.group());
    Fields.writeCounter(output, "position", question.position());
    Fields.writeCount(output, "length", question.length(), MAX_BYTES);
  }

  static RemoteQuestion.Backup stepQuestion(Input input) {
    return new RemoteQuestion.Backup(
        RemoteQuestion.Backup.Step.valueOf(Fields.readName(input)),
        input.readLong(),
        Fields.readCount(input, "attempt", Integer.MAX_VALUE, 0),
        Fields.readName(input),
        Fields.readCounter(input, "position"),
        Fields.readCount(input, "length", MAX_BYTES, 0));
  }

  static void write(Output output, RemoteAnswer.Backup answer) {
    output.writeByte(STEP);
    Fields.writeCounter(output, "index", answer.index());
    Fields.writeBytes(output, "part", answer.bytes().array(), MAX_BYTES);
    Fields.writeReason(output, answer.failure());
  }

  static RemoteAnswer.Backup stepAnswer(Input input) {
    return new RemoteAnswer.Backup(
        Fields.readCounter(input, "index"),
        new Bytes(Fields.readBytes(input, "part", MAX_BYTES)),
        Fields.readReason(input));
  }

  static void write(Output output, RemoteAnswer.Inventory answer) {
    output.writeByte(INVENTORY);
    LogValues.writeNode(output, answer.node());
    writeAll(output, answer.partitions(), Fields::writeName);
    writeAll(output, answer.processes(), Fields::writeReason);
    writeAll(output, answer.replicas(), BackupCodec::writeReplica);
    writeAll(output, answer.idle(), Fields::writeName);
  }

  static RemoteAnswer.Inventory inventory(Input input) {
    return new RemoteAnswer.Inventory(
        LogValues.readNode(input),
        readAll(input, Fields::readName),
        readAll(input, Fields::readReason),
        readAll(input, BackupCodec::readReplica),
        readAll(input, Fields::readName));
  }

  private static void writeReplica(Output output, Replica replica) {
    LogValues.writeGroup(output, replica.group());
    Fields.writeCounter(output, "term", replica.term());
    Fields.writeCounter(output, "applied index", replica.appliedIndex());
    Fields.writeBoolean(output, replica.leads());
    Fields.writeBoolean(output, replica.hasState());
    Fields.writeReason(output, replica.obstacle());
  }

  private static Replica readReplica(Input input) {
    return new Replica(
        LogValues.readGroup(input),
        Fields.readCounter(input, "term"),
        Fields.readCounter(input, "applied index"),
        Fields.readBoolean(input, "leads"),
        Fields.readBoolean(input, "has state"),
        Fields.readReason(input));
  }
}
