package io.pekkoraft.cluster;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.handle;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cluster.member.HostReport;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.UsageReport;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the status page that one member of a two-member group serves. */
@Tag("slow")
class StatusPageTest {
  @TempDir Path directory;

  private Systems systems;
  private String address;

  @BeforeEach
  void serve() {
    systems = new Systems(directory, "a", "b");
    ActorSystem<Void> a = systems.start("a", "");
    RaftMember counter = PekkoRaft.get(a).start("counter", new Counter());
    PekkoRaft.get(systems.start("b", "")).start("counter", new Counter());
    Systems.count(counter, "one");
    var bound = Http.get(a).newServerAt("127.0.0.1", 0).bind(route(a));
    address =
        "http://127.0.0.1:" + bound.toCompletableFuture().join().localAddress().getPort() + "/raft";
  }

  private static Route route(ActorSystem<?> system) {
    // docs: begin page
    StatusPage page = new StatusPage(system, List.of("counter")); // io.pekkoraft.bootstrap.page
    return path("raft", () -> get(() -> handle(page::handle)));
    // docs: end
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  private static String read(String address) {
    HttpRequest request = HttpRequest.newBuilder(URI.create(address)).build();
    return HttpClient.newHttpClient()
        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .join()
        .body();
  }

  @Test
  void the_page_of_one_member_shows_all_members() {
    Systems.await(
        "the page shows both members",
        () -> read(address + "?groups").contains("\"role\":\"FOLLOWER\""));
    assertThat(read(address + "?groups"))
        .contains("\"id\":\"a\"", "\"id\":\"b\"", "\"role\":\"LEADER\"", "\"lacks\":0");
    Config group =
        ConfigFactory.parseString(read(address + "?groups")).getConfigList("groups").get(0);
    assertThat(group.getConfigList("members")).allMatch(one -> one.getDouble("answerMillis") > 0);
    assertThat(group.getConfigList("events"))
        .as("the events from before the page was opened")
        .anyMatch(event -> event.getString("what").contains("term"));
    systems.kill("b");
    assertThat(read(address + "?groups")).doesNotContain("FOLLOWER\",\"term").contains("\"b\"");
    Systems.await(
        "the page reports the loss of the leader",
        () -> read(address + "?groups").contains("\"headline\":\"No leader: writes fail\""));
  }

  @Test
  void with_many_groups_the_page_gets_a_summary_and_the_details_of_one_group() {
    ActorSystem<Void> a = systems.running("a");
    List<String> names = new CopyOnWriteArrayList<>(List.of("counter"));
    var bound = Http.get(a).newServerAt("127.0.0.1", 0).bind(StatusPage.of(a, () -> names)::handle);
    String data =
        "http://127.0.0.1:"
            + bound.toCompletableFuture().join().localAddress().getPort()
            + "/?groups";

    assertThat(read(data)).doesNotContain("summary");
    IntStream.range(1, 1000).forEach(i -> names.add("g" + i));
    Systems.await("the counts", () -> read(data).contains("1000 groups: 999 stopped, 1 healthy"));
    assertThat(read(data))
        .contains("\"worst\":\"g1\"", "\"moreTroubled\":989")
        .hasSizeLessThan(3000);
    assertThat(read(data + "=counter")).contains("\"id\":\"b\"");
    assertThat(read(data + "=unknown")).contains("\"worst\":\"g1\"");
  }

  @Test
  void the_raft_health_command_reports_the_same_health_as_the_page() {
    Usage full = new Usage(Usage.Resource.STORE, 990, 1000, true, 1);
    HostReport.set(systems.running("b"), why -> UsageReport.addTo(why, List.of(full)));
    Systems.await(
        "the tool and the page agree",
        () -> {
          var out = new ByteArrayOutputStream();
          Tools.raft(out, "health", "--member", systems.running("a").address().toString());
          Config page =
              ConfigFactory.parseString(read(address + "?groups")).getConfigList("groups").get(0);
          return out.toString(StandardCharsets.UTF_8)
              .startsWith("Memory is full on b. " + page.getString("verdict.detail"));
        });
  }

  @Test
  void the_page_shows_that_another_process_is_full_and_that_process_stays_ready() {
    ActorSystem<Void> b = systems.running("b");
    Usage full = new Usage(Usage.Resource.STORE, 990, 1000, true, 1);
    HostReport.set(b, why -> UsageReport.addTo(why, List.of(full)));
    Systems.await(
        "the page of node a shows that node b is full",
        () -> read(address + "?groups").contains("\"headline\":\"Memory is full on b\""));
    assertThat(read(address + "?groups")).contains(full.explanation());
    Systems.await(
        "b is ready", () -> PekkoRaft.get(b).health().toCompletableFuture().join().ready());
  }
}
