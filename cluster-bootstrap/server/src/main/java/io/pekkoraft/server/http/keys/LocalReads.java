package io.pekkoraft.server.http.keys;

import static io.pekkoraft.server.http.request.Answers.bytes;
import static io.pekkoraft.server.http.request.Answers.index;

import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.response.AnswerChunks;
import io.pekkoraft.server.http.response.ConnectionDroppedException;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueStore;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's local state, which may be stale. The header {@code Raft-Applied-Index} gives
 * the last log index that this node has applied.
 *
 * <ul>
 *   <li>{@code GET /kv-local/KEY}: one value
 *   <li>{@code GET /kv-local}: all keys, or those with {@code ?prefix=}, one per line: the key as
 *       {@link LineText}, a tab, and the value in Base64
 * </ul>
 */
public final class LocalReads {
  private static final String APPLIED_INDEX = "Raft-Applied-Index";

  /**
   * The memory reserved for a listing. A listing keeps the value that it is sending in memory, even
   * if the key is deleted meanwhile.
   */
  private static final long LISTING_BYTES = KeyValueCommand.MAX_VALUE_BYTES;

  private final ServedNode node;

  public LocalReads(ServedNode node) {
    this.node = node;
  }

  public HttpResponse one(String key) {
    KeyValueStore.View view = node.store().view();
    if (view.isRestoring()) {
      return restoring();
    }
    long applied = view.appliedIndex();
    byte @Nullable [] value = view.entries().get(key);
    HttpResponse response =
        value == null ? Problem.notFound("no such key on this node") : bytes(value);
    return response.addHeader(index(APPLIED_INDEX, applied));
  }

  public HttpResponse all(HttpRequest request) {
    HttpResponse refusal = RequestMemory.of(request).reserve(LISTING_BYTES);
    if (refusal != null) {
      return refusal;
    }
    String prefix = request.getUri().query().getOrElse("prefix", "");
    KeyValueStore.View view = node.store().view();
    if (view.isRestoring()) {
      return restoring();
    }
    long applied = view.appliedIndex();
    Stream<Supplier<String>> lines =
        Stream.generate(new Cursor(node.store(), view.generation(), prefix)::next)
            .takeWhile(entry -> entry != null && entry.getKey().startsWith(prefix))
            .flatMap(entry ->
                AnswerChunks.between(
                    LineText.of(entry.getKey()) + '\t',
                    AnswerChunks.base64(entry.getValue()),
                    "\n"));
    return HttpResponse.create()
        .withEntity(
            HttpEntities.create(ContentTypes.TEXT_PLAIN_UTF8, Source.from(AnswerChunks.of(lines))))
        .addHeader(index(APPLIED_INDEX, applied));
  }

  private static HttpResponse restoring() {
    return Problem.unavailable(
        "NotCaughtUp", "this node has not finished reading a snapshot; ask again, or see /why");
  }

  /**
   * An iterator that stores only its current key. The map's own iterator would keep deleted entries
   * in memory for as long as the client reads. It would even keep the whole map after a snapshot
   * has replaced it.
   */
  private static final class Cursor {
    private final KeyValueStore store;
    private final long generation;
    private String from;

    Cursor(KeyValueStore store, long generation, String from) {
      this.store = store;
      this.generation = generation;
      this.from = from;
    }

    Map.@Nullable Entry<String, byte[]> next() {
      KeyValueStore.View view = store.view();
      if (view.generation() != generation) {
        throw new ConnectionDroppedException("a snapshot has replaced the keys that were listed");
      }
      Map.Entry<String, byte[]> entry = view.entries().ceilingEntry(from);
      if (entry != null) {
        from = entry.getKey() + '\0'; // the smallest string greater than this key
      }
      return entry;
    }
  }
}
