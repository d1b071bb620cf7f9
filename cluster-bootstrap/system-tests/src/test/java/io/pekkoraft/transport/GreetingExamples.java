package io.pekkoraft.transport;

import io.pekkoraft.transport.Frames.Hello;
import io.pekkoraft.transport.Frames.Welcome;
import io.pekkoraft.transport.artery.Part;
import io.pekkoraft.transport.artery.PartSerializer;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/** Examples of the messages with which two processes connect and negotiate a version. */
public final class GreetingExamples {
  private static final String ONE = "pekko://shop@10.0.0.1:2551";
  private static final String OTHER = "pekko://shop@10.0.0.2:2551";

  private GreetingExamples() {}

  public static Map<String, byte[]> all() {
    byte[] secret = new byte[Secret.BYTES];
    for (int i = 0; i < secret.length; i++) {
      secret[i] = (byte) (i + 1);
    }
    ListenAddress place = new ListenAddress("10.0.0.1", 7355, new Secret(secret));
    Map<String, byte[]> examples = new LinkedHashMap<>();
    for (Traffic traffic : Traffic.values()) {
      examples.put(
          "greeting hello " + traffic,
          Frames.write(new Hello(1, ONE, -2, OTHER, traffic, place.secret(), place)));
    }
    examples.put("greeting welcome", Frames.write(new Welcome(1, -3)));
    examples.put("greeting refusal", Frames.refusal("not by the secret of this process"));
    examples.put("head of a message", Frames.head("actor", -5, "manifest"));
    ListenAddressSerializer places = new ListenAddressSerializer();
    examples.put(
        "place of a process", places.toBinary(new ListenAddressStatement(ONE, place, true)));
    examples.put("place of nobody", places.toBinary(new ListenAddressStatement(ONE, null, false)));
    examples.put(
        "part of a message",
        new PartSerializer().toBinary(new Part(ONE, -4, 1, 3, new byte[] {1, 2, 3})));
    return examples;
  }

  /** Decodes and re-encodes a handshake frame. */
  public static byte[] reencode(byte[] greeting) {
    ByteBuffer frame = ByteBuffer.wrap(greeting);
    return switch (greeting[0]) {
      case Frames.HELLO -> Frames.write(Frames.readHello(frame));
      case Frames.WELCOME -> Frames.write(Frames.readWelcome(frame));
      default -> Frames.refusal(Frames.readRefusal(frame));
    };
  }
}
