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
 * An actor of another process, reached by Artery. What may not fit into a frame goes in parts to
 * the {@link PartsActor} there.
 */
final class ArteryActor implements Recipient {
  /** What Artery, and a message, need beside what the message carries. */
  private static final int BYTES_BESIDE = 8 << 10;

  private final Recipient whole;
  private final Recipient parts;
  private final Config config;
  private final MessageFrames messages;
  private final String own;
  private final String actor;
  private final LongSupplier numbers;

  /** Null until a message carries something, because reading the settings takes time. */
  private volatile @Nullable Frame frame;

  /**
   * What Artery carries at once.
   *
   * @param bytes to that actor
   * @param partBytes to a {@link PartsActor}
   */
  private record Frame(long bytes, long partBytes) {}

  /**
   * @param own address of this process
   * @param actor name of the other one below {@code /system}
   * @param numbers of messages in parts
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
      known =
          new Frame(
              RemotingCheck.frameBytes(config, "/system/" + actor),
              RemotingCheck.frameBytes(config, "/system/" + PartsActor.NAME));
      frame = known;
    }
    return known;
  }

  @Override
  public void tell(Object message) {
    boolean fits =
        !(message instanceof Carried carried)
            || carried.carriedBytes() == 0
            || carried.carriedBytes() + BYTES_BESIDE <= frame().bytes();
    if (fits || !tellInParts(messages.head(actor, message), messages.body(message).toArray())) {
      whole.tell(message);
    }
  }

  /**
   * @return false if it is too large for that too
   */
  private boolean tellInParts(byte[] head, byte[] body) {
    int length = Frames.length(head, body);
    if (length > Frames.MAX_BYTES) {
      return false;
    }
    ByteBuffer message = ByteBuffer.allocate(length).put(head).put(body).flip();
    int most = (int) Math.min(length, frame().partBytes() - BYTES_BESIDE);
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
