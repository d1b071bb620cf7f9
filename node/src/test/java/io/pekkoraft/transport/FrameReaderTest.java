package io.pekkoraft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FrameReaderTest {
  private final List<ByteBuffer> read = new ArrayList<>();
  private final FrameReader reader =
      new FrameReader(frame -> {
        byte[] copy = new byte[frame.remaining()];
        frame.get(copy);
        read.add(ByteBuffer.wrap(copy));
      });

  @Test
  void frames_are_reassembled_from_arbitrary_fragments() {
    for (long seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      List<ByteBuffer> sent = new ArrayList<>();
      ByteBuf bytes = Unpooled.buffer();
      for (int i = 0; i < 20; i++) {
        byte[] frame = new byte[1 + random.nextInt(random.nextBoolean() ? 10 : 5000)];
        random.nextBytes(frame);
        sent.add(ByteBuffer.wrap(frame));
        bytes.writeInt(frame.length).writeBytes(frame);
      }
      read.clear();
      int mostAtOnce = 1 + random.nextInt(random.nextBoolean() ? 10 : 10_000);
      while (bytes.isReadable()) {
        int count = Math.min(bytes.readableBytes(), 1 + random.nextInt(mostAtOnce));
        reader.read(bytes.readSlice(count));
        assertThat(reader.isWithinFrame()).isEqualTo(isCut(sent, bytes.readerIndex()));
      }
      assertThat(read).as("seed %s", seed).isEqualTo(sent);
    }
  }

  private static boolean isCut(List<ByteBuffer> sent, int arrived) {
    int end = 0;
    for (int i = 0; end < arrived; i++) {
      end += FrameReader.LENGTH_BYTES + sent.get(i).remaining();
    }
    return end != arrived;
  }

  @Test
  void an_invalid_frame_length_is_rejected() {
    for (int length : new int[] {0, -1, Integer.MIN_VALUE, Frames.MAX_BYTES + 1}) {
      FrameReader fresh = new FrameReader(read::add);
      ByteBuf bytes = Unpooled.buffer().writeInt(length).writeByte(1);
      assertThatThrownBy(() -> fresh.read(bytes))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(Integer.toUnsignedString(length));
    }
    assertThat(read).isEmpty();
  }
}
