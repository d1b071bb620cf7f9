package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the watch route, without a socket. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WatchRouteTest {
  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString("pekko-raft.election-timeout = 50 ms"));
  private final Materializer materializer = Materializer.matFromSystem(kit.system());
  private OneNode node = new OneNode();

  @BeforeEach
  void begin() {
    node = new OneNode();
    curl("curl -X PUT --data-binary 1 /map/m/a");
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
  }

  private String curl(String line) {
    return new Curl(node, materializer).type(line);
  }

  private HttpResponse watch(String parameters) {
    HttpResponse response = new Curl(node, materializer).ask("curl /watch/m" + parameters).join();
    assertThat(response.status().intValue()).isEqualTo(200);
    return response;
  }

  /** Reads {@code count} lines, or fewer if the watch ends. */
  private List<Config> lines(HttpResponse watch, int count) {
    return watch
        .entity()
        .getDataBytes()
        .mapConcat(bytes -> bytes.utf8String().lines().toList())
        .take(count)
        .map(ConfigFactory::parseString)
        .runWith(Sink.seq(), materializer)
        .toCompletableFuture()
        .orTimeout(60, TimeUnit.SECONDS)
        .join();
  }

  private String cursorOfMap() {
    return ConfigFactory.parseString(curl("curl /map/m").substring("200 ".length()))
        .getString("cursor");
  }

  @Test
  void a_watch_can_resume_from_the_cursor_of_any_line() {
    String cursor = cursorOfMap();
    curl("curl -X PUT --data-binary 1 /map/other/a");
    String put = "{\"key\":\"%s\",\"value\":\"1\"}";
    curl(
        "curl -d '{\"put\":[%s,%s],\"remove\":[\"a\"]}' /map/m"
            .formatted(put.formatted("b"), put.formatted("c")));
    curl("curl -X PUT --data-binary 1 /map/m/d");
    for (String key : List.of("b", "c", "a", "d")) {
      Config line = lines(watch("?cursor=" + cursor), 1).get(0);
      assertThat(line.getString("key")).isEqualTo(key);
      cursor = line.getString("cursor");
    }
  }

  @Test
  void a_watch_can_resume_from_the_cursor_in_its_response_header() {
    String cursor = watch("").getHeader("Raft-Cursor").orElseThrow().value();
    curl("curl -X PUT --data-binary 1 /map/m/b");
    assertThat(lines(watch("?cursor=" + cursor), 1).get(0).getString("key")).isEqualTo("b");
  }

  @Test
  void a_cursor_of_another_epoch_is_refused_even_if_its_revision_exists_in_the_current_epoch() {
    String cursor = cursorOfMap();
    node.epoch = -2;
    curl("curl -X PUT --data-binary 1 /map/m/b");
    curl("curl /watch/m?cursor=" + cursor + "  # 410");
    watch("?cursor=" + cursorOfMap());
  }

  @Test
  void a_busy_map_does_not_end_the_watch_of_a_quiet_map() {
    HttpResponse watch = watch("");
    Change change = new Change(Change.Kind.ADD, "busy/a", new byte[0], 1, 0, false);
    byte[] add = Layout.command(new Command.Update(List.of(), List.of(change)));
    for (int i = 0; i < 10_001; i++) {
      assertThat(node.propose(add, Duration.ofSeconds(1))).isCompleted();
    }
    curl("curl -X PUT --data-binary 1 /map/m/b");
    assertThat(lines(watch, 1).get(0).getString("key")).isEqualTo("b");
  }

  @Test
  void without_a_leader_a_watch_ends_with_the_reason_and_a_new_one_is_refused() {
    HttpResponse watch = watch("");
    node.cutOff = new Outcome.NoLeader("b and c do not answer");
    List<Config> lines = lines(watch, 2);
    assertThat(lines).hasSize(1);
    assertThat(lines.get(0).getString("outcome")).isEqualTo("Unavailable");
    assertThat(lines.get(0).getString("detail")).contains("b and c do not answer");
    assertThat(lines.get(0).getLong("revision")).isEqualTo(1);
    curl("curl /watch/m  # 503");
    curl("curl /watch/m?cursor=" + lines.get(0).getString("cursor") + "  # 503");
  }

  @Test
  void invalid_watch_parameters_are_refused() {
    curl("curl /watch/m?cursor=  # ?cursor= takes the");
    curl("curl /watch/m?cursor=17  # ?cursor= takes the");
    curl("curl /watch/m?cursor=1-1&after=1  # either ?after= or ?cursor=");
    curl("curl /watch/m?prefix=" + "p".repeat(1024) + "  # 400");
  }
}
