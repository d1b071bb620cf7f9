package io.pekkoraft.server.http;

import static io.pekkoraft.server.http.request.Answers.now;
import static io.pekkoraft.server.http.request.Route.Part.BODY;
import static io.pekkoraft.server.http.request.Route.Part.CONDITIONS;
import static io.pekkoraft.server.http.request.Route.Part.IDEMPOTENCY_KEY;
import static io.pekkoraft.server.http.request.Route.admin;
import static io.pekkoraft.server.http.request.Route.probe;
import static io.pekkoraft.server.http.request.Route.read;
import static io.pekkoraft.server.http.request.Route.write;
import static org.apache.pekko.http.javadsl.model.HttpMethods.DELETE;
import static org.apache.pekko.http.javadsl.model.HttpMethods.GET;
import static org.apache.pekko.http.javadsl.model.HttpMethods.POST;
import static org.apache.pekko.http.javadsl.model.HttpMethods.PUT;

import io.pekkoraft.bootstrap.page.StatusPage;
import io.pekkoraft.server.http.admin.BackupRoute;
import io.pekkoraft.server.http.admin.HealthRoute;
import io.pekkoraft.server.http.admin.MembersRoute;
import io.pekkoraft.server.http.admin.SkipRoute;
import io.pekkoraft.server.http.admin.StatusRoutes;
import io.pekkoraft.server.http.keys.KeyReads;
import io.pekkoraft.server.http.keys.KeyWrites;
import io.pekkoraft.server.http.keys.LocalReads;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.request.Bodies;
import io.pekkoraft.server.http.request.RememberedAnswers;
import io.pekkoraft.server.http.request.RequestCheck;
import io.pekkoraft.server.http.request.Route;
import io.pekkoraft.server.http.request.Route.Call;
import io.pekkoraft.server.http.request.Route.Handler;
import io.pekkoraft.server.http.request.ServedNode;
import io.pekkoraft.server.http.request.WaitingRequests;
import io.pekkoraft.server.http.response.Problem;
import io.pekkoraft.server.http.structures.StructuresRoute;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.util.ByteString;

/** The server's routing table, with each route's parameters, access level and handler. */
final class Routes {
  private static final String KV = "/kv/";
  private static final String LOCAL = "/kv-local/";
  private static final String KEY_HINT =
      "A question mark in a key must be written %3F. Only keys at /map/MAP/KEY have conditions"
          + " (?if=) and expiry (?ttl=)";
  private static final String SNAPSHOT_HINT =
      "A snapshot belongs to one node and is safe to repeat: send the request without the header";
  private static final int MAX_UNEXPECTED_BODY_BYTES = 1024;

  /**
   * The memory that a backup request reserves. A backup is streamed from a file, so it needs only a
   * few buffers.
   */
  private static final int BACKUP_BUFFER_BYTES = 512 << 10;

  private final ServedNode node;
  private final Duration timeout;
  private final int maxValueBytes;
  private final Bodies bodies;
  private final KeyReads reads;
  private final KeyWrites writes;
  private final LocalReads local;
  private final StatusRoutes reports;
  private final HealthRoute health;
  private final MembersRoute members;
  private final StructuresRoute structures;
  private final RememberedAnswers remembered;
  private final List<Route> table;

  Routes(
      ServedNode node,
      Materializer materializer,
      int maxValueBytes,
      Duration timeout,
      boolean changesMembers,
      WaitingRequests waiting) {
    this.node = node;
    this.timeout = timeout;
    this.maxValueBytes = maxValueBytes;
    this.bodies = new Bodies(materializer, timeout);
    this.reads = new KeyReads(node, timeout, waiting);
    this.writes = new KeyWrites(node, materializer, maxValueBytes, timeout, bodies, waiting);
    this.local = new LocalReads(node);
    this.reports = new StatusRoutes(node);
    this.health = new HealthRoute(node, Adapter.toTyped(materializer.system()));
    this.members = new MembersRoute(node, timeout, changesMembers);
    this.structures =
        new StructuresRoute(node, timeout, waiting, Adapter.toTyped(materializer.system()));
    this.remembered = new RememberedAnswers(node, timeout);
    this.table =
        Stream.of(keyRoutes(), structureRoutes(), reportRoutes(), adminRoutes())
            .flatMap(List::stream)
            .toList();
  }

  private List<Route> keyRoutes() {
    return List.of(
        read(KV + "*", call -> reads.get(call.request(), call.after(KV), call.target().query()))
            .parameters("consistency")
            .hint(KEY_HINT),
        write(PUT, KV + "*", call -> writes.put(call.after(KV), call.request(), call.once()))
            .with(BODY)
            .hint(KEY_HINT),
        write(DELETE, KV + "*", call -> writes.delete(call.after(KV), call.once())).hint(KEY_HINT),
        write(POST, "/kv", call -> writes.putMany(call.request(), call.once())).with(BODY),
        write(DELETE, "/kv", call -> writes.deletePrefix(null, call.request(), call.once()))
            .parameters("prefix", "all"),
        read("/kv-local", call -> now(local.all(call.request()))).parameters("prefix"),
        read(LOCAL, call -> now(local.all(call.request()))).parameters("prefix"),
        read(LOCAL + "*", call -> now(local.one(call.after(LOCAL)))).hint(KEY_HINT));
  }

  private List<Route> structureRoutes() {
    Handler plain = call -> structure(call, ByteString.emptyByteString());
    Handler withValue =
        call ->
            bodies.readLarge(
                call.request(), maxValueBytes, writes.valueLimit(), body -> structure(call, body));
    Handler withStep =
        call ->
            bodies.readLarge(
                call.request(),
                Bodies.MAX_BYTES,
                "a body may have at most " + Bodies.MAX_BYTES + " bytes",
                body -> structure(call, body));
    return List.of(
        read("/map/*/*", plain).parameters("consistency"),
        write(PUT, "/map/*/*", withValue)
            .parameters("if", "epoch", "ttl")
            .with(CONDITIONS)
            .with(BODY),
        write(DELETE, "/map/*/*", plain).parameters("if", "epoch").with(CONDITIONS),
        read("/map/*", plain).parameters("prefix", "after"),
        write(POST, "/map/*", withStep).parameters("epoch").with(BODY),
        write(
                DELETE,
                "/map/*",
                call -> writes.deletePrefix(call.after("/map/"), call.request(), call.once()))
            .parameters("prefix", "all"),
        read("/watch/*", plain).parameters("prefix", "after", "cursor"),
        read("/counters/*", plain),
        write(POST, "/counters/*", plain).parameters("add"),
        read("/locks/*", plain),
        write(POST, "/locks/*", plain).parameters("owner", "ttl", "wait", "queue", "permits"),
        write(DELETE, "/locks/*", plain).parameters("owner", "token"));
  }

  private CompletionStage<HttpResponse> structure(Call call, ByteString body) {
    return structures.handle(call.request(), call.path(), call.once(), body);
  }

  private List<Route> reportRoutes() {
    return Stream.of(
            read("/", this::page).parameters("groups"),
            read("/status", call -> reports.status()),
            read("/why", call -> reports.why()),
            read("/metrics", call -> now(reports.metrics())),
            probe("/health", call -> health.get()),
            probe("/ready", call -> reports.ready()),
            probe("/alive", call -> reports.alive()))
        .map(route -> route.with(Route.Part.OTHER_PARAMETERS))
        .toList();
  }

  private CompletionStage<HttpResponse> page(Call call) {
    StatusPage page = node.page();
    return page == null ? now(notFound()) : page.handle(call.request());
  }

  private List<Route> adminRoutes() {
    Handler change = call -> changeMembers(call, new byte[0]);
    Handler withList =
        call ->
            bodies.read(
                call.request(),
                MembersRoute.MAX_BODY_BYTES,
                "a list of members may have at most " + MembersRoute.MAX_BODY_BYTES + " bytes",
                body -> changeMembers(call, body));
    Handler skip =
        call ->
            remembered.answer(
                call, new byte[0], () -> SkipRoute.handle(call.request(), node, timeout));
    Handler snapshot = call -> BackupRoute.handle(call.request(), call.path(), node);
    Handler backup =
        call -> {
          HttpResponse noRoom = RequestMemory.of(call.request()).reserve(BACKUP_BUFFER_BYTES);
          return noRoom == null ? snapshot.handle(call) : now(noRoom);
        };
    return List.of(
        read(MembersRoute.PATH, call -> members.handle(call.request(), call.path(), new byte[0])),
        admin(POST, MembersRoute.PATH, withList).with(BODY).with(IDEMPOTENCY_KEY),
        admin(DELETE, MembersRoute.ONE + "*", change).with(IDEMPOTENCY_KEY),
        admin(POST, MembersRoute.TRANSFER, change).parameters("to").with(IDEMPOTENCY_KEY),
        admin(POST, SkipRoute.PATH, skip).parameters("index", "hash").with(IDEMPOTENCY_KEY),
        admin(POST, BackupRoute.SNAPSHOT, snapshot).hint(SNAPSHOT_HINT),
        admin(GET, BackupRoute.BACKUP, backup).parameters("consistency"),
        admin(GET, "/record", call -> now(reports.record())));
  }

  private CompletionStage<HttpResponse> changeMembers(Call call, byte[] body) {
    return remembered.answer(call, body, () -> members.handle(call.request(), call.path(), body));
  }

  /**
   * Returns the routes for a path, one per method. The first matching pattern in the table wins.
   */
  List<Route> at(String path) {
    for (Route first : table) {
      if (first.isAt(path)) {
        return table.stream().filter(route -> route.path().equals(first.path())).toList();
      }
    }
    return List.of();
  }

  /** Runs the route's handler. Rejects a request with a body that the handler would ignore. */
  CompletionStage<HttpResponse> run(Route route, Call call) {
    if (route.takes(BODY) || call.request().entity().isKnownEmpty()) {
      return route.handler().handle(call);
    }
    String noBody = "this route takes no body; put parameters in the URL's query string";
    return bodies.read(
        call.request(),
        MAX_UNEXPECTED_BODY_BYTES,
        noBody,
        body ->
            RequestCheck.isBlank(body)
                ? route.handler().handle(call)
                : now(Problem.malformed(noBody)));
  }

  static HttpResponse notFound() {
    return Problem.notFound(
        "unknown path; the routes include /kv/KEY, /kv, /kv-local/KEY, /kv-local, /map/MAP/KEY,"
            + " /watch/MAP, /counters/NAME, /locks/NAME, /members, /status, /why, /record,"
            + " /ready, /alive, /health, /metrics");
  }
}
