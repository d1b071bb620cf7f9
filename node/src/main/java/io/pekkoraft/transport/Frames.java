package io.pekkoraft.transport;

import com.esotericsoftware.kryo.kryo5.KryoException;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Frame;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.MalformedBytesException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encodes the frames of a connection, as described in {@code docs/internals/format.md}. The first
 * byte gives the frame's type. Handshake messages use the {@link Frame} layout, which all versions
 * can read. No other frame is read until both processes have agreed on a version.
 */
final class Frames {
  /**
   * The newest supported protocol version. If the two ends of a connection have different versions,
   * they use the lower one.
   */
  static final int VERSION = 2;

  /** The oldest supported protocol version. A process that supports only older ones is rejected. */
  static final int OLDEST_VERSION = 2;

  /** The largest frame that is read. */
  static final int MAX_BYTES = Transport.MAX_BYTES;

  static final byte HELLO = 'H';
  static final byte WELCOME = 'W';
  static final byte REFUSAL = 'N';
  static final byte QUESTION = 'Q';
  static final byte HEARD = 'A';
  static final byte MESSAGE = 'M';
  static final byte BATCH = 'B';

  private static final int GREETING_LAYOUT = 1;
  private static final int MAX_HOST_BYTES = 255;
  private static final int MAX_WORD_BYTES = 255;
  private static final int MAX_TEXT_BYTES = 1000;
  private static final int MAX_PORT = 65_535;

  private static final byte[] QUESTION_FRAME = {QUESTION};
  private static final byte[] HEARD_FRAME = {HEARD};

  private Frames() {}

  /**
   * The first frame that the connecting process sends.
   *
   * @param version the sender's newest protocol version
   * @param from the sender's Artery address
   * @param bootId the sender's boot id
   * @param to the Artery address of the intended receiver
   * @param secret the secret from the receiver's {@link ListenAddress}. The receiver refuses a
   *     connection without it
   * @param own the sender's listen address
   */
  record Hello(
      int version,
      String from,
      long bootId,
      String to,
      Traffic traffic,
      Secret secret,
      ListenAddress own) {}

  /** Accepts a {@link Hello} and completes the handshake. */
  record Welcome(int version, long bootId) {}

  static byte[] write(Hello hello) {
    Output output = new Output(512, -1);
    Frame.begin(output, HELLO, GREETING_LAYOUT);
    Fields.writeCounter(output, "version", hello.version());
    Fields.writeText(output, "sender", hello.from(), Limits.MAX_ADDRESS_BYTES);
    output.writeLong(hello.bootId());
    Fields.writeText(output, "receiver", hello.to(), Limits.MAX_ADDRESS_BYTES);
    Fields.writeBoolean(output, hello.traffic() == Traffic.BULK);
    output.writeBytes(hello.secret().bytes());
    write(output, hello.own());
    Frame.seal(output);
    return output.toBytes();
  }

  static Hello readHello(ByteBuffer frame) {
    return read(
        frame,
        HELLO,
        input ->
            new Hello(
                (int) Fields.readCounter(input, "version"),
                Fields.readText(input, "sender", Limits.MAX_ADDRESS_BYTES),
                input.readLong(),
                Fields.readText(input, "receiver", Limits.MAX_ADDRESS_BYTES),
                Fields.readBoolean(input, "traffic") ? Traffic.BULK : Traffic.URGENT,
                new Secret(input.readBytes(Secret.BYTES)),
                readPlace(input)));
  }

  static byte[] write(Welcome welcome) {
    Output output = new Output(32, -1);
    Frame.begin(output, WELCOME, GREETING_LAYOUT);
    Fields.writeCounter(output, "version", welcome.version());
    output.writeLong(welcome.bootId());
    Frame.seal(output);
    return output.toBytes();
  }

  static Welcome readWelcome(ByteBuffer frame) {
    return read(
        frame,
        WELCOME,
        input -> new Welcome((int) Fields.readCounter(input, "version"), input.readLong()));
  }

  /** Returns the frame that rejects a {@link Hello}. */
  static byte[] refusal(String reason) {
    Output output = new Output(64, -1);
    Frame.begin(output, REFUSAL, GREETING_LAYOUT);
    Fields.writeText(output, "reason", reason, MAX_TEXT_BYTES);
    Frame.seal(output);
    return output.toBytes();
  }

  static String readRefusal(ByteBuffer frame) {
    return read(frame, REFUSAL, input -> Fields.readText(input, "reason", MAX_TEXT_BYTES));
  }

  /** Returns the header of a message frame. */
  static byte[] head(String actor, int serializer, String manifest) {
    Output output = new Output(64, -1);
    output.writeByte(MESSAGE);
    writeWord(output, actor);
    output.writeInt(serializer);
    writeWord(output, manifest);
    return output.toBytes();
  }

  private static void writeWord(Output output, String word) {
    byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_WORD_BYTES) {
      throw new IllegalArgumentException("too long: " + word);
    }
    output.writeByte(bytes.length);
    output.writeBytes(bytes);
  }

  static int length(byte[]... frame) {
    int length = 0;
    for (byte[] part : frame) {
      length += part.length;
    }
    return length;
  }

  /** Describes the supported protocol versions, for error messages. */
  static String supportedVersions() {
    return "versions " + OLDEST_VERSION + " to " + VERSION + " are spoken here";
  }

  /** Returns a ping frame, which asks for an acknowledgement. */
  static byte[] question() {
    return QUESTION_FRAME;
  }

  /** Returns the frame that acknowledges the arrival of data since the previous acknowledgement. */
  static byte[] heard() {
    return HEARD_FRAME;
  }

  static void write(Output output, ListenAddress place) {
    Fields.writeText(output, "host", place.host(), MAX_HOST_BYTES);
    Fields.writeCounter(output, "port", place.port());
    output.writeBytes(place.secret().bytes());
  }

  static ListenAddress readPlace(Input input) {
    String host = Fields.readText(input, "host", MAX_HOST_BYTES);
    long port = Fields.readCounter(input, "port");
    if (port > MAX_PORT) {
      throw new MalformedBytesException("invalid port: " + port);
    }
    return new ListenAddress(host, (int) port, new Secret(input.readBytes(Secret.BYTES)));
  }

  /** Reads the fields of a handshake message. */
  interface Reader<T> {
    T read(Input input);
  }

  private static <T> T read(ByteBuffer frame, byte magic, Reader<T> reader) {
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    try {
      Input input = new Input(bytes);
      Frame.open(input, "greeting", magic, GREETING_LAYOUT, GREETING_LAYOUT);
      return reader.read(input); // ignores fields that later versions append
    } catch (KryoException | IllegalArgumentException malformed) {
      throw new MalformedBytesException("greeting: " + malformed.getMessage(), malformed);
    }
  }
}
