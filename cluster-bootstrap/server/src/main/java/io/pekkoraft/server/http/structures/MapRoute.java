package io.pekkoraft.server.http.structures;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.server.http.request.Answers;
import io.pekkoraft.server.http.request.ConsistencyParameter;
import io.pekkoraft.server.http.request.EntityTags;
import io.pekkoraft.server.http.request.Preconditions;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Command.Condition;
import io.pekkoraft.structures.Query;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.jspecify.annotations.Nullable;

/** The routes of maps and counters. A counter is stored as a map entry. */
final class MapRoute {
  private static final byte[] NO_BYTES = {};

  private final StructureCalls calls;

  MapRoute(StructureCalls calls) {
    this.calls = calls;
  }

  CompletionStage<HttpResponse> key(StructureRequest asked, String key) {
    Preconditions headers = Preconditions.of(asked.request());
    return EntityTags.of(asked.group(), headers)
        .thenCompose(tags -> {
          try {
            return asked.is("GET") ? read(asked, key, tags) : write(asked, key, headers, tags);
          } catch (IllegalArgumentException malformed) {
            return StructureCalls.now(Problem.malformed(String.valueOf(malformed.getMessage())));
          }
        });
  }

  private CompletionStage<HttpResponse> read(StructureRequest asked, String key, EntityTags tags) {
    String consistency = asked.parameter("consistency", "");
    return calls.read(
        asked,
        new Query(Query.Kind.ENTRY, key, "", 0),
        ConsistencyParameter.parse(asked.has("consistency") ? "consistency=" + consistency : null),
        (answer, index) -> entry(answer.items().get(0), tags));
  }

  private static HttpResponse entry(Item item, EntityTags tags) {
    byte[] value = item.value();
    return value == null
        ? Problem.notFound("no such key")
        : tags.addTo(
            Answers.bytes(value).addHeader(Answers.index("Raft-Revision", item.revision())),
            item.revision());
  }

  private CompletionStage<HttpResponse> write(
      StructureRequest asked, String key, Preconditions headers, EntityTags tags) {
    List<Condition> conditions = new ArrayList<>(headers.onWriteOf(key, tags));
    long revision = asked.has("if") ? asked.number("if") : 0;
    if (asked.has("if")) {
      conditions.add(Preconditions.revision(key, revision));
    }
    Change change =
        asked.is("PUT")
            ? put(
                key,
                asked.body().toArrayUnsafe(),
                asked.has("ttl") ? asked.parameter("ttl", "") : null)
            : new Change(Change.Kind.REMOVE, key, NO_BYTES, 0, 0, false);
    Command.Update update = new Command.Update(conditions, List.of(change));
    return RevisionEpochs.guard(
        asked,
        revision != 0,
        () ->
            calls.update(
                asked,
                update,
                (answer, index) -> {
                  HttpResponse done =
                      HttpResponse.create()
                          .withStatus(StatusCodes.NO_CONTENT)
                          .addHeader(Answers.index(Answers.RAFT_INDEX, index));
                  return asked.is("PUT") ? tags.addTo(done, index) : done;
                }));
  }

  static Change put(String key, byte[] value, @Nullable String timeToLive) {
    Duration ttl = timeToLive == null ? Duration.ZERO : StructureRequest.parseDuration(timeToLive);
    if (timeToLive != null && ttl.isZero()) {
      throw new IllegalArgumentException(
          "a time to live must be more than 0; omit it to keep the key indefinitely");
    }
    return new Change(Change.Kind.PUT, key, value, 0, ttl.toNanos(), false);
  }

  CompletionStage<HttpResponse> map(StructureRequest asked, String prefix) {
    if (asked.is("POST")) {
      Command.Update step = StructureJson.step(prefix, asked.body());
      return RevisionEpochs.guard(
          asked,
          step.conditions().stream().anyMatch(condition -> condition.revision() != 0),
          () ->
              calls.update(asked, step, (answer, index) -> StructureCalls.json("revision", index)));
    }
    String after = asked.parameter("after", "");
    // Take the epoch before the read. If a restore happens in between, the cursor then has the
    // old epoch, and a watch rejects it.
    long epoch = asked.group().epoch();
    return calls.read(
        asked,
        new Query(
            Query.Kind.ENTRIES,
            prefix + asked.parameter("prefix", ""),
            after.isEmpty() ? "" : prefix + after,
            0),
        ReadConsistency.linearizable(),
        (answer, index) ->
            HttpResponse.create()
                .withEntity(
                    ItemJson.page(
                        prefix,
                        answer.items(),
                        new LineCursor(epoch, answer.numbers().get(1), 0),
                        answer.numbers().get(0) > 0)));
  }

  CompletionStage<HttpResponse> counter(StructureRequest asked, String key) {
    if (asked.is("POST")) {
      Change add = new Change(Change.Kind.ADD, key, NO_BYTES, asked.number("add"), 0, false);
      return calls.update(
          asked,
          new Command.Update(List.of(), List.of(add)),
          (answer, index) -> StructureCalls.json("value", answer.numbers().get(0)));
    }
    return calls.read(
        asked,
        new Query(Query.Kind.ENTRY, key, "", 0),
        ReadConsistency.linearizable(),
        (answer, index) -> {
          byte[] value = answer.items().get(0).value();
          try {
            return StructureCalls.json(
                "value", value == null ? 0 : Long.parseLong(new String(value, UTF_8)));
          } catch (NumberFormatException wrong) {
            return Problem.of(new Outcome.Rejected("the value of '" + key + "' is not a number"));
          }
        });
  }
}
