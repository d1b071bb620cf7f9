package io.pekkoraft.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.health.Health;
import io.pekkoraft.admin.health.HealthVerdict;
import io.pekkoraft.admin.health.HealthVerdict.Level;
import io.pekkoraft.admin.json.Json;
import io.pekkoraft.admin.members.Why;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Administers a server through its HTTP routes. */
public record HttpAdmin(NodeClient client) implements Admin {
  /** The timeout for requests whose duration grows with the size of the state. */
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(70);

  @Override
  public String address() {
    return client.address();
  }

  @Override
  public Optional<Admin> at(NodeStatus.Peer peer) {
    try {
      return Optional.of(new HttpAdmin(client.at(peer.http())));
    } catch (IllegalArgumentException noAddress) {
      return Optional.empty();
    }
  }

  private JsonFields get(String path) {
    return client.send(client.request(path)).json();
  }

  private JsonFields post(HttpRequest.Builder request, String body) {
    return client.send(request.POST(BodyPublishers.ofString(body))).json();
  }

  @Override
  public NodeStatus status() {
    return NodeStatus.of(get("/status"));
  }

  @Override
  public Why why() {
    JsonFields json = get("/why");
    String node = json.require("node").text("node");
    return new Why(
        node,
        json.has("summary")
            ? json.text("summary")
            : node + " has not started yet: " + json.text("reason"),
        json.texts("members"),
        json.texts("requests"),
        json.objects("refusedVotes", HttpAdmin::event),
        json.objects("changes", HttpAdmin::event));
  }

  private static Why.Event event(JsonFields json) {
    return new Why.Event(json.decimal("secondsAgo"), json.number("times"), json.text("what"));
  }

  @Override
  public Membership members() {
    return Membership.of(get("/members"));
  }

  /**
   * Returns the health of the whole group as this node judges it. Ignores the HTTP status, because
   * a 503 response also describes the group's health.
   */
  Health health() {
    Download answer = client.exchange(client.request("/health").build());
    JsonFields json = answer.json();
    if (!json.has("writable")) {
      throw NodeClient.failure(answer.status(), json);
    }
    Level level = json.text("level").equals("healthy") ? Level.HEALTHY : Level.DEGRADED;
    return new Health(
        new HealthVerdict(
            json.flag("writable") ? level : Level.FAILING,
            json.text("headline"),
            json.text("detail")),
        json.objects(
            "problems", one -> new Health.Problem(one.texts("members"), one.text("text"))));
  }

  @Override
  public String record() {
    return new String(client.send(client.request("/record")).bytes(), UTF_8);
  }

  @Override
  public Membership add(String id, boolean votes) {
    return Membership.of(
        post(client.request("/members"), Json.render(Map.of("id", id, "votes", votes))));
  }

  @Override
  public Membership remove(String id) {
    return Membership.of(
        client.send(client.request("/members/" + NodeClient.encoded(id)).DELETE()).json());
  }

  @Override
  public String transfer(String to) {
    String query = to.isEmpty() ? "" : "?to=" + NodeClient.encoded(to);
    return post(client.request("/transfer" + query), "")
        .require("leader")
        .object("leader")
        .text("id");
  }

  @Override
  public long snapshot() {
    return post(client.request("/snapshot").timeout(LONG_TIMEOUT), "")
        .require("index")
        .number("index");
  }

  @Override
  public BackupHeader backup(Path file, boolean stale, AtomicLong received) throws IOException {
    String target = stale ? "/backup?consistency=local" : "/backup";
    try (Download body = client.send(client.request(target).timeout(LONG_TIMEOUT))) {
      return BackupFile.save(body.counting(received), file);
    } catch (SnapshotDamagedException damaged) {
      throw RequestFailedException.refused(
          "Damaged", "the downloaded backup is incomplete or damaged: " + damaged.getMessage());
    }
  }
}
