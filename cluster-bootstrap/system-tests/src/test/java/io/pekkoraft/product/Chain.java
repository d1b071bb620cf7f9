package io.pekkoraft.product;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The state of {@link ReplicatedWorkload}.
 *
 * @param marks an empty set. The serializer always reads it back as a {@code HashSet}, so a state
 *     with a {@code LinkedHashSet} differs from its deserialized copy.
 * @param isSpoiled whether the serializer throws when writing this state
 */
record Chain(long hash, Set<Long> marks, boolean isSpoiled) {
  static final String ERROR = "this chain is spoiled";
  static final String CONFIG =
      """
      pekko.actor.serializers.chain = "%s"
      pekko.actor.serialization-bindings { "%s" = chain }
      """
          .formatted(Serializer.class.getName(), Chain.class.getName());

  static Chain of(long hash, boolean isLossy) {
    return new Chain(hash, isLossy ? new LinkedHashSet<>() : new HashSet<>(), false);
  }

  Chain spoiled() {
    return new Chain(hash, marks, true);
  }

  public static final class Serializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 7058;
    }

    @Override
    public String manifest(Object chain) {
      return "";
    }

    @Override
    public byte[] toBinary(Object chain) {
      if (((Chain) chain).isSpoiled()) {
        throw new IllegalArgumentException(ERROR);
      }
      return ByteBuffer.allocate(Long.BYTES).putLong(((Chain) chain).hash()).array();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return of(ByteBuffer.wrap(bytes).getLong(), false);
    }
  }
}
