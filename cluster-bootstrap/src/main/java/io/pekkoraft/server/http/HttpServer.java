package io.pekkoraft.server.http;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.ServerBuilder;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.settings.ServerSettings;

/** Serves an {@link HttpApi} at a port. */
public final class HttpServer {
  /** A request has so long when the node stops; usually it takes a few milliseconds. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** Enough for two names of 1,024 bytes and a map's name, with every byte percent-encoded. */
  private static final int MAX_URI_LENGTH = 10 << 10;

  private HttpServer() {}

  /** Listens until the actor system's coordinated shutdown. */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, HttpApi api, HttpProtection protection, String host, int port) {
    int limit = ServerSettings.create(system.classicSystem()).getMaxConnections();
    Supplier<SSLEngine> engines = protection.engines();
    ServerBuilder plain = Http.get(system).newServerAt(host, port);
    return (engines == null
            ? plain
            : plain.enableHttps(ConnectionContext.httpsServer(engines::get)))
        .adaptSettings(
            settings ->
                settings(settings).withMaxConnections(2 * (limit + Connections.ANSWERED_BEYOND)))
        .bindFlow(new Connections(api, protection, limit).each())
        .thenApply(
            binding -> {
              CoordinatedShutdown.get(system)
                  .addTask(
                      // Before connections are closed, which cuts off what is under way.
                      CoordinatedShutdown.PhaseServiceUnbind(),
                      "pekko-raft-answer-http",
                      () -> api.end(GRACE).thenApply(nothing -> Done.done()));
              return binding.addToCoordinatedShutdown(GRACE, system);
            });
  }

  /** In code, because the answers would be wrong without them. */
  private static ServerSettings settings(ServerSettings configured) {
    return configured
        .withParserSettings(
            configured
                .getParserSettings()
                .withUriParsingMode(Uri.RELAXED)
                .withMaxUriLength(
                    Math.max(configured.getParserSettings().getMaxUriLength(), MAX_URI_LENGTH))
                // Pekko would log a header that it cannot parse, and a token with it.
                .withModeledHeaderParsing(false)
                .withIncludeSslSessionAttribute(true))
        .withRawRequestUriHeader(true)
        .withRemoteAddressAttribute(true)
        .withTransparentHeadRequests(true)
        .withParsingErrorHandler(ParsingProblems.class.getName())
        .withTerminationDeadlineExceededResponse(Problem.stopping());
  }
}
