package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.ClientMessage.Part;
import io.pekkoraft.role.OutcomeTest;
import org.junit.jupiter.api.Test;

class SentRequestTest {
  @Test
  void an_answer_in_two_parts_is_not_complete_when_the_same_part_arrives_twice() {
    SentRequest sent = new SentRequest(new OutcomeTest.Request(1), 1, 0, 0);
    Part first = new Part(1, 7, 4, 0, new Bytes(new byte[] {1, 2}));
    Part second = new Part(1, 7, 4, 2, new Bytes(new byte[] {3, 4}));

    assertThat(sent.add(second)).isNull();
    assertThat(sent.add(second)).isNull();
    assertThat(sent.add(first)).containsExactly(1, 2, 3, 4);
  }
}
