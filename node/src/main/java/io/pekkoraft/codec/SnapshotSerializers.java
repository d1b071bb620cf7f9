package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.FetchSnapshot;
import io.pekkoraft.message.FetchSnapshot.Source;
import io.pekkoraft.message.PeerMessage.InstallSnapshot;
import io.pekkoraft.message.PeerMessage.InstallSnapshotReply;
import io.pekkoraft.message.SnapshotPart;
import io.pekkoraft.message.SnapshotWanted;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serializers for the messages that transfer snapshots. */
final class SnapshotSerializers {

  private SnapshotSerializers() {}

  /** Layout: term, snapshot, offset, send time (8 bytes), transfer id, bytes. */
  static final class OfInstall extends MessageSerializer<InstallSnapshot> {
    @Override
    void write(Output output, InstallSnapshot install) {
      Fields.writeCounter(output, "term", install.term());
      LogValues.writeSnapshot(output, install.snapshot());
      Fields.writeCounter(output, "offset", install.offset());
      output.writeLong(install.sentNanos());
      Fields.writeCounter(output, "transfer", install.transferId());
      Fields.writeBytes(output, "part", install.bytes().array(), Limits.MAX_FRAME_BYTES);
    }

    @Override
    InstallSnapshot read(Input input) {
      long term = Fields.readCounter(input, "term");
      SnapshotDescriptor snapshot = LogValues.readSnapshot(input);
      long offset = Fields.readCounter(input, "offset");
      long sentNanos = input.readLong();
      long transferId = Fields.readCounter(input, "transfer");
      Bytes bytes = new Bytes(Fields.readBytes(input, "part", Limits.MAX_FRAME_BYTES));
      return new InstallSnapshot(term, snapshot, offset, bytes, sentNanos, transferId);
    }
  }

  /** Layout: term, send time (8 bytes), snapshot index, next offset, done (1 byte). */
  static final class OfInstallReply extends MessageSerializer<InstallSnapshotReply> {
    @Override
    void write(Output output, InstallSnapshotReply reply) {
      Fields.writeCounter(output, "term", reply.term());
      output.writeLong(reply.sentNanos());
      Fields.writeCounter(output, "snapshot index", reply.snapshotIndex());
      Fields.writeCounter(output, "next offset", reply.nextOffset());
      Fields.writeBoolean(output, reply.done());
    }

    @Override
    InstallSnapshotReply read(Input input) {
      long term = Fields.readCounter(input, "term");
      long sentNanos = input.readLong();
      long snapshotIndex = Fields.readCounter(input, "snapshot index");
      long nextOffset = Fields.readCounter(input, "next offset");
      boolean done = Fields.readBoolean(input, "done");
      return new InstallSnapshotReply(term, sentNanos, snapshotIndex, nextOffset, done);
    }
  }

  private static void writeSnapshot(Output output, @Nullable SnapshotDescriptor snapshot) {
    Fields.writeBoolean(output, snapshot != null);
    if (snapshot != null) {
      LogValues.writeSnapshot(output, snapshot);
    }
  }

  private static @Nullable SnapshotDescriptor readSnapshot(Input input) {
    return Fields.readBoolean(input, "snapshot") ? LogValues.readSnapshot(input) : null;
  }

  /**
   * Layout: term, log position, source count, sources. A source is a member that can supply the
   * snapshot, written as its name and its 8-byte incarnation.
   */
  static final class OfFetch extends MessageSerializer<FetchSnapshot> {
    @Override
    void write(Output output, FetchSnapshot fetch) {
      Fields.writeCounter(output, "term", fetch.term());
      LogValues.writePosition(output, fetch.last());
      Fields.writeCount(output, "members", fetch.from().size(), FetchSnapshot.MAX_SOURCES);
      for (Source source : fetch.from()) {
        LogValues.writeNode(output, source.member());
        output.writeLong(source.incarnation());
      }
    }

    @Override
    FetchSnapshot read(Input input) {
      long term = Fields.readCounter(input, "term");
      LogPosition last = LogValues.readPosition(input);
      int count = Fields.readCount(input, "members", FetchSnapshot.MAX_SOURCES, Long.BYTES);
      List<Source> from = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        from.add(new Source(LogValues.readNode(input), input.readLong()));
      }
      return new FetchSnapshot(term, last, from);
    }
  }

  /** Layout: term, index, snapshot (after a presence byte), offset, length. */
  static final class OfWanted extends MessageSerializer<SnapshotWanted> {
    @Override
    void write(Output output, SnapshotWanted wanted) {
      Fields.writeCounter(output, "term", wanted.term());
      Fields.writeCounter(output, "index", wanted.index());
      writeSnapshot(output, wanted.snapshot());
      Fields.writeCounter(output, "offset", wanted.offset());
      Fields.writeCounter(output, "length", wanted.maxBytes());
    }

    @Override
    SnapshotWanted read(Input input) {
      long term = Fields.readCounter(input, "term");
      long index = Fields.readCounter(input, "index");
      SnapshotDescriptor snapshot = readSnapshot(input);
      long offset = Fields.readCounter(input, "offset");
      long length = Math.min(Integer.MAX_VALUE, Fields.readCounter(input, "length"));
      return new SnapshotWanted(term, index, snapshot, offset, (int) length);
    }
  }

  /** Layout: term, snapshot (after a presence byte), offset, checksum (4 bytes), bytes. */
  static final class OfPart extends MessageSerializer<SnapshotPart> {
    @Override
    void write(Output output, SnapshotPart part) {
      Fields.writeCounter(output, "term", part.term());
      writeSnapshot(output, part.snapshot());
      Fields.writeCounter(output, "offset", part.offset());
      output.writeInt(part.checksum());
      Fields.writeBytes(output, "part", part.bytes().array(), Limits.MAX_FRAME_BYTES);
    }

    @Override
    SnapshotPart read(Input input) {
      long term = Fields.readCounter(input, "term");
      SnapshotDescriptor snapshot = readSnapshot(input);
      long offset = Fields.readCounter(input, "offset");
      int checksum = input.readInt();
      Bytes bytes = new Bytes(Fields.readBytes(input, "part", Limits.MAX_FRAME_BYTES));
      return new SnapshotPart(term, snapshot, offset, bytes, checksum);
    }
  }
}
