package io.pekkoraft.journal.entities;

import static io.pekkoraft.journal.entities.EntitiesOnRocksDbTest.PATIENT;
import static io.pekkoraft.journal.entities.SimulatedEntities.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cluster.Systems;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.testkit.picture.Browser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.EventEnvelope;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code raft journal} and the status page on a client node with a stuck projection. */
class JournalToolsTest {
  private static final String ID = "Diary|<b>ann</b> & +";
  private static final String POISON = "<img src=x>\u001b[2J";

  @TempDir Path directory;

  private Systems systems;
  private ActorSystem<?> client;

  @BeforeEach
  void start() throws IOException {
    systems = new Systems(directory, "a");
    String settings = PATIENT + "pekko-raft.journal.partitions = 2\n";
    systems.start(
        "a",
        settings
            + "pekko-raft.backup { every = 2 s, directory = \"%s\" }"
                .formatted(Files.createDirectory(directory.resolve("backups"))));
    client = systems.start("client", settings + "pekko-raft.node { id = \"\", data-dir = \"\" }");
    RaftJournal.get(client).whenReady(LIMIT).toCompletableFuture().join();
    new Diary(client, ID.substring("Diary|".length()), RetentionCriteria.snapshotEvery(2, 2))
        .append("first", POISON)
        .join();
    new Note(client, "1").append("noted" + "x".repeat(400_000)).join();
    Supplier<Handler<EventEnvelope<String>>> handlers =
        () ->
            Handler.fromFunction(next ->
                next.event().equals(POISON)
                    ? failedFuture(new IOException(POISON))
                    : completedFuture(Done.done()));
    var source =
        EventSourcedProvider.<String>eventsByTag(client, RaftReadJournal.IDENTIFIER, "diaries");
    client.systemActorOf(
        RaftProjection.atLeastOnce(ProjectionId.of("totals", "all"), source, handlers).behavior(),
        "totals",
        Props.empty());
    Systems.await(
        "the projection is stuck", () -> look(page(), "projections").contains("\"stuck\":true"));
    Systems.await("there is a backup", () -> look(page(), "storage").contains("lastBackup"));
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  private StatusPage page() {
    return StatusPage.of(client, List::of);
  }

  private static String look(StatusPage page, String query) {
    var response = page.handle(HttpRequest.GET("/?journal=" + query)).toCompletableFuture().join();
    return ((HttpEntity.Strict) response.entity()).getData().utf8String();
  }

  private String raft(int exitCode, String... words) {
    List<String> arguments = new ArrayList<>(List.of("journal"));
    arguments.addAll(List.of(words));
    arguments.addAll(List.of("--member", client.address().toString()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int exit =
        RaftCommand.run(
            new Console(Map.of(), InputStream.nullInputStream(), out, out),
            arguments.toArray(String[]::new));
    String text = out.toString(UTF_8);
    assertThat(exit).as(text).isEqualTo(exitCode);
    assertThat(text).doesNotContain("\u001b");
    return text;
  }

  @Test
  @Tag("slow")
  void an_operator_finds_a_failing_event_skips_it_and_erases_its_entity() {
    for (String view : List.of("ids", "events", "snapshots", "state", "sizes")) {
      assertThat(look(page(), view + "&id=Note%7C1")).contains("does not show stored data");
    }
    assertThat(look(page(), "projections")).doesNotContain("ann", "img");
    assertThat(look(page().withStoredData(), "projections")).contains("ann", "img");

    assertThat(raft(0, "status")).contains("journal-1-of-2", "last backup: 2");
    assertThat(raft(0, "sizes")).containsPattern("Diary +2 +1 +0");
    assertThat(raft(0, "ids", "--limit", "1")).contains("Note|1", "there are more");
    assertThat(raft(0, "events", ID)).contains("first", "<img src=x>");
    assertThat(raft(0, "snapshots", ID, "--json")).contains("\"text\":\"first<img");
    assertThat(raft(0, "state", "Note|1")).contains("noted", "It is cut");
    assertThat(raft(1, "projections")).contains("is stuck at number 2 of " + ID);
    raft(0, "pause", "totals", "all");
    raft(0, "skip", "totals", "all", "--yes");
    assertThat(raft(0, "projections")).contains("paused", raft(0, "end", "--tag", "diaries"));
    assertThat(raft(1, "erase", ID)).contains("the answer was not yes");
    assertThat(raft(0, "erase", ID, "--yes"))
        .contains("erased from the stores and logs of a", "Earlier backups");
    assertThat(DataFileSearch.find(systems.data("a"), POISON)).isEmpty();
    raft(0, "erase", ID, "--yes");
    assertThat(raft(1, "erase", "Dairy|ann", "--yes"))
        .contains("not erased: the journal has no trace of Dairy|ann")
        .doesNotContain("erased from");
    assertThat(raft(0, "reset", "totals", "all", "--yes")).doesNotContain("is not paused");
    raft(0, "resume", "totals", "all");
    assertThat(raft(0, "projections")).contains("running", "none");
    assertThat(raft(0, "reset", "totals", "all", "--yes")).contains("is not paused");
    assertThat(raft(0, "snapshots", "--help")).containsPattern("Default:\\s+10\\.");
    assertThat(raft(0, "erase", "--help")).startsWith("usage: raft journal erase");
  }

  /** Needs Chromium on the path, and leaves screenshots in {@code target/status-page}. */
  @Test
  @Tag("extended")
  @Tag("machine")
  void the_status_page_escapes_stored_data_and_shows_it_only_if_enabled() throws IOException {
    Optional<Path> chromium = Browser.program();
    assumeTrue(chromium.isPresent(), "chromium is not on the path");
    try (Browser browser = new Browser(chromium.get())) {
      open(browser, page());
      assertThat(
              awaitText(
                  browser,
                  "A projection is stuck",
                  "journal-0-of-2",
                  "journal-1-of-2",
                  "Last backup"))
          .doesNotContain("ann", "Entities", "Commit rate");
      browser.evaluate("document.querySelector('#overview a').click()");
      awaitText(browser, "Commit rate");

      open(browser, page().withStoredData());
      awaitText(browser, "number 2 of " + ID);
      browser.evaluate(
          "document.querySelectorAll('#search button, #measure').forEach(it => it.click())");
      awaitText(browser, "Note|1", "pekko-raft-projection");
      browser.evaluate("document.querySelectorAll('#ids button')[1].click()");
      awaitText(browser, "tags: diaries", "first<img src=x>");
      assertThat(browser.evaluate("document.querySelectorAll('img, button b, h3 b').length"))
          .isEqualTo("0");
      Path screenshots = Files.createDirectories(Path.of("target/status-page"));
      for (int width : List.of(375, 1280)) {
        browser.emulate(width, width < 1000 ? 2100 : 1500, width < 1000 ? "dark" : "light");
        browser.screenshot(screenshots.resolve("journal-" + width + ".png"));
        assertThat(Integer.parseInt(browser.evaluate("document.documentElement.scrollWidth")))
            .isLessThanOrEqualTo(width);
      }

      open(
          browser,
          StatusPage.of(client, () -> IntStream.range(0, 10).mapToObj(i -> "group-" + i).toList()));
      awaitText(browser, "12 groups", "journal-1-of-2", "Last backup");
      assertThat(browser.complaints()).isEmpty();
    }
  }

  private void open(Browser browser, StatusPage page) {
    var bound = Http.get(client).newServerAt("127.0.0.1", 0).bind(page::handle);
    browser.open("http://127.0.0.1:" + bound.toCompletableFuture().join().localAddress().getPort());
  }

  private static String awaitText(Browser browser, String... parts) {
    return Waiting.await("the page shows " + List.of(parts))
        .atMost(LIMIT)
        .until(
            () -> browser.evaluate("document.body?.innerText"),
            text -> Stream.of(parts).allMatch(text::contains));
  }
}
