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
 * The frames of a connection, as bytes; {@code docs/format.md} has the fields. The first byte of a
 * frame says what it is. A greeting is a {@link Frame}, so that any version reads that of any other
 * one; nothing else is read before both processes have agreed on a version.
 */
final class Frames {
  /** Both sides name the newest version that they speak; the older one counts. */
  static final int VERSION = 2;

  /** The first version that has the frame {@link #BATCH}. */
  static final int BATCHES_SINCE = 2;

  /** A process that speaks only older versions is refused. */
  static final int OLDEST_VERSION = 1;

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
   * The first frame of who connects.
   *
   * @param version the newest that it speaks
   * @param from its Artery address
   * @param bootId the random number of this start of the process
   * @param to Artery address of the process that it means to reach
   * @param secret of that process
   * @param own where it listens itself
   */
  record Hello(
      int version,
      String from,
      long bootId,
      String to,
      Traffic traffic,
      Secret secret,
      ListenAddress own) {}

  /** The answer: from now on both may speak. */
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

  /** The answer to who is not let in. */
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

  /** What stands before a message: whom it is for, and how it is to be read. */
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

  /** Which versions this process speaks, in words. */
  static String onlySpoken() {
    return "versions " + OLDEST_VERSION + " to " + VERSION + " are spoken here";
  }

  /** Wants an answer, and nothing else. */
  static byte[] question() {
    return QUESTION_FRAME;
  }

  /** Says that something was heard since the last such frame. */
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
      throw new MalformedBytesException("no port is " + port);
    }
    return new ListenAddress(host, (int) port, new Secret(input.readBytes(Secret.BYTES)));
  }

  /** Reads the fields of a greeting. */
  interface Reader<T> {
    T read(Input input);
  }

  private static <T> T read(ByteBuffer frame, byte magic, Reader<T> reader) {
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    try {
      Input input = new Input(bytes);
      Frame.open(input, "greeting", magic, GREETING_LAYOUT, GREETING_LAYOUT);
      return reader.read(input); // what follows is of a later version
    } catch (KryoException | IllegalArgumentException malformed) {
      throw new MalformedBytesException("greeting: " + malformed.getMessage(), malformed);
    }
  }
}
