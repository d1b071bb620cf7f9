package io.pekkoraft.product;

import io.pekkoraft.replicated.Query;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/**
 * The state of {@link ReplicatedWorkload}.
 *
 * @param marks the serializer always reads this set back as a {@code HashSet}, so a state with a
 *     {@code LinkedHashSet} differs from its deserialized copy. A reply differs only if it has
 *     several marks.
 * @param isSpoiled whether the serializer throws when writing this state
 * @param slips has one element for each handler that has changed this state in place and refused
 */
record Chain(long hash, Set<Long> marks, boolean isSpoiled, List<Boolean> slips) {
  static final String ERROR = "this chain is spoiled";
  static final String CONFIG =
      """
      pekko.actor.serializers.chain = "%s"
      pekko.actor.serialization-bindings { "%s" = chain, "%s" = chain }
      """
          .formatted(Serializer.class.getName(), Chain.class.getName(), Mark.class.getName());

  /** A query whose handler wrongly changes the marks. */
  record Mark() implements Query<Long> {}

  static Chain of(long hash) {
    return new Chain(hash, new HashSet<>(), false, new ArrayList<>());
  }

  Chain marked(int count) {
    return new Chain(hash, new LinkedHashSet<>(List.of(2L, 1L).subList(0, count)), false, slips);
  }

  /** Whether this is the deserialized copy of a marked chain. */
  boolean hasLostItsOrder() {
    return !marks.isEmpty() && !(marks instanceof LinkedHashSet);
  }

  Chain spoiled() {
    return new Chain(hash, marks, true, slips);
  }

  public static final class Serializer extends SerializerWithStringManifest {
    private @Nullable Runnable onChange;
    private @Nullable Chain last;

    /**
     * From now on, changes an ordinary chain when it is written again. Its first write is that of
     * the reply, which all members make.
     */
    void changeStates(Runnable listener) {
      onChange = listener;
    }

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
      if (chain instanceof Mark) {
        return new byte[0];
      }
      return write((Chain) chain);
    }

    @SuppressWarnings("ReferenceEquality")
    private byte[] write(Chain chain) {
      if (chain.isSpoiled()) {
        throw new IllegalArgumentException(ERROR);
      }
      if (onChange != null && chain == last && chain.marks().isEmpty()) {
        chain.marks().add(1L);
        onChange.run();
      }
      last = chain;
      return ByteBuffer.allocate(Long.BYTES + 1 + chain.slips().size())
          .putLong(chain.hash())
          .put((byte) chain.marks().size())
          .array();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      if (bytes.length == 0) {
        return new Mark();
      }
      Chain written = of(ByteBuffer.wrap(bytes).getLong()).marked(bytes[Long.BYTES]);
      return new Chain(
          written.hash(),
          new HashSet<>(written.marks()),
          false,
          new ArrayList<>(Collections.nCopies(bytes.length - Long.BYTES - 1, true)));
    }
  }
}
