package io.pekkoraft.server.http;

import static io.pekkoraft.server.http.Answers.bytes;
import static io.pekkoraft.server.http.Answers.index;

import io.pekkoraft.server.kv.KeyValueStore;
import java.util.Base64;
import java.util.Map;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * What this node alone has applied, up to {@code Raft-Applied-Index}. It may be stale.
 *
 * <ul>
 *   <li>{@code GET /kv-local/KEY}: one value
 *   <li>{@code GET /kv-local}: all keys, one per line: the key as {@link LineText}, a tab, and the
 *       value in Base64
 * </ul>
 */
final class LocalReads {
  private static final String APPLIED_INDEX = "Raft-Applied-Index";
  private static final int LINES_PER_CHUNK = 256;

  private final ServedNode node;

  LocalReads(ServedNode node) {
    this.node = node;
  }

  HttpResponse one(String key) {
    KeyValueStore.View view = node.store().view();
    long applied = view.appliedIndex();
    byte @Nullable [] value = view.entries().get(key);
    HttpResponse response =
        value == null ? Problem.notFound("no such key on this node") : bytes(value);
    return response.addHeader(index(APPLIED_INDEX, applied));
  }

  HttpResponse all() {
    KeyValueStore.View view = node.store().view();
    long applied = view.appliedIndex();
    Source<ByteString, NotUsed> lines =
        Source.fromIterator(() -> view.entries().entrySet().iterator())
            .grouped(LINES_PER_CHUNK)
            .map(
                entries -> {
                  StringBuilder chunk = new StringBuilder();
                  entries.forEach(entry -> appendLine(chunk, entry));
                  return ByteString.fromString(chunk.toString());
                });
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, lines))
        .addHeader(index(APPLIED_INDEX, applied));
  }

  private static void appendLine(StringBuilder chunk, Map.Entry<String, byte[]> entry) {
    chunk
        .append(LineText.of(entry.getKey()))
        .append('\t')
        .append(Base64.getEncoder().encodeToString(entry.getValue()))
        .append('\n');
  }
}
