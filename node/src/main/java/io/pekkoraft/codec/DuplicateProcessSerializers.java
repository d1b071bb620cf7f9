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

/** The messages about processes that have one name. */
final class DuplicateProcessSerializers {

  private static final byte ONE_ENDS = 2;

  private DuplicateProcessSerializers() {}

  private static void writeLives(Output output, List<Long> lives) {
    Fields.writeCount(output, "lives", lives.size(), AboutNamesakes.MAX_LIVES);
    for (long life : lives) {
      output.writeLong(life);
    }
  }

  private static List<Long> readLives(Input input) {
    int count = Fields.readCount(input, "lives", AboutNamesakes.MAX_LIVES, Long.BYTES);
    List<Long> lives = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      lives.add(input.readLong());
    }
    return lives;
  }

  /**
   * Term, node, doubted (1 byte: 0, 1, or 2 if one has to stop, whose life follows in 8 bytes),
   * lives (count, a long each).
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
      writeLives(output, heard.lives());
    }

    @Override
    LivesHeard read(Input input) {
      long term = Fields.readCounter(input, "term");
      NodeId member = LogValues.readNode(input);
      byte doubted = input.readByte();
      if (doubted < 0 || doubted > ONE_ENDS) {
        throw new MalformedBytesException("doubted cannot be " + doubted);
      }
      long ending = doubted == ONE_ENDS ? input.readLong() : Header.UNKNOWN_LIFE;
      if (doubted == ONE_ENDS && ending == Header.UNKNOWN_LIFE) {
        throw new MalformedBytesException("no life has to stop");
      }
      return new LivesHeard(term, member, readLives(input), doubted > 0, ending);
    }
  }

  /** Term, lives (count, a long each). */
  static final class OfStillHere extends MessageSerializer<StillHere> {
    @Override
    void write(Output output, StillHere here) {
      Fields.writeCounter(output, "term", here.term());
      writeLives(output, here.others());
    }

    @Override
    StillHere read(Input input) {
      long term = Fields.readCounter(input, "term");
      return new StillHere(term, readLives(input));
    }
  }
}
