package io.pekkoraft.testkit.picture;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageDescriptionsTest {
  private static Stream<String> messagesBelow(Class<?> type) {
    return type.isSealed()
        ? Arrays.stream(type.getPermittedSubclasses())
            .flatMap(MessageDescriptionsTest::messagesBelow)
        : Stream.of(type.getSimpleName());
  }

  @Test
  void every_message_has_one_description() {
    assertThat(MessageDescriptions.KINDS.stream().map(Recording.Kind::name))
        .containsExactlyInAnyOrderElementsOf(messagesBelow(PeerMessage.class).distinct().toList());
  }
}
