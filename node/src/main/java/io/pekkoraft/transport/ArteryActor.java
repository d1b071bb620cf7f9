package io.pekkoraft.transport;

import com.typesafe.config.Config;
import io.pekkoraft.message.Carried;
import io.pekkoraft.transport.Transport.Recipient;
import io.pekkoraft.transport.artery.Part;
import io.pekkoraft.transport.artery.PartsActor;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A remote actor that is reached over Artery. A message that may exceed Artery's frame size is
 * split and sent to the remote {@link PartsActor}.
 */
final class ArteryActor implements Recipient {
  /** The space reserved for Artery's header and the message's own header. */
  private static final int OVERHEAD_BYTES = 8 << 10;

  /**
   * Artery's default frame size. Larger frames are not used, whatever this process allows, because
   * a receiver closes the connection at a frame that exceeds its own limit.
   */
  private static final long USUAL_FRAME_BYTES = 256 << 10;

  private final Recipient whole;
  private final Recipient parts;
  private final Config config;
  private final MessageFrames messages;
  private final String own;
  private final String actor;
  private final LongSupplier numbers;

  /**
   * The frame sizes. Reading them from the settings is slow, so this field stays null until the
   * first message with a payload.
   */
  private volatile @Nullable Frame frame;

  /**
   * The sizes of the largest frames to send.
   *
   * @param bytes the limit for the target actor
   * @param partBytes the limit for the {@link PartsActor}
   */
  private record Frame(long bytes, long partBytes) {}

  /**
   * @param own the address of this process
   * @param actor the name of the remote actor below {@code /system}
   * @param numbers supplies unique ids for split messages
   */
  ArteryActor(
      Recipient whole,
      Recipient parts,
      Config config,
      MessageFrames messages,
      String own,
      String actor,
      LongSupplier numbers) {
    this.whole = whole;
    this.parts = parts;
    this.config = config;
    this.messages = messages;
    this.own = own;
    this.actor = actor;
    this.numbers = numbers;
  }

  private Frame frame() {
    Frame known = frame;
    if (known == null) {
      known = new Frame(frameBytes(actor), frameBytes(PartsActor.NAME));
      frame = known;
    }
    return known;
  }

  private long frameBytes(String name) {
    return Math.min(USUAL_FRAME_BYTES, RemotingCheck.frameBytes(config, "/system/" + name));
  }

  @Override
  public void tell(Object message) {
    boolean fits =
        !(message instanceof Carried carried)
            || carried.carriedBytes() == 0
            || carried.carriedBytes() + OVERHEAD_BYTES <= frame().bytes();
    if (fits || !tellInParts(messages.head(actor, message), messages.body(message).toArray())) {
      whole.tell(message);
    }
  }

  /**
   * @return false if the message is too large even to be sent in parts
   */
  private boolean tellInParts(byte[] head, byte[] body) {
    int length = Frames.length(head, body);
    if (length > Frames.MAX_BYTES) {
      return false;
    }
    ByteBuffer message = ByteBuffer.allocate(length).put(head).put(body).flip();
    int most = (int) Math.min(length, frame().partBytes() - OVERHEAD_BYTES);
    int count = (length + most - 1) / most;
    long number = numbers.getAsLong();
    for (int place = 0; place < count; place++) {
      byte[] bytes = new byte[Math.min(most, message.remaining())];
      message.get(bytes);
      parts.tell(new Part(own, number, place, count, bytes));
    }
    return true;
  }
}
