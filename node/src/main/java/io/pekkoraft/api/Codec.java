package io.pekkoraft.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.values.SerializationCodec;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Converts values to bytes and back. An implementation must be thread-safe. Either method may throw
 * if it cannot convert its argument.
 */
@StableApi
public interface Codec<T> {

  byte[] toBytes(T value);

  T fromBytes(byte[] bytes);

  /** Returns a codec that writes strings as UTF-8. */
  static Codec<String> text() {
    return of(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
  }

  /** Returns a codec that uses the two given functions. */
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
   * Returns a codec that uses Pekko Serialization, as messages between actors do. It handles
   * strings, numbers and every class that is bound to a serializer. Structures and {@link
   * TypedRaftClient} refuse a value that the serializer would read back changed.
   *
   * @param system the actor system of this process. All processes that use the codec need the same
   *     serializers
   * @param type the type of the values, usually an interface. Use {@code Object} for any value and
   *     {@code Void} for none. A warning is logged if the type is a concrete class that is not
   *     bound to a serializer
   */
  static <T> Codec<T> serialization(ActorSystem<?> system, Class<T> type) {
    return new SerializationCodec<>(system, type);
  }
}
