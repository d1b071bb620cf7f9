package io.pekkoraft.server.http;

import io.pekkoraft.server.http.security.HttpProtection;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.javadsl.Tcp.ServerBinding;

/** Serves an {@link HttpApi} at a port. */
public final class HttpServer {
  /** The time that pending requests get to finish at shutdown. Most need a few milliseconds. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /**
   * The maximum length of a URI. It is enough for a map's name and two parameters of 1,024 bytes
   * each, such as {@code prefix} and {@code after}, even if every byte is percent-encoded.
   */
  private static final int MAX_URI_LENGTH = 10 << 10;

  private HttpServer() {}

  /** Listens until the actor system's coordinated shutdown. */
  public static CompletionStage<ServerBinding> bind(
      ActorSystem<?> system, HttpApi api, HttpProtection protection, String host, int port) {
    ServerSettings configured = ServerSettings.create(system.classicSystem());
    int limit = configured.getMaxConnections();
    Listener listener =
        new Listener(
            system.classicSystem(),
            settings(configured).withMaxConnections(limit + 2 * ConnectionSlots.BEYOND),
            protection.engines(),
            new ConnectionTable(api, protection, limit),
            api.limits());
    return listener
        .bind(host, port)
        .thenApply(binding -> {
          CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
          shutdown.addTask(
              // This phase runs before the connections are closed. Closing them first would
              // abort pending requests.
              CoordinatedShutdown.PhaseServiceUnbind(),
              "pekko-raft-answer-http",
              () -> binding.unbind().thenCombine(api.end(GRACE), (one, other) -> Done.done()));
          shutdown.addTask(
              CoordinatedShutdown.PhaseServiceRequestsDone(),
              "pekko-raft-close-http",
              () -> listener.close(GRACE));
          return binding;
        });
  }

  /**
   * Applies the settings that the server needs in order to respond correctly. They are set in code
   * so that no configuration can change them.
   */
  private static ServerSettings settings(ServerSettings configured) {
    return configured
        .withParserSettings(
            configured
                .getParserSettings()
                .withUriParsingMode(Uri.RELAXED)
                .withMaxUriLength(
                    Math.max(configured.getParserSettings().getMaxUriLength(), MAX_URI_LENGTH))
                // With header parsing on, Pekko would log a header that it cannot parse, which
                // could leak an access token.
                .withModeledHeaderParsing(false)
                .withIncludeSslSessionAttribute(true))
        .withRawRequestUriHeader(true)
        .withTransparentHeadRequests(true)
        .withParsingErrorHandler(ParsingProblems.class.getName());
  }
}
