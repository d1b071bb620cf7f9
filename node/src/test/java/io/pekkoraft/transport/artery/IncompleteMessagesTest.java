package io.pekkoraft.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a message that was split into parts is either reassembled correctly or dropped. */
class IncompleteMessagesTest {
  private static final int PATIENCE = 100;

  private final IncompleteMessages messages = new IncompleteMessages(20, PATIENCE);

  private static Part part(long message, int place, int parts, int... bytes) {
    byte[] all = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      all[i] = (byte) bytes[i];
    }
    return new Part("pekko://a", message, place, parts, all);
  }

  @Test
  void reordered_and_duplicate_parts_are_reassembled_correctly() {
    Random random = new Random(1);
    for (int run = 0; run < 100; run++) {
      List<Part> parts = new ArrayList<>();
      for (int place = 0; place < 3; place++) {
        parts.add(part(run, place, 3, place, place));
        parts.add(part(-1 - run, place, 3, 5 + place));
        parts.add(part(run, place, 3, place, place)); // twice
      }
      Collections.shuffle(parts, random);
      List<ByteBuffer> whole = new ArrayList<>();
      for (Part part : parts) {
        ByteBuffer message = messages.add(part, run * 1000L);
        if (message != null) {
          whole.add(message);
        }
      }
      assertThat(whole)
          .contains(
              ByteBuffer.wrap(new byte[] {0, 0, 1, 1, 2, 2}), ByteBuffer.wrap(new byte[] {5, 6, 7}))
          .hasSizeLessThanOrEqualTo(3);
    }
  }

  @Test
  void parts_with_different_ids_or_senders_are_never_joined() {
    assertThat(messages.add(part(1, 0, 2, 1), 0)).isNull();
    assertThat(messages.add(part(2, 1, 2, 2), 0)).isNull();
    assertThat(messages.add(new Part("pekko://b", 1, 1, 2, new byte[1]), 0)).isNull();
  }

  @Test
  void a_message_is_dropped_when_its_next_part_is_overdue() {
    assertThat(messages.add(part(1, 0, 3, 1), 0)).isNull();
    assertThat(messages.add(part(1, 1, 3, 1), PATIENCE)).isNull();
    messages.forget(2 * PATIENCE);
    assertThat(messages.isEmpty()).isFalse();
    messages.forget(2 * PATIENCE + 1);
    assertThat(messages.isEmpty()).isTrue();
    assertThat(messages.add(part(1, 2, 3, 1), 2 * PATIENCE + 1)).isNull();
  }

  @Test
  void the_oldest_message_is_dropped_when_the_buffer_is_full() {
    for (int message = 1; message <= 3; message++) {
      assertThat(messages.add(part(message, 0, 2, new int[8]), 0)).isNull();
    }
    assertThat(messages.add(part(1, 1, 2, 1), 0)).isNull();
    assertThat(messages.add(part(2, 1, 2, 1), 0)).isNotNull();
    assertThat(messages.add(part(3, 1, 2, 1), 0)).isNotNull();
  }

  @Test
  void a_part_with_a_different_part_count_is_ignored() {
    assertThat(messages.add(part(1, 0, 2, 1), 0)).isNull();
    assertThat(messages.add(part(1, 2, 3, 1), 0)).isNull();
    assertThat(messages.add(part(1, 1, 2, 2), 0)).isEqualTo(ByteBuffer.wrap(new byte[] {1, 2}));
  }
}
