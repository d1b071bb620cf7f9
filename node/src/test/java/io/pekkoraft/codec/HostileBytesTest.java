package io.pekkoraft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.kryo5.io.Output;
import com.sun.management.ThreadMXBean;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that malformed input causes {@link MalformedBytesException} and no other failure. {@code
 * -Draft.frames=N} reads N mutated frames.
 */
@Tag("slow")
class HostileBytesTest {
  private static final int FRAMES = Integer.getInteger("raft.frames", 100_000);

  /** Enough frames to load all classes that decoding needs, before allocations are measured. */
  private static final int WARM_UP_FRAMES = 100_000;

  private static final AtomicBoolean CANARY = new AtomicBoolean();

  /** Sets {@code CANARY} when this class is initialized, which no input must be able to cause. */
  public static final class Canary {
    static {
      CANARY.set(true);
    }
  }

  private final EnvelopeSerializer serializer = new EnvelopeSerializer();

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS) // takes a second, unless raft.frames is raised
  void mutated_frames_are_refused_as_malformed_and_allocate_little() throws IOException {
    List<byte[]> frames = new ArrayList<>();
    RandomMessages messages = new RandomMessages(5);
    for (int i = 0; i < 10 * messages.types(); i++) {
      frames.add(serializer.toBinary(messages.envelope(i % messages.types())));
    }

    readMutations(frames, WARM_UP_FRAMES, Long.MAX_VALUE);
    int accepted = readMutations(frames, FRAMES, 8192);
    // Writes the file in the format of QualityFigures by hand, because this module cannot depend on
    // the test kit, which has that class.
    Path figures = Path.of("target/quality", System.getProperty("raft.quality.column", "verify"));
    Files.createDirectories(figures);
    Files.writeString(
        figures.resolve("hostile-frames.txt"),
        String.format(
            Locale.ROOT,
            "Hostile frames%nmutated frames read = %,d%nof them refused = %,d%n",
            FRAMES,
            FRAMES - accepted));
  }

  /**
   * Reads mutated frames, and returns how many were accepted. Most of those are valid only because
   * the test has corrected their checksum.
   */
  private int readMutations(List<byte[]> frames, int count, long allowedBesideTwiceTheSize) {
    Random random = new Random(42);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int accepted = 0;
    for (int i = 0; i < count; i++) {
      byte[] frame = mutate(frames, random);
      boolean resealed = i % 2 == 0 && frame.length > Frame.PROLOGUE_BYTES;
      if (resealed) {
        seal(frame);
      }
      long before = threads.getCurrentThreadAllocatedBytes();
      Object value = readOrRefuse(frame);
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      if (allocated - 2L * frame.length > allowedBesideTwiceTheSize) {
        throw new AssertionError(
            "mutation " + i + ": " + allocated + " bytes for a frame of " + frame.length);
      }
      if (value != null) {
        accepted++;
        // Unless the checksum was corrected, only an unchanged frame may be accepted.
        if (!resealed && frames.stream().noneMatch(known -> Arrays.equals(known, frame))) {
          throw new AssertionError("mutation " + i + " passed the checksum");
        }
        assertThat(value).isInstanceOf(Envelope.class);
      }
    }
    assertThat(accepted).isBetween(count / 1000, count / 2);
    return accepted;
  }

  @Test
  void an_unknown_type_number_is_refused() {
    // The four type numbers stand for an unregistered type, a message without an envelope, a
    // string, and null.
    refuses(frame(body -> body.writeVarInt(99 + 2, true)), "99");
    refuses(frame(body -> body.writeVarInt(24 + 2, true)), "expected a Envelope");
    refuses(frame(body -> body.writeVarInt(1 + 2, true)), "no message has the type number 1");
    refuses(frame(body -> body.writeVarInt(0, true)), "type number for null");

    byte[] heartbeat = serializer.toBinary(envelope());
    int typeAt = heartbeat.length - 2;
    assertThat(heartbeat[typeAt]).isEqualTo((byte) (20 + 2));
    for (int type = 0; type < 128; type++) {
      heartbeat[typeAt] = (byte) type;
      seal(heartbeat);
      // The messages of types 20 and 45 both consist only of a term, so the frame is valid with
      // either type.
      if (type != 20 + 2 && type != 45 + 2) {
        assertThatThrownBy(() -> serializer.fromBinary(heartbeat, EnvelopeSerializerTest.MANIFEST))
            .isInstanceOf(MalformedBytesException.class);
      }
    }
  }

  @Test
  void a_type_given_by_name_is_refused_before_the_class_is_looked_up() {
    String canary = HostileBytesTest.class.getName() + "$Canary";
    refuses(
        frame(body -> {
          body.writeVarInt(1, true);
          body.writeVarInt(0, true);
          body.writeString(canary);
        }),
        "given by name");
    refuses(
        frame(body -> {
          body.writeVarInt(1, true);
          body.writeVarInt(0, true);
          body.writeString("no.such.Class");
        }),
        "given by name");
    assertThat(CANARY).isFalse();
  }

  @Test
  void a_serialized_java_object_is_refused() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(new ArrayList<>(List.of("a", "b")));
    }

    refuses(bytes.toByteArray(), "must start with");
  }

  @Test
  void a_claimed_size_is_checked_before_anything_is_allocated() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    byte[] valid =
        serializer.toBinary(
            new Envelope(
                EnvelopeSerializerTest.HEADER,
                new PeerMessage.ForwardProposal(
                    1, 1, new io.pekkoraft.message.Bytes(new byte[100]))));
    // Replace the command's one-byte length with a four-byte varint for 2^28 - 1.
    byte[] claims = Arrays.copyOf(valid, valid.length);
    int at = claims.length - 101;
    claims[at] = claims[at + 1] = claims[at + 2] = -1;
    claims[at + 3] = 0x7F;
    seal(claims);
    readOrRefuse(claims);
    long before = threads.getCurrentThreadAllocatedBytes();
    assertThat(readOrRefuse(claims)).isNull();
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(8192);
    refuses(claims, "command claims 268435455 bytes where");
  }

  @Test
  void a_truncated_frame_is_refused_unless_it_is_valid_in_an_older_version() {
    RandomMessages messages = new RandomMessages(6);
    for (int type = 0; type < messages.types(); type++) {
      var envelope = messages.envelope(type);
      byte[] frame = serializer.toBinary(envelope);
      int older = 0;
      for (int length = 0; length < frame.length; length++) {
        byte[] cut = Arrays.copyOf(frame, length);
        if (length > Frame.PROLOGUE_BYTES) {
          seal(cut);
        }
        Object read = readOrRefuse(cut);
        if (read != null) {
          older++;
          assertThat(differsAt(serializer.toBinary(read), cut))
              .as("%d of %d bytes", length, frame.length)
              .isIn(-1, length - Frame.PROLOGUE_BYTES);
        }
      }
      // A heartbeat has two optional fields at its end, so two of its truncations are valid. Other
      // messages have at most one such field.
      int added = envelope.message() instanceof Heartbeat ? 2 : 1;
      assertThat(older).as("fields that were added at the end").isLessThanOrEqualTo(added);
    }
  }

  /** Returns the offset of the first difference after the prologue, or -1 if there is none. */
  private static int differsAt(byte[] one, byte[] other) {
    int from = Frame.PROLOGUE_BYTES;
    return Arrays.mismatch(one, from, one.length, other, from, other.length);
  }

  private void refuses(byte[] frame, String why) {
    assertThatThrownBy(() -> serializer.fromBinary(frame, EnvelopeSerializerTest.MANIFEST))
        .isInstanceOf(MalformedBytesException.class)
        .hasMessageContaining(why);
  }

  private @Nullable Object readOrRefuse(byte[] frame) {
    try {
      return serializer.fromBinary(frame, EnvelopeSerializerTest.MANIFEST);
    } catch (MalformedBytesException e) {
      return null;
    }
  }

  private static Envelope envelope() {
    return new Envelope(EnvelopeSerializerTest.HEADER, new PeerMessage.OtherLife(1));
  }

  private static byte[] frame(Consumer<Output> body) {
    Output output = new Output(64, -1);
    Frame.begin(output, WireCodec.MAGIC, WireCodec.VERSION);
    body.accept(output);
    Frame.seal(output);
    return output.toBytes();
  }

  private static byte[] mutate(List<byte[]> frames, Random random) {
    byte[] frame = frames.get(random.nextInt(frames.size())).clone();
    switch (random.nextInt(4)) {
      case 0 -> {
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
          frame[random.nextInt(frame.length)] ^= (byte) (1 << random.nextInt(8));
        }
        return frame;
      }
      case 1 -> {
        return Arrays.copyOf(frame, random.nextInt(frame.length + 20));
      }
      case 2 -> {
        byte[] spliced = frames.get(random.nextInt(frames.size())).clone();
        int cut = random.nextInt(Math.min(frame.length, spliced.length));
        System.arraycopy(frame, 0, spliced, 0, cut);
        return spliced;
      }
      default -> {
        int at = random.nextInt(frame.length);
        Arrays.fill(frame, at, Math.min(frame.length, at + 1 + random.nextInt(8)), (byte) -1);
        return frame;
      }
    }
  }

  /**
   * Corrects the frame's checksum, so that decoding gets past the checksum and reaches the other
   * checks.
   */
  static void seal(byte[] frame) {
    CRC32C crc = new CRC32C();
    crc.update(frame, Frame.PROLOGUE_BYTES, frame.length - Frame.PROLOGUE_BYTES);
    ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(2, (int) crc.getValue());
  }
}
