package io.pekkoraft.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Tests the HTTP routes for maps, counters, locks and watches, without a socket. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StructuresRouteTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final Materializer materializer = Materializer.matFromSystem(kit.system());
  private OneNode node = new OneNode();

  @BeforeEach
  void begin() {
    node = new OneNode();
  }

  @AfterAll
  void stop() {
    kit.shutdownTestKit();
  }

  private String curl(String line) {
    return new Curl(node, materializer).type(line);
  }

  @Test
  void a_map_update_is_atomic() {
    curl("curl -X PUT --data-binary 1 /map/m/a");
    curl("curl -X PUT --data-binary 2 '/map/m/a?if=9'  # \"outcome\":\"NotMet\"");
    String step =
        "{\"if\":[{\"key\":\"b\",\"revision\":%d}],\"put\":[{\"key\":\"a\",\"base64\":\"/w==\"}]}";
    curl("curl -d '" + step.formatted(3) + "' /map/m  # 412");
    curl("curl /map/m/a  # 200 1");
    curl("curl -d '" + step.formatted(0) + "' /map/m  # revision");
    curl("curl /map/m  # \"base64\":\"/w==\"");
    curl("curl -X DELETE /map/m/a");
    curl("curl /map/m/a  # no such key");
  }

  @Test
  void an_invalid_request_is_refused_with_a_description_of_the_valid_form() {
    curl(
        "curl -X PUT --data-binary 1 '/map/m/a?tll=3s'  # PUT has no parameter 'tll' here; it"
            + " accepts");
    curl(
        "curl -X PUT --data-binary 1 '/map/m/a?ttl=3h'  # a duration must look like 500ms, 30s or"
            + " 5m");
    curl("curl -d '{\"puts\":[]}' /map/m  # may have only the fields");
    curl("curl -d 'x' /map/m  # expected a JSON object");
    curl("curl -X PUT --data-binary many /map/counters/n");
    curl("curl -X POST '/counters/n?add=1'  # is no number");
    curl("curl -X POST '/locks/l?owner=a'  # needs a time to live");
    curl("curl -X POST '/locks/l?ttl=3s'  # as ?owner=worker-7");
    curl("curl -X DELETE /locks/l  # as ?owner=worker-7");
    curl("curl -X POST '/locks/l?owner=a&ttl=3s&permits=0'  # 1 to 2147483647 permits");
    curl("curl -X POST '/locks/l?owner=a&ttl=3s&permits=3000000000'  # 1 to 2147483647 permits");
    curl("curl -X POST '/locks/l?owner=a&ttl=999999999m'  # at most 36500 days");
    curl("curl '/watch/m?after=-1'  # 400");
    curl("curl '/watch/m?after=1000000'  # 410");
    curl("curl /watch/  # at /watch/MAP, MAP must not be empty");
    curl("curl /counters/n  # 409 {\"detail\":\"the value of 'counters/n' is not a number\"");
    curl("curl '/counters/n?add=1'  # GET has no parameter 'add' here\"");
    curl("curl -X PUT --data-binary 1 /map/m/  # at /map/MAP/KEY, MAP and KEY must not be");
    curl("curl -X PUT --data-binary 1 /map//a  # at /map/MAP/KEY, MAP and KEY must not be");
  }

  @Test
  void an_empty_parameter_is_not_treated_as_absent() {
    curl("curl -X PUT --data-binary 1 /map/m/a");
    curl("curl -X PUT --data-binary 2 '/map/m/a?if='  # ?if= takes a number");
    curl(
        "curl -X PUT --data-binary 2 '/map/m/a?ttl='  # a duration must look like 500ms, 30s or"
            + " 5m");
    curl("curl -X PUT --data-binary 2 '/map/m/a?ttl=0s'  # must be more than 0");
    curl("curl '/watch/m?after='  # ?after= takes a number");
    curl("curl /map/m/a  # 200 1");
  }

  @Test
  void a_partly_malformed_update_changes_nothing() {
    curl("curl -X PUT --data-binary 1 /map/m/a");
    String put = "\"put\":[{\"key\":\"a\",\"value\":\"2\"}]";
    String condition = "{\"key\":\"a\",\"revision\":%s}";
    List.of(
            "\"if\":" + condition.formatted(0) + ',' + put,
            "\"if\":[" + condition.formatted(0.5) + "]," + put,
            "\"put\":{\"key\":\"a\",\"value\":\"2\"}",
            "\"put\":[{\"key\":\"a\",\"value\":\"2\",\"base64\":\"Mg==\"}]",
            "\"put\":[{\"key\":\"a\",\"value\":\"2\",\"ttl\":\"0s\"}]",
            "\"remove\":\"a\"",
            "\"remove\":[{\"key\":\"a\"}]",
            "\"remove\":[1]")
        .forEach(step -> curl("curl -d '{" + step + "}' /map/m  # \"outcome\":\"Malformed\""));
    curl("curl /map/m/a  # 200 1");
  }

  @Test
  void a_waiter_gets_the_lock_when_it_is_released() {
    curl("curl -X POST '/locks/l?owner=a&ttl=30s'  # \"token\":");
    curl("curl -X POST '/locks/l?owner=b&ttl=30s'  # \"outcome\":\"Held\"");
    Curl curl = new Curl(node, materializer);
    CompletableFuture<HttpResponse> waiting =
        curl.ask("curl -X POST '/locks/l?owner=b&ttl=30s&wait=20s'");
    curl("curl /locks/l  # \"waiting\":1");
    assertThat(waiting).isNotDone();
    curl("curl -X DELETE '/locks/l?owner=a'");
    assertThat(curl.begin(waiting.join())).contains("\"token\":");
    curl("curl /locks/l  # \"owner\":\"b\"");
  }

  @Test
  void a_watch_can_start_at_a_past_revision_as_long_as_the_later_changes_are_still_kept() {
    curl("curl -X PUT --data-binary 1 /map/m/a");
    curl("curl -X PUT --data-binary 1 /map/m/b");
    assertThat(curl("curl '/watch/m?after=1'  # \"key\":\"b\"")).doesNotContain("\"key\":\"a\"");
    CompletableFuture<String> next =
        new Curl(node, materializer)
            .ask("curl /watch/m")
            .thenCompose(response ->
                response
                    .entity()
                    .getDataBytes()
                    .take(1)
                    .runFold(ByteString.emptyByteString(), ByteString::concat, materializer))
            .thenApply(ByteString::utf8String);
    while (!next.isDone()) { // the watch sees only changes made after it has started
      curl("curl -X DELETE /map/m/a");
      curl("curl -X PUT --data-binary 2 /map/m/a");
    }
    assertThat(next.join()).contains("\"key\":\"a\"");
    Change change = new Change(Change.Kind.ADD, "n/a", new byte[0], 1, 0, false);
    byte[] add = Layout.command(new Command.Update(List.of(), List.of(change)));
    for (int i = 0; i < 10_001; i++) {
      assertThat(node.propose(add, Duration.ofSeconds(1))).isCompleted();
    }
    curl("curl '/watch/m?after=1'  # \"outcome\":\"Forgotten\"");
  }
}
