package io.pekkoraft.journal.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.plugin.ScalaFutures;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** Renders a stored value as text, using the application's serializers. */
final class ValueText {
  private static final int MAX_CHARS = 256 << 10;
  private static final int MAX_REMARK_CHARS = 500;
  private static final String JACKSON = "org.apache.pekko.serialization.jackson.";

  private ValueText() {}

  /** Adds the fields of a {@code StoredItem} that describe its content. */
  static CompletionStage<FieldTree> addTo(
      FieldTree item, SerializedValue value, RequestScope scope) {
    FieldTree sized = item.with("bytes", value.bytes().length);
    return completedFuture(value)
        .thenComposeAsync(scope.payloads()::deserialize, scope.mayBlock())
        .thenApplyAsync(
            object -> {
              FieldTree typed = sized.with("type", object.getClass().getName());
              Serializer serializer =
                  SerializationExtension.get(scope.system())
                      .serializerByIdentity()
                      .apply(value.serializerId());
              return json(serializer, object)
                  .map(json -> withContent(typed, "json", json))
                  .orElseGet(
                      () ->
                          withContent(
                              typed,
                              "text",
                              object instanceof byte[] bytes
                                  ? HexFormat.of().formatHex(bytes)
                                  : object.toString()));
            },
            scope.mayBlock())
        .exceptionally(
            failure ->
                withContent(sized, "text", new String(value.bytes(), UTF_8))
                    .with("type", value.manifest())
                    .with(
                        "problem",
                        "The serializer %d cannot read it: %s"
                            .formatted(value.serializerId(), brief(ScalaFutures.cause(failure)))));
  }

  /**
   * Renders JSON with the serializer's own mapper, even for CBOR. Reflection avoids a dependency on
   * Jackson.
   */
  private static Optional<String> json(Serializer serializer, Object object) {
    if (!serializer.getClass().getName().startsWith(JACKSON)) {
      return Optional.empty();
    }
    try {
      Object mapper = serializer.getClass().getMethod("objectMapper").invoke(serializer);
      return Optional.of(
          mapper
              .getClass()
              .getMethod("valueToTree", Object.class)
              .invoke(mapper, object)
              .toString());
    } catch (ReflectiveOperationException notWritable) {
      return Optional.empty();
    }
  }

  private static FieldTree withContent(FieldTree item, String field, String content) {
    return content.length() <= MAX_CHARS
        ? item.with(field, content)
        : item.with("text", content.substring(0, MAX_CHARS))
            .with(
                "problem",
                "It is cut after %d of %d characters.".formatted(MAX_CHARS, content.length()));
  }

  static String brief(Object value) {
    String text = UserCode.call(value::toString, thrown -> value.getClass().getName());
    return text.length() <= MAX_REMARK_CHARS ? text : text.substring(0, MAX_REMARK_CHARS) + "...";
  }

  static String ofOffset(@Nullable Object offset) {
    if (offset instanceof Sequence sequence) {
      return Long.toString(sequence.value());
    } else if (offset instanceof TimestampOffset time) {
      return time.timestamp().toString(); // omits the entity ids in the offset
    }
    return offset == null ? "unknown" : brief(offset);
  }
}
