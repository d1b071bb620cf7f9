package io.pekkoraft.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.layout.Pieces;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a socket batches the messages that are sent in one iteration of the event loop. */
class SocketTest {
  private final List<List<String>> frames = new ArrayList<>();
  private final TappedSocket tapped = new TappedSocket(this::read);

  private void read(ByteBuffer frame) {
    List<String> messages = new ArrayList<>();
    Consumer<ByteBuffer> add =
        message -> messages.add(UTF_8.decode(message).toString().substring(1));
    if (frame.get(frame.position()) == Frames.BATCH) {
      MessageBatch.forEach(frame, add);
    } else {
      add.accept(frame);
    }
    frames.add(messages);
  }

  private void send(List<String> messages) {
    for (String text : messages) {
      tapped.socket.send(
          new OutgoingMessage(
              "actor", text, new byte[] {Frames.MESSAGE}, Pieces.of(text.getBytes(UTF_8))));
    }
    tapped.endTurn();
  }

  @Test
  void small_messages_share_a_frame_and_no_message_overtakes_another() {
    String large = "x".repeat(MessageBatch.MAX_MESSAGE_BYTES);
    send(List.of("a", "b", large, "c"));
    assertThat(frames).containsExactly(List.of("a", "b"), List.of(large), List.of("c"));
  }

  @Test
  void a_full_batch_is_followed_by_another() {
    List<String> messages = IntStream.range(0, 200).mapToObj(i -> "%100d".formatted(i)).toList();
    send(messages);
    assertThat(frames).hasSize(2);
    assertThat(frames.stream().flatMap(List::stream)).containsExactlyElementsOf(messages);
  }
}
