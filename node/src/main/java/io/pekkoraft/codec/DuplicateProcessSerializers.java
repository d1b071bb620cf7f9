package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.PeerMessage.AboutNamesakes;
import io.pekkoraft.message.PeerMessage.LivesHeard;
import io.pekkoraft.message.PeerMessage.StillHere;
import java.util.ArrayList;
import java.util.List;

/** Serializers for the messages that detect two processes with the same node id. */
final class DuplicateProcessSerializers {

  private static final byte ONE_ENDS = 2;

  private DuplicateProcessSerializers() {}

  private static void writeBootIds(Output output, List<Long> bootIds) {
    Fields.writeCount(output, "boot ids", bootIds.size(), AboutNamesakes.MAX_LIVES);
    for (long bootId : bootIds) {
      output.writeLong(bootId);
    }
  }

  private static List<Long> readBootIds(Input input) {
    int count = Fields.readCount(input, "boot ids", AboutNamesakes.MAX_LIVES, Long.BYTES);
    List<Long> bootIds = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      bootIds.add(input.readLong());
    }
    return bootIds;
  }

  /**
   * Layout: term, node, flag (1 byte), boot id count, boot ids (8 bytes each). The flag is 0
   * normally, 1 if two processes are proven to run with that node id, and 2 if one of them must
   * stop. A flag of 2 is followed by the boot id of that process.
   */
  static final class OfLivesHeard extends MessageSerializer<LivesHeard> {
    @Override
    void write(Output output, LivesHeard heard) {
      Fields.writeCounter(output, "term", heard.term());
      LogValues.writeNode(output, heard.member());
      if (heard.ending() == Header.UNKNOWN_LIFE) {
        Fields.writeBoolean(output, heard.doubted());
      } else {
        output.writeByte(ONE_ENDS);
        output.writeLong(heard.ending());
      }
      writeBootIds(output, heard.lives());
    }

    @Override
    LivesHeard read(Input input) {
      long term = Fields.readCounter(input, "term");
      NodeId member = LogValues.readNode(input);
      byte doubted = input.readByte();
      if (doubted < 0 || doubted > ONE_ENDS) {
        throw new MalformedBytesException("invalid duplicate process flag: " + doubted);
      }
      long ending = doubted == ONE_ENDS ? input.readLong() : Header.UNKNOWN_LIFE;
      if (doubted == ONE_ENDS && ending == Header.UNKNOWN_LIFE) {
        throw new MalformedBytesException("the boot id of the process to stop is missing");
      }
      return new LivesHeard(term, member, readBootIds(input), doubted > 0, ending);
    }
  }

  /** Layout: term, boot id count, boot ids (8 bytes each). */
  static final class OfStillHere extends MessageSerializer<StillHere> {
    @Override
    void write(Output output, StillHere here) {
      Fields.writeCounter(output, "term", here.term());
      writeBootIds(output, here.others());
    }

    @Override
    StillHere read(Input input) {
      long term = Fields.readCounter(input, "term");
      return new StillHere(term, readBootIds(input));
    }
  }
}
