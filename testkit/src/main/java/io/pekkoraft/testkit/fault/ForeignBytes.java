package io.pekkoraft.testkit.fault;

import java.util.Arrays;
import java.util.SplittableRandom;

/** Corrupts serialized messages. */
public final class ForeignBytes {
  private static final int MOST_NOISE = 200;

  private ForeignBytes() {}

  /**
   * Flips one bit, truncates the message, or replaces it with random bytes.
   *
   * @param message a non-empty array, which may be modified
   */
  public static byte[] malformed(byte[] message, SplittableRandom random) {
    int kind = random.nextInt(3);
    if (kind == 0) {
      message[random.nextInt(message.length)] ^= (byte) (1 << random.nextInt(8));
      return message;
    }
    if (kind == 1) {
      return Arrays.copyOf(message, random.nextInt(message.length));
    }
    byte[] noise = new byte[random.nextInt(1, MOST_NOISE)];
    random.nextBytes(noise);
    return noise;
  }

  /** Changes the frame's version to an unsupported one. */
  public static byte[] ofOtherVersion(byte[] message, SplittableRandom random) {
    message[1] += (byte) (random.nextBoolean() ? 1 : -1);
    return message;
  }
}
