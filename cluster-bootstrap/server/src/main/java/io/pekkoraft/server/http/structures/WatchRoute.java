package io.pekkoraft.server.http.structures;

import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.structures.WatchReader;
import io.pekkoraft.time.TimeAndChance;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpCharsets;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.MediaTypes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Starts a watch of a map, unless this node's state is stale or the requested changes are no longer
 * retained.
 */
final class WatchRoute {
  private static final ContentType.WithFixedCharset JSON_LINES =
      ContentTypes.create(MediaTypes.applicationWithFixedCharset("x-ndjson", HttpCharsets.UTF_8));

  private final Structures structures;
  private final StructureCalls calls;
  private final ActorSystem<?> system;

  WatchRoute(Structures structures, StructureCalls calls, ActorSystem<?> system) {
    this.structures = structures;
    this.calls = calls;
    this.system = system;
  }

  CompletionStage<HttpResponse> watch(StructureRequest asked, String map) {
    if (map.isEmpty() || map.indexOf('/') >= 0) {
      throw new IllegalArgumentException("at /watch/MAP, MAP must not be empty or contain a slash");
    }
    if (asked.has("after") && asked.has("cursor")) {
      throw new IllegalArgumentException("a watch takes either ?after= or ?cursor=, not both");
    }
    String watched = map + "/" + asked.parameter("prefix", "");
    long epoch = asked.group().epoch();
    WatchReader reader =
        new WatchReader(
            new WatchReader.Origin(
                system, asked.group(), true, structures.changes()::next, system.executionContext()),
            watched,
            epoch,
            RequestMemory.of(asked.request())::read);
    if (!asked.has("after") && !asked.has("cursor")) {
      var unused = Layout.query(new Query(Query.Kind.EVENTS, watched, "", 0)); // checks the prefix
      return calls.read(
          asked,
          new Query(Query.Kind.CHANGED, "", "", 0),
          reader.consistency(),
          (answer, index) -> lines(reader, map, new LineCursor(epoch, answer.numbers().get(0), 0)));
    }
    LineCursor from =
        asked.has("cursor")
            ? LineCursor.parse(asked.parameter("cursor", ""))
            : new LineCursor(0, asked.number("after"), 0);
    return calls.read(
        asked,
        new Query(Query.Kind.EVENTS, watched, "", from.revision()),
        ReadConsistency.linearizable(),
        (answer, index) -> {
          if (from.epoch() != 0 && from.epoch() != epoch) {
            return Problem.gone(
                "the group was recovered, restored or formed again, so "
                    + WatchLines.forgotten(map));
          }
          return answer.status() == Status.FORGOTTEN || index < from.revision()
              ? Problem.gone(WatchLines.forgotten(map))
              : lines(reader, map, new LineCursor(epoch, from.revision(), from.lines()));
        });
  }

  /**
   * Builds the streaming response. Its {@code Raft-Cursor} header lets a client resume a watch that
   * breaks before its first line.
   */
  private HttpResponse lines(WatchReader reader, String map, LineCursor from) {
    WatchLines lines = new WatchLines(reader, map, TimeAndChance.of(system));
    return HttpResponse.create()
        .addHeader(RawHeader.create("Raft-Cursor", from.toString()))
        .withEntity(HttpEntities.create(JSON_LINES, lines.from(from)));
  }
}
