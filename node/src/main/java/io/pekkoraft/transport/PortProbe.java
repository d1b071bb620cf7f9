package io.pekkoraft.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * Tells a process that is gone from one that only does not answer. The operating system accepts
 * connections on Artery's port even if the process is frozen, or cannot reach the asker in return.
 */
public final class PortProbe {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private PortProbe() {}

  /**
   * Opens a connection, and closes it without sending anything.
   *
   * @param process an Artery address, as {@code pekko://system@host:port}
   * @return a stage that says whether the connection was accepted
   */
  public static CompletionStage<Boolean> accepts(ActorSystem<?> system, String process) {
    Address address = AddressFromURIString.parse(process);
    String host = address.getHost().orElse("");
    int port = address.getPort().orElse(0);
    ConnectionsSetup given = system.settings().setup().get(ConnectionsSetup.class).orElse(null);
    if (given != null) {
      return accepts(system, given.connections(), host, port);
    }
    Executor blocking =
        system
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig("pekko-raft.blocking-dispatcher"));
    return CompletableFuture.supplyAsync(() -> accepts(host, port), blocking);
  }

  /** Does not use {@link Sockets}, which exist only if direct connections are enabled. */
  private static boolean accepts(String host, int port) {
    try (var socket = new java.net.Socket(java.net.Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, port), (int) TIMEOUT.toMillis());
      return true;
    } catch (IOException gone) {
      return false;
    }
  }

  private static CompletionStage<Boolean> accepts(
      ActorSystem<?> system, Connections network, String host, int port) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    Connection.Listener listener =
        new Connection.Listener() {
          @Override
          public void opened() {
            result.complete(true);
          }

          @Override
          public void arriving() {}

          @Override
          public void received(ByteBuffer frame) {}

          @Override
          public void closed(String reason) {
            result.complete(false);
          }
        };
    network.execute(() -> {
      Connection connection = network.connect(host, port, listener);
      var unused = result.thenRun(() -> network.execute(connection::close));
    });
    system
        .scheduler()
        .scheduleOnce(TIMEOUT, () -> result.complete(false), system.executionContext());
    return result;
  }
}
