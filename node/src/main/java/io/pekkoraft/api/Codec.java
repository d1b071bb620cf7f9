package io.pekkoraft.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * Values as bytes, and back. Must be safe to use from any thread; either method may throw if it
 * cannot.
 */
@ApiMayChange
public interface Codec<T> {

  byte[] toBytes(T value);

  T fromBytes(byte[] bytes);

  /** Text as UTF-8. */
  static Codec<String> text() {
    return of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
  }

  /** A pair of functions. */
  static <T> Codec<T> of(
      Function<? super T, byte[]> toBytes, Function<byte[], ? extends T> fromBytes) {
    return new Codec<>() {
      @Override
      public byte[] toBytes(T value) {
        return toBytes.apply(value);
      }

      @Override
      public T fromBytes(byte[] bytes) {
        return fromBytes.apply(bytes);
      }
    };
  }

  /**
   * Whatever Pekko's serializers are configured to write, as for messages between actors; also
   * strings and numbers.
   *
   * @param system of this process; all that use the codec need the same serializers
   * @param type usually an interface; {@code Object} for any value, {@code Void} for none. A
   *     concrete class that is bound to no serializer causes a warning
   */
  static <T> Codec<T> serialization(ActorSystem<?> system, Class<T> type) {
    return new SerializationCodec<>(system, type);
  }
}
