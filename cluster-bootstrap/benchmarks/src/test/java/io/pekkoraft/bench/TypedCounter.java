package io.pekkoraft.bench;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** The {@link Counter} as replicated state, with a compact serializer. */
final class TypedCounter extends Replicated<Long> {
  /** A member with this setting runs the typed counter. */
  static final String SWITCH = "benchmark.typed";

  static final String SETTINGS =
      """
      %s = on
      pekko.actor.serializers.count = "%s"
      pekko.actor.serialization-bindings { "%s" = count }
      """
          .formatted(SWITCH, CountSerializer.class.getName(), Count.class.getName());

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Count(byte[] payload) implements Command<Long> {}

  /** Copies the payload, as a real serializer would. */
  static final class CountSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 7001;
    }

    @Override
    public String manifest(Object count) {
      return "C";
    }

    @Override
    public byte[] toBinary(Object count) {
      return ((Count) count).payload().clone();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return new Count(bytes.clone());
    }
  }

  private final Counter mirror;

  /**
   * @param mirror receives each new count, so that the benchmark can read it
   */
  TypedCounter(Counter mirror) {
    super("counter");
    this.mirror = mirror;
  }

  @Override
  protected Long emptyState() {
    return 0L;
  }

  @Override
  protected Handlers<Long> handlers() {
    return newHandlers()
        .onCommand(
            Count.class,
            (count, command) -> {
              Long next = count + 1;
              mirror.set(next);
              return Update.of(next, next);
            });
  }

  @Override
  protected boolean appliesQuickly() {
    return true;
  }
}
