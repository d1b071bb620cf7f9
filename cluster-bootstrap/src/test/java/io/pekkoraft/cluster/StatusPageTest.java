package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.handle;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.bootstrap.page.StatusPage;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.server.Route;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a process with one of two members. */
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
  void one_member_tells_of_all() {
    Systems.await(
        "both are seen", () -> read(address + "?groups").contains("\"role\":\"FOLLOWER\""));
    assertThat(read(address + "?groups"))
        .contains("\"id\":\"a\"", "\"id\":\"b\"", "\"role\":\"LEADER\"", "\"lacks\":0");
    Config group =
        ConfigFactory.parseString(read(address + "?groups")).getConfigList("groups").get(0);
    assertThat(group.getConfigList("members")).allMatch(one -> one.getDouble("answerMillis") > 0);
    assertThat(group.getConfigList("events"))
        .as("from before the page was opened")
        .anyMatch(event -> event.getString("what").contains("term"));
    systems.kill("b");
    assertThat(read(address + "?groups")).doesNotContain("FOLLOWER\",\"term").contains("\"b\"");
  }

  @Test
  @Tag("extended")
  void a_browser_shows_it() throws IOException, InterruptedException {
    Optional<Path> browser =
        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
            .map(path -> Path.of(path, "chromium"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(browser.isPresent(), "there is no chromium");
    List<String> command =
        new ArrayList<>(
            List.of(
                browser.get().toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--user-data-dir=" + directory.resolve("browser"),
                "--virtual-time-budget=3000",
                "--dump-dom"));
    if (System.getProperty("user.name").equals("root")) {
      command.add("--no-sandbox"); // without it, it does not start as root
    }
    command.add(address);
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String shown = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).isZero();
    assertThat(shown)
        .contains("live, as seen from a", "<h2>counter</h2>", ">leader</td>", ">follower</td>")
        .contains("What a has seen lately", " ago</time>")
        .containsPattern("Answers in\">[\\d.]+ ms<");
  }
}
