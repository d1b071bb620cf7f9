package io.pekkoraft.bootstrap.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.health.ConditionSurvey;
import io.pekkoraft.admin.health.NodesHealth;
import io.pekkoraft.admin.health.ServerFacts;
import io.pekkoraft.admin.json.Json;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.SystemServices;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Query;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.jspecify.annotations.Nullable;

/**
 * A live web page that shows the status of all members of some groups. Any process that has a
 * member of those groups can serve it. The server serves it at {@code /}, and an application adds
 * it to its own routes:
 *
 * <pre>{@code
 * StatusPage page = new StatusPage(system, List.of("counter"));
 * Route route = path("raft", () -> get(() -> handle(page::handle)));
 * }</pre>
 *
 * <p>The page shows the names and addresses of the members, but none of the groups' data unless you
 * call {@link #withStoredData}. It needs the dependency {@code pekko-http}, and loads nothing from
 * other sites.
 */
@StableApi
@DoNotInherit
public final class StatusPage {
  private static final String FILE = "status.html";

  /** The query parameter that requests the page's data. {@code groups=NAME} selects a group. */
  private static final String GROUPS = "groups";

  /** The query parameter that selects a view of the journal. */
  private static final String JOURNAL = "journal";

  /** The query parameter that requests the state of the application's nodes. */
  private static final String NODES = "nodes";

  private final GroupsView groups;
  private final boolean showsData;
  private final String html;
  private final String policy;
  private @Nullable JournalView journal;

  /** The latest health survey of the application's nodes. Concurrent viewers share it. */
  private @Nullable CompletableFuture<NodesHealth> survey;

  /**
   * Creates a page for the given groups. With more than ten groups, the page shows a summary and
   * the details of one group at a time.
   *
   * @param groups the names that were given to {@code PekkoRaft.start}
   */
  public StatusPage(ActorSystem<?> system, List<String> groups) {
    this(new GroupsView(system, fixed(groups), null));
  }

  /**
   * Creates a page for groups that come and go. The page also shows the groups of the replicated
   * journal. It shows the coordination group if that group runs in this process.
   *
   * @param groups called each time the page refreshes; must not block. An example is {@code
   *     PekkoRaft.get(system)::groupNames}
   */
  public static StatusPage of(ActorSystem<?> system, Supplier<List<String>> groups) {
    return new StatusPage(
        new GroupsView(system, () -> withSystemGroups(system, groups.get()), null));
  }

  private static List<String> withSystemGroups(ActorSystem<?> system, List<String> groups) {
    List<String> all = new ArrayList<>(groups);
    SystemServices.of(system).forEach(service -> all.addAll(service.usedGroups()));
    String coordination = system.settings().config().getString("pekko-raft.coordination.group");
    if (PekkoRaft.get(system).group(coordination).isPresent()) {
      all.add(coordination);
    }
    return all;
  }

  private static Supplier<List<String>> fixed(List<String> groups) {
    List<String> copy = List.copyOf(groups);
    return () -> copy;
  }

  /** Returns the server's page, which also shows the size of the stored data. */
  @InternalApi
  public static StatusPage ofServer(
      ActorSystem<?> system, String group, Supplier<ServerFacts> facts) {
    return new StatusPage(new GroupsView(system, () -> List.of(group), facts));
  }

  /**
   * Returns a page that also shows the replicated journal's persistence ids, events, snapshots and
   * durable states, the journal's size by entity type, and the failures of projections. The page
   * checks no permissions, so serve it only to users who may read all of that data. The page is
   * read-only.
   */
  public StatusPage withStoredData() {
    return new StatusPage(groups, true);
  }

  private StatusPage(GroupsView groups) {
    this(groups, false);
  }

  private StatusPage(GroupsView groups, boolean showsData) {
    this.showsData = showsData;
    this.groups = groups;
    this.html = read();
    this.policy =
        "default-src 'none'; connect-src 'self'; base-uri 'none'; frame-ancestors 'self';"
            + " img-src data:; script-src "
            + hashOf("script")
            + "; style-src "
            + hashOf("style");
  }

  private static String read() {
    try (InputStream in = Objects.requireNonNull(StatusPage.class.getResourceAsStream(FILE))) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Returns the Content-Security-Policy hash that allows the page's inline script or style. */
  private String hashOf(String element) {
    int begin = html.indexOf("<" + element + ">") + element.length() + 2;
    String content = html.substring(begin, html.indexOf("</" + element + ">", begin));
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(content.getBytes(UTF_8));
      return "'sha256-" + Base64.getEncoder().encodeToString(hash) + "'";
    } catch (NoSuchAlgorithmException everyJavaHasIt) {
      throw new IllegalStateException(everyJavaHasIt);
    }
  }

  /**
   * Answers a {@code GET} request, at whichever path the page is mounted. A member that does not
   * answer delays the response only briefly.
   */
  public CompletionStage<HttpResponse> handle(HttpRequest request) {
    String[] query = request.getUri().rawQueryString().orElse("").split("=", 2);
    if (query[0].equals(GROUPS)) {
      return groups
          .look(query.length > 1 ? query[1] : "")
          .thenApply(page -> {
            page.put("showsData", showsData);
            return json(page);
          });
    }
    if (query[0].equals(NODES)) {
      return surveyNodes()
          .thenApply(nodes -> {
            Map<String, Object> page = new HashMap<>(Map.of(NODES, nodes.fields()));
            nodes.verdict().ifPresent(verdict -> page.put("verdict", verdict.fields()));
            return json(page);
          });
    }
    if (query[0].equals(JOURNAL) && !groups.partitions().isEmpty()) {
      Query parameters = request.getUri().query();
      return journal()
          .look(parameters.getOrElse(JOURNAL, ""), parameters)
          .thenApply(StatusPage::json);
    }
    return CompletableFuture.completedFuture(
        HttpResponse.create()
            .withEntity(ContentTypes.TEXT_HTML_UTF8, html)
            .addHeader(RawHeader.create("Content-Security-Policy", policy)));
  }

  private synchronized CompletionStage<NodesHealth> surveyNodes() {
    if (survey == null || survey.isDone()) {
      ActorSystem<?> system = groups.system();
      survey =
          ConditionSurvey.from(system, system.address().toString(), ConditionSurvey.TIMEOUT)
              .toCompletableFuture();
    }
    return survey;
  }

  private synchronized JournalView journal() {
    if (journal == null) {
      journal = new JournalView(groups.system(), showsData);
    }
    return journal;
  }

  private static HttpResponse json(Map<String, Object> page) {
    return HttpResponse.create()
        .withEntity(ContentTypes.APPLICATION_JSON, Json.render(page))
        .addHeader(RawHeader.create("Cache-Control", "no-store"));
  }
}
