package io.pekkoraft.server.http;

import io.pekkoraft.server.http.limits.NodeLimits;
import io.pekkoraft.server.http.limits.RequestMemory;
import io.pekkoraft.server.http.limits.Usage;
import io.pekkoraft.server.http.response.ConnectionDroppedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.http.scaladsl.Http;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.TLSClosing;
import org.apache.pekko.stream.TLSProtocol.SessionBytes;
import org.apache.pekko.stream.TLSProtocol.SslTlsInbound;
import org.apache.pekko.stream.TLSProtocol.SslTlsOutbound;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.javadsl.TLS;
import org.apache.pekko.stream.javadsl.TLSPlacebo;
import org.apache.pekko.stream.javadsl.Tcp;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Accepts sockets, and puts TLS and Pekko's HTTP layer on each. Pekko's own binding does the same,
 * but has two drawbacks. It does not allow inserting the stage {@link UnparsedInput}, which limits
 * the memory of bytes that have not been parsed yet. And its connection limit does not count
 * sockets that are waiting to be closed.
 */
final class Listener {
  private static final Duration LAST_ANSWERS = Duration.ofMillis(100);

  private final ActorSystem system;
  private final ServerSettings settings;
  private final @Nullable Supplier<SSLEngine> engines;
  private final ConnectionTable connections;
  private final NodeLimits limits;
  private final BidiFlow<SslTlsInbound, HttpRequest, HttpResponse, SslTlsOutbound, NotUsed> layer;

  /** One future for each open socket, which completes when the socket's output ends. */
  private final Map<Object, CompletableFuture<Void>> sockets = new ConcurrentHashMap<>();

  private final SharedKillSwitch noMoreRequests = KillSwitches.shared("no-more-requests");

  /**
   * @param settings the HTTP settings, whose connection limit caps the number of open sockets
   * @param engines creates the TLS engine for each connection; null if TLS is off
   */
  Listener(
      ActorSystem system,
      ServerSettings settings,
      @Nullable Supplier<SSLEngine> engines,
      ConnectionTable connections,
      NodeLimits limits) {
    this.system = system;
    this.settings = settings;
    this.engines = engines;
    this.connections = connections;
    this.limits = limits;
    this.layer =
        httpLayer().reversed(); // built only once, because creating Pekko's HTTP parser is slow
  }

  CompletionStage<Tcp.ServerBinding> bind(String host, int port) {
    return Tcp.get(system)
        .bind(
            host,
            port,
            settings.getBacklog(),
            settings.getSocketOptions(),
            true,
            Optional.of(settings.getTimeouts().idleTimeout())
                .filter(idle -> idle.isFinite())
                .map(idle -> Duration.ofNanos(idle.toNanos())))
        .to(Sink.foreach(this::accept))
        .run(system);
  }

  /**
   * Closes each connection after its current response. Completes when all are closed, or shortly
   * after the grace period.
   */
  CompletionStage<Done> close(Duration grace) {
    noMoreRequests.shutdown();
    return allClosed(grace)
        .thenCompose(done -> {
          connections.abandonRequests();
          return allClosed(LAST_ANSWERS);
        });
  }

  private CompletionStage<Done> allClosed(Duration longest) {
    return CompletableFuture.allOf(sockets.values().toArray(CompletableFuture[]::new))
        .thenApply(closed -> Done.done())
        .completeOnTimeout(Done.done(), longest.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void accept(Tcp.IncomingConnection socket) {
    SharedKillSwitch drop = KillSwitches.shared("drop");
    Runnable close = () -> drop.abort(new ConnectionDroppedException("no room for this client"));
    ConnectionSlots.Slot slot =
        sockets.size() < settings.getMaxConnections() ? connections.open(close).orElse(null) : null;
    if (slot == null) {
      limits.refuse(Usage.Resource.CONNECTIONS);
      socket.handleWith(
          Flow.fromSinkAndSource(
              Sink.cancelled(),
              Source.failed(new ConnectionDroppedException("too many connections"))),
          system);
      return;
    }
    UnparsedInput unparsed = new UnparsedInput(limits, close);
    Flow<HttpRequest, HttpResponse, ?> answers =
        Flow.of(HttpRequest.class)
            .map(request ->
                unparsed.parsed(request).addAttribute(RequestMemory.DROP_CONNECTION, close))
            .via(noMoreRequests.flow())
            .mapAsync(1, request -> connections.answer(slot, request));
    Flow<SslTlsInbound, SslTlsOutbound, ?> http = Flow.fromGraph(unparsed).via(layer.join(answers));
    CompletableFuture<Void> input = new CompletableFuture<>();
    CompletableFuture<Void> output = new CompletableFuture<>();
    Object ticket = new Object();
    sockets.put(ticket, output);
    var unused =
        output
            .thenRun(unparsed::parserEnded)
            .runAfterBoth(
                input,
                () -> {
                  slot.closed();
                  sockets.remove(ticket);
                });
    socket.handleWith(
        completing(input)
            .via(drop.flow())
            .via(tls().reversed().join(http))
            .via(drop.flow())
            .map(bytes -> {
              slot.wrote();
              return bytes;
            })
            .via(completing(output)),
        system);
  }

  private static Flow<ByteString, ByteString, ?> completing(CompletableFuture<Void> atEnd) {
    return Flow.of(ByteString.class)
        .watchTermination((nothing, end) ->
            end.whenCompleteAsync((done, failure) -> atEnd.complete(null), Runnable::run));
  }

  private BidiFlow<SslTlsOutbound, ByteString, ByteString, SslTlsInbound, NotUsed> tls() {
    if (engines != null) {
      return TLS.create(engines, TLSClosing.eagerClose());
    }
    return BidiFlow.fromFlows(
            Flow.of(SslTlsOutbound.class),
            Flow.of(SessionBytes.class).map(bytes -> (SslTlsInbound) bytes))
        .atop(TLSPlacebo.getInstance());
  }

  /**
   * Uses the Scala API, because the Java API cannot mark a connection as secure. The cast is safe,
   * since both APIs use the same model objects.
   */
  @SuppressWarnings("unchecked")
  private BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed> httpLayer() {
    BidiFlow<?, ?, ?, ?, NotUsed> layer =
        Http.apply(system)
            .serverLayer(
                (org.apache.pekko.http.scaladsl.settings.ServerSettings) settings,
                scala.Option.empty(),
                system.log(),
                engines != null)
            .asJava();
    return (BidiFlow<HttpResponse, SslTlsOutbound, SslTlsInbound, HttpRequest, NotUsed>) layer;
  }
}
