package io.pekkoraft.server.http.structures;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.server.http.response.AnswerChunks;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.WatchReader;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The streamed response body of a request that watches a map: a line of JSON for each change, and a
 * last line that says why the watch ended. Every line has a cursor from which the client can
 * resume.
 */
final class WatchLines {
  /** An idle watch sends a line at this interval, because proxies close silent connections. */
  private static final Duration KEEP_ALIVE_INTERVAL = Duration.ofSeconds(15);

  private record Position(LineCursor cursor, long sentNanos, boolean hasEnded) {}

  private record Change(Item item, LineCursor after) {}

  private final WatchReader reader;
  private final String map;
  private final TimeAndChance time;

  WatchLines(WatchReader reader, String map, TimeAndChance time) {
    this.reader = reader;
    this.map = map;
    this.time = time;
  }

  /**
   * Returns the lines after the cursor. No further changes are read until the client has consumed
   * the previous ones.
   */
  Source<ByteString, NotUsed> from(LineCursor cursor) {
    return Source.unfoldAsync(new Position(cursor, time.monotonicNanos(), false), this::next)
        .mapConcat(pieces -> pieces);
  }

  private CompletionStage<Optional<Pair<Position, Iterable<ByteString>>>> next(Position at) {
    return at.hasEnded()
        ? CompletableFuture.completedFuture(Optional.empty())
        : reader.next(at.cursor().revision()).thenApply(result -> Optional.of(lines(at, result)));
  }

  private Pair<Position, Iterable<ByteString>> lines(Position at, WatchReader.Result result) {
    LineCursor from = at.cursor();
    if (!(result instanceof WatchReader.Batch batch)) {
      return Pair.create(new Position(from, at.sentNanos(), true), whole(end(from, result)));
    }
    LineCursor until =
        batch.revision() == from.revision()
            ? from
            : new LineCursor(from.epoch(), batch.revision(), 0);
    List<Change> changes = changes(from, batch.items());
    long now = time.monotonicNanos();
    if (changes.isEmpty()) {
      return now - at.sentNanos() >= KEEP_ALIVE_INTERVAL.toNanos()
          ? Pair.create(new Position(until, now, false), whole(line(revision(until), until)))
          : Pair.create(new Position(until, at.sentNanos(), false), List.of());
    }
    return Pair.create(
        new Position(until, now, false), AnswerChunks.of(changes.stream().flatMap(this::line)));
  }

  private static Iterable<ByteString> whole(String line) {
    return List.of(ByteString.fromString(line));
  }

  private Stream<Supplier<String>> line(Change change) {
    Map<String, String> cursor = Map.of("cursor", change.after().toString());
    return AnswerChunks.between("", ItemJson.object(map + "/", change.item(), cursor), "\n");
  }

  private static List<Change> changes(LineCursor from, List<Item> items) {
    List<Change> changes = new ArrayList<>();
    int ofStep = 0;
    for (int i = 0; i < items.size(); i++) {
      long revision = items.get(i).revision();
      ofStep = i > 0 && items.get(i - 1).revision() == revision ? ofStep + 1 : 1;
      if (revision == from.revision() + 1 && ofStep <= from.lines()) {
        continue;
      }
      boolean endsStep = i + 1 == items.size() || items.get(i + 1).revision() != revision;
      LineCursor after =
          endsStep
              ? new LineCursor(from.epoch(), revision, 0)
              : new LineCursor(from.epoch(), revision - 1, ofStep);
      changes.add(new Change(items.get(i), after));
    }
    return changes;
  }

  private String end(LineCursor at, WatchReader.Result result) {
    Map<String, @Nullable Object> fields = revision(at);
    if (result instanceof WatchReader.Failed failed) {
      fields.put("outcome", "Unavailable");
      fields.put("detail", failed.message() + "; continue from the cursor at another node");
    } else {
      fields.put("outcome", "Forgotten");
      fields.put("detail", forgotten(map));
    }
    return line(fields, at);
  }

  static String forgotten(String map) {
    return "the changes after that revision are not available: read /map/"
        + map
        + ", and watch from the cursor in that response";
  }

  private static Map<String, @Nullable Object> revision(LineCursor cursor) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("revision", cursor.revision());
    return fields;
  }

  private static String line(Map<String, @Nullable Object> fields, LineCursor after) {
    fields.put("cursor", after.toString());
    return Json.render(fields) + '\n';
  }
}
