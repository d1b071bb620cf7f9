package io.pekkoraft.journal.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.pekkoraft.callback.Completions;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.TimestampOffset;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Renders a stored value as text, using the application's serializers. */
final class ValueText {
  private static final int MAX_CHARS = 256 << 10;
  private static final int MAX_REMARK_CHARS = 500;
  private static final String JACKSON = "org.apache.pekko.serialization.jackson.";

  private ValueText() {}

  /** Adds the fields that describe the value, such as its size, type and text, to {@code item}. */
  static CompletionStage<FieldTree> addTo(
      FieldTree item, SerializedValue value, RequestScope scope) {
    FieldTree sized = item.with("bytes", value.bytes().length);
    return CompletableFuture.supplyAsync(() -> json(value, scope), scope.mayBlock())
        .exceptionally(malformed -> Optional.empty()) // withWhole reports the failure
        .thenComposeAsync(
            json ->
                json.isPresent() && !json.get().isWhole()
                    ? completedFuture(withBeginning(sized, value, json.get().text()))
                    : withWhole(sized, value, json.map(StoredJson::text), scope),
            scope.mayBlock());
  }

  private static Optional<StoredJson> json(SerializedValue value, RequestScope scope) {
    Option<Serializer> serializer =
        SerializationExtension.get(scope.system()).serializerByIdentity().get(value.serializerId());
    return serializer.isDefined() && serializer.get().getClass().getName().startsWith(JACKSON)
        ? StoredJson.read(serializer.get(), value.bytes(), MAX_CHARS)
        : Optional.empty();
  }

  /**
   * Shows only the beginning of a large value. The value is not deserialized, because even a small
   * compressed value can expand enough to fill the heap.
   */
  private static FieldTree withBeginning(FieldTree item, SerializedValue value, String text) {
    return item.with("type", value.manifest())
        .with("text", text)
        .with(
            "problem",
            text.isEmpty()
                ? "It is too large to show."
                : "It is cut after %d characters.".formatted(text.length()));
  }

  /**
   * Deserializes the value even if its JSON text is available, to show whether the application can
   * read it.
   */
  private static CompletionStage<FieldTree> withWhole(
      FieldTree item, SerializedValue value, Optional<String> json, RequestScope scope) {
    return scope
        .payloads()
        .deserialize(value)
        .thenApplyAsync(
            object ->
                json.map(text -> item.with("json", text))
                    .orElseGet(() -> withText(item, textOf(object)))
                    .with("type", object.getClass().getName()),
            scope.mayBlock())
        .exceptionally(failure ->
            withText(item, json.orElseGet(() -> new String(value.bytes(), UTF_8)))
                .with("type", value.manifest())
                .with(
                    "problem",
                    "The serializer %d cannot read it: %s"
                        .formatted(value.serializerId(), brief(Completions.cause(failure)))));
  }

  private static String textOf(Object object) {
    return object instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : object.toString();
  }

  private static FieldTree withText(FieldTree item, String content) {
    return content.length() <= MAX_CHARS
        ? item.with("text", content)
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
