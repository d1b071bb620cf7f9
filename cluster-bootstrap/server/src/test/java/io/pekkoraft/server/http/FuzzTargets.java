package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.json.Json;
import io.pekkoraft.server.http.keys.WriteLines;
import io.pekkoraft.server.http.structures.ItemJson;
import io.pekkoraft.server.http.structures.StructureJson;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.server.kv.KeyValueCommand.Write;
import io.pekkoraft.structures.Answer;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.http.scaladsl.model.IllegalUriException;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Fuzz targets for the parsers that handle input from HTTP clients. {@link ParserFuzzTest} and
 * Jazzer ({@code bin/fuzz}) run them. A target throws if its parser does anything but accept or
 * refuse the input.
 */
public final class FuzzTargets {
  private FuzzTargets() {}

  /** Writes the samples of the target {@code args[0]} into the directory {@code args[1]}. */
  public static void main(String[] args) throws IOException {
    List<String> samples =
        switch (args[0]) {
          case "Lines" -> Lines.SAMPLES;
          case "Step" -> Step.SAMPLES;
          case "Request" -> Request.SAMPLES;
          default -> throw new IllegalArgumentException("the targets are Lines, Step and Request");
        };
    for (int i = 0; i < samples.size(); i++) {
      Files.writeString(Path.of(args[1], "sample-" + i), samples.get(i));
    }
  }

  /** Splits the body, because a large body arrives in blocks with arbitrary boundaries. */
  private static ByteString inTwoBlocks(byte[] body) {
    int half = body.length / 2;
    return ByteString.fromArray(body, 0, half)
        .concat(ByteString.fromArray(body, half, body.length - half));
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new AssertionError(what);
    }
  }

  /**
   * Fuzzes the body of {@code POST /kv}. Each accepted line must give a command that survives
   * encoding and decoding.
   */
  public static final class Lines {
    static final List<String> SAMPLES =
        List.of(
            "{\"key\":\"a\",\"value\":\"x\\nü\"}\n{\"key\":\"b\",\"base64\":\"/9j/4A==\"}\r\n",
            "\uFEFF{\"key\":\"\\" + "ud83d\\" + "ude42\",\"delete\":true}\n\n",
            "[{\"key\":\"a\",\"value\":[1.5e3,null,{}]}]");

    private Lines() {}

    public static void fuzzerTestOneInput(byte[] body) {
      List<Write> writes;
      try {
        writes = WriteLines.parse(inTwoBlocks(body));
      } catch (IllegalArgumentException refused) {
        require(refused.getMessage() != null, "a refusal has a reason");
        return;
      }
      for (Write write : writes) {
        Write read = (Write) KeyValueCommand.fromBytes(write.toBytes());
        require(read.key().equals(write.key()), "the key reads back");
      }
    }
  }

  /**
   * Fuzzes the body of {@code POST /map/MAP}. Each accepted value must appear unchanged in a
   * listing.
   */
  public static final class Step {
    static final List<String> SAMPLES =
        List.of(
            """
            {"if":[{"key":"a","revision":3}],"put":[{"key":"a","value":"xü"}],"remove":["b"]}\
            """,
            """
            {"put":[{"key":"中","base64":"/9j/4A==","ttl":"30s"},{"key":"c","value":"\\t"}]}\
            """);

    private Step() {}

    public static void fuzzerTestOneInput(byte[] body) {
      Command.Update step;
      try {
        step = StructureJson.step("m/", inTwoBlocks(body));
        var unused = Layout.command(step);
      } catch (IllegalArgumentException refused) {
        require(refused.getMessage() != null, "a refusal has a reason");
        return;
      }
      for (Change change : step.changes()) {
        Answer.Item item = new Answer.Item(change.key(), change.value(), 1);
        String json =
            ItemJson.object("m/", item, Map.of()).map(Supplier::get).collect(Collectors.joining());
        Map<?, ?> listed = (Map<?, ?>) Objects.requireNonNull(Json.parse(json));
        byte[] value =
            listed.get("value") instanceof String text
                ? text.getBytes(UTF_8)
                : Base64.getDecoder().decode((String) listed.get("base64"));
        require(change.key().equals("m/" + listed.get("key")), "the key is listed as it is");
        require(Arrays.equals(value, change.value()), "the value is listed as it is");
      }
    }
  }

  /**
   * Fuzzes whole requests. The input is "METHOD TARGET", header lines, an empty line and the body.
   * This reaches the parsers of paths, keys, parameters, durations, cursors, headers and members.
   * The answer must not be an internal error.
   */
  public static final class Request {
    static final List<String> SAMPLES =
        List.of(
            "PUT /kv/a%C3%BC\nIdempotency-Key: k1\n\nvalue",
            "GET /kv/a?consistency=at-most:500ms\nIf-None-Match: W/\"1\", \"2\"",
            """
            GET /kv/a?consistency=not-before:17
            Host: localhost:8080
            Origin: http://localhost:8080\
            """,
            "GET /kv-local?prefix=a\nForwarded: for=10.0.0.1\nAuthorization: Bearer x",
            "DELETE /kv?prefix=a",
            "POST /kv\n\n{\"key\":\"a\",\"delete\":true}",
            "PUT /map/m/k?if=0&ttl=30s\n\nvalue",
            "DELETE /map/m/k\nIf-Match: \"17\"",
            "GET /map/m?prefix=k&after=a",
            "DELETE /map/m?all=true",
            "POST /map/m\n\n{\"put\":[{\"key\":\"a\",\"value\":\"x\"}]}",
            "GET /watch/m?cursor=1-0-2&prefix=k",
            "GET /watch/m?after=0",
            "POST /counters/c?add=-5",
            "POST /locks/l?owner=ann&ttl=5m&wait=0ms&permits=2",
            "DELETE /locks/l?owner=ann&token=7",
            """
            POST /members

            {"id":"d","address":"pekko://s@h:2","incarnation":"1f","votes":false}\
            """,
            """
            POST /members
            Idempotency-Key: k2

            {"expected":["a"],"members":["a",{"id":"b"}]}\
            """,
            "DELETE /members/b",
            "POST /transfer?to=b",
            "POST /skip?index=17&hash=fffe",
            "GET http://here/backup?consistency=local");

    /** The request timeout. Only a request that waits for a lock takes this long. */
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    private static final int REQUESTS_PER_NODE = 500;
    private static @Nullable ActorSystem<Void> system;
    private static @Nullable HttpApi api;
    private static int requests;

    private Request() {}

    public static void fuzzerTestOneInput(byte[] input) {
      HttpRequest request = parse(input);
      if (request == null) {
        return;
      }
      if (system == null) {
        system = ActorSystem.create(Behaviors.empty(), "fuzz");
      }
      if (api == null || ++requests % REQUESTS_PER_NODE == 0) {
        OneNode node = new OneNode();
        node.state.useVersion(node.state.newestVersion());
        api = new HttpApi(node, Materializer.matFromSystem(system), 1000, TIMEOUT, true);
      }
      HttpResponse answer =
          api.handle(request).toCompletableFuture().orTimeout(1, TimeUnit.MINUTES).join();
      if (!(answer.entity() instanceof HttpEntity.Strict)) {
        answer.entity().getDataBytes().runWith(Sink.cancelled(), system);
      }
      require(answer.status().intValue() != 500, "the node has failed: see its log");
    }

    public static void fuzzerTearDown() {
      if (system != null) {
        system.terminate();
      }
      system = null;
      api = null;
    }

    /** Returns null if Pekko would refuse the request before a route sees it. */
    private static @Nullable HttpRequest parse(byte[] input) {
      String[] parts = new String(input, StandardCharsets.ISO_8859_1).split("\n\n", 2);
      String[] lines = parts[0].split("\n", -1);
      String[] first = lines[0].split(" ", 2);
      if (first.length < 2 || HttpMethods.lookup(first[0]).isEmpty()) {
        return null;
      }
      HttpRequest request;
      try {
        Uri uri =
            Uri.create(
                org.apache.pekko.http.scaladsl.model.Uri.parseHttpRequestTarget(
                    org.parboiled2.ParserInput.apply(first[1]), UTF_8, Uri.RELAXED));
        request =
            HttpRequest.create()
                .withMethod(HttpMethods.lookup(first[0]).orElseThrow())
                .withUri(uri)
                .withEntity(
                    parts.length < 2
                        ? new byte[0]
                        : parts[1].getBytes(StandardCharsets.ISO_8859_1));
      } catch (IllegalUriException | IllegalArgumentException refused) {
        return null;
      }
      for (int i = 1; i < lines.length; i++) {
        String[] header = lines[i].split(": ", 2);
        if (header.length == 2) {
          request = request.addHeader(RawHeader.create(header[0], header[1]));
        }
      }
      if (request.getHeader("Authorization").isEmpty() && request.getHeader("Host").isEmpty()) {
        request = request.addHeader(OneNode.ADMINISTRATOR); // The others reach the access checks.
      }
      return request.addHeader(RawRequestURI.create(first[1]));
    }
  }
}
