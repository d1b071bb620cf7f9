package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pekkoraft.admin.health.ServerFacts;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.cluster.member.HostReport;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.limits.Usage.Resource;
import io.pekkoraft.server.http.limits.UsageReport;
import io.pekkoraft.testkit.picture.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.Http;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the status page in Chromium, which must be on the path. Leaves a screenshot of each state
 * in {@code target/status-page}.
 */
@Tag("extended")
@Tag("machine")
class StatusPageBrowserTest {
  private static final Path SCREENSHOTS = Path.of("target/status-page");
  private static final long STORE_BYTES = 128 << 20;
  private static final String MARKUP = "<img src=x><b>bold</b>";

  /**
   * A script that returns the lowest contrast of any text against its background, as WCAG defines
   * contrast.
   */
  private static final String LOWEST_CONTRAST =
      """
      (() => {
        const light = colour => colour.match(/[\\d.]+/g).slice(0, 3).map(v => v / 255)
            .map(v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4)
            .reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0.05);
        const behind = e => getComputedStyle(e).backgroundColor.startsWith('rgba')
            ? behind(e.parentElement) : getComputedStyle(e).backgroundColor;
        return Math.min(...[...document.querySelectorAll('body *')].map(e => {
          const ratio = light(getComputedStyle(e).color) / light(behind(e));
          return Math.max(ratio, 1 / ratio);
        }));
      })()
      """;

  private final AtomicLong writes = new AtomicLong();
  private volatile long stored = 37 << 20;
  private volatile String problem = "";

  @TempDir Path directory;

  @Test
  void the_page_shows_each_state_of_a_group_from_healthy_to_down() throws IOException {
    Optional<Path> chromium = Browser.program();
    assumeTrue(chromium.isPresent(), "chromium is not on the path");
    Files.createDirectories(SCREENSHOTS);
    try (Systems systems = new Systems(directory, "a", "b", "c");
        Browser browser = new Browser(chromium.get())) {
      for (String id : List.of("a", "b", "c")) {
        ActorSystem<Void> system = systems.start(id, "");
        HostReport.set(system, this::withLimits);
        PekkoRaft.get(system).start("counter", new Counter());
      }
      ActorSystem<Void> a = systems.running("a");
      RaftMember counter = PekkoRaft.get(a).group("counter").orElseThrow();
      Systems.count(counter, "first");

      browser.open(serve(a, new StatusPage(a, List.of("counter", "orders"))));
      assertThat(awaitVerdict(browser, "Not started: writes fail (orders)", "application"))
          .contains("counter", "Committed entries", "Round trip")
          .doesNotContain("Keys in /kv");

      browser.open(serve(a, StatusPage.ofServer(a, "counter", this::facts)));
      Systems.await(
          "all three charts have a line",
          () -> {
            Systems.count(counter, "write " + writes.incrementAndGet());
            return browser
                .evaluate(
                    "[...document.querySelectorAll('path.line')].filter(line =>"
                        + " line.getAttribute('d').split('L').length > 4).length")
                .equals("3");
          });
      assertThat(awaitVerdict(browser, "Healthy", "healthy"))
          .contains(ProductVersion.get(), "127.0.0.1:" + systems.port("b"), "127.0.0.1:8081")
          .contains(
              "37 MiB", "12,345", "91 MiB left of 128 MiB", "2.5 ms", "Recent events on node a");
      assertThat(browser.evaluate("document.getElementById('legend').textContent"))
          .contains(
              browser
                  .evaluate(
                      "[...document.querySelectorAll('thead th')].slice(1).map(th =>"
                          + " th.textContent)")
                  .split(",", -1));

      stored = STORE_BYTES;
      assertThat(awaitVerdict(browser, "Memory is full: writes fail", "full"))
          .contains("full at 128 MiB")
          .containsOnlyOnce(Resource.STORE.advice());
      stored = 0;

      problem = MARKUP;
      assertThat(awaitVerdict(browser, "Writes succeed, but a, b and c need attention", "markup"))
          .containsOnlyOnce(MARKUP);
      problem = "";

      systems.kill("c");
      assertThat(awaitVerdict(browser, "2 of 3: one more loss stops writes", "one-down"))
          .contains("c is unavailable");

      systems.kill("b");
      assertThat(awaitVerdict(browser, "No leader: writes fail", "no-leader"))
          .contains("1 of 3 voters is available and 2 are needed");
      assertThat(browser.complaints()).isEmpty();

      systems.kill("a");
      assertThat(awaitVerdict(browser, "This node does not answer", "gone"))
          .contains("The figures below are from");
    }
  }

  @Test
  void the_page_summarizes_many_groups_and_shows_the_chosen_one() throws IOException {
    Optional<Path> chromium = Browser.program();
    assumeTrue(chromium.isPresent(), "chromium is not on the path");
    Files.createDirectories(SCREENSHOTS);
    List<String> names = IntStream.range(0, 30).mapToObj(i -> "tenant-" + i).toList();
    try (Systems systems = new Systems(directory, "a", "b");
        Browser browser = new Browser(chromium.get())) {
      for (String id : List.of("a", "b")) {
        PekkoRaft raft = PekkoRaft.get(systems.start(id, "pekko-raft.sleep.after = 1 s"));
        names.stream()
            .limit(id.equals("a") ? 30 : 18)
            .forEach(name -> raft.start(name, new Counter()));
      }
      ActorSystem<Void> a = systems.running("a");
      browser.open(serve(a, new StatusPage(a, names)) + "#tenant-3");
      assertThat(awaitVerdict(browser, "30 groups: 12 leaderless, 18 healthy", "many"))
          .contains("and 2 more", "tenant-3 Healthy");

      browser.evaluate("document.querySelector('#summary a').click()");
      Systems.await(
          "the first troubled group is shown",
          () ->
              browser
                  .evaluate("document.querySelector('#groups h2').innerText")
                  .startsWith("tenant-18"));
      assertThat(browser.complaints()).isEmpty();
    }
  }

  private Explanation withLimits(Explanation why) {
    Explanation limited =
        UsageReport.addTo(
            why,
            List.of(
                new Usage(Resource.STORE, stored, STORE_BYTES, stored >= STORE_BYTES, 0),
                new Usage(Resource.CONNECTIONS, 900, 1024, false, 0)));
    String other = problem;
    return other.isEmpty() ? limited : new Explanation(why.status().withReason(other));
  }

  private ServerFacts facts() {
    long count = writes.get();
    return new ServerFacts(
        Map.of(NodeId.of("a"), "127.0.0.1:8081"), 12_345, stored, count, count * 2.5);
  }

  private static String serve(ActorSystem<?> system, StatusPage page) {
    var bound = Http.get(system).newServerAt("127.0.0.1", 0).bind(page::handle);
    return "http://127.0.0.1:" + bound.toCompletableFuture().join().localAddress().getPort();
  }

  /**
   * Awaits a headline, checks the page at the widths of a phone and a desktop, and returns the
   * page's text.
   */
  private static String awaitVerdict(Browser browser, String headline, String name)
      throws IOException {
    Pattern titleAndHeading =
        Pattern.compile("(?s)(" + Pattern.quote(headline) + ") · .*?\\|\\1\\n.*");
    String[] shown = {""};
    Systems.await(
        headline,
        () -> {
          shown[0] = browser.evaluate("document.title + '|' + document.body?.innerText");
          return titleAndHeading.matcher(shown[0]).matches();
        });
    for (String scheme : List.of("light", "dark")) {
      for (int width : List.of(375, 1280)) {
        String view = name + "-" + width + "-" + scheme;
        browser.emulate(width, width < 1000 ? 1800 : 950, scheme);
        browser.screenshot(SCREENSHOTS.resolve(view + ".png"));
        assertThat(Integer.parseInt(browser.evaluate("document.documentElement.scrollWidth")))
            .as(view)
            .isLessThanOrEqualTo(width);
        assertThat(Double.parseDouble(browser.evaluate(LOWEST_CONTRAST)))
            .as(view)
            .isGreaterThan(4.5);
        int red =
            Integer.parseInt(
                browser.evaluate("getComputedStyle(document.body).backgroundColor.match(/\\d+/)"));
        assertThat(red < 128).as(view + " is dark").isEqualTo(scheme.equals("dark"));
      }
    }
    return shown[0];
  }
}
