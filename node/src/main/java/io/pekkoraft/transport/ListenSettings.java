package io.pekkoraft.transport;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/**
 * The settings in {@code pekko-raft.lane} for accepting direct connections.
 *
 * @param host the advertised host
 * @param port the advertised port; 0 for any free port
 * @param bindHost the host to bind to
 * @param bindPort the port to bind to; 0 to use {@code port}
 * @param bindHostKey the setting that supplied {@code bindHost}
 */
record ListenSettings(String host, int port, String bindHost, int bindPort, String bindHostKey) {
  private static final String SECTION = "pekko-raft.lane.";

  /**
   * @param section the configuration below {@code pekko-raft.lane}
   * @param arteryHost Artery's canonical host
   * @param arteryBindHost Artery's bind host
   */
  static ListenSettings of(Config section, String arteryHost, String arteryBindHost) {
    String host = section.getString("host");
    String bindHost = section.getString("bind-host");
    boolean isOwn = !bindHost.isEmpty() || host.isEmpty();
    return new ListenSettings(
        host.isEmpty() ? arteryHost : host,
        section.getInt("port"),
        !bindHost.isEmpty() ? bindHost : host.isEmpty() ? arteryBindHost : host,
        section.getInt("bind-port"),
        SECTION + (isOwn ? "bind-host" : "host"));
  }

  /**
   * Binds a server socket.
   *
   * @param before the listen address that this process had before its restart. If no port is
   *     configured, the port of that address is tried first
   * @throws IllegalStateException if binding fails; the message names the setting
   */
  ServerSocketChannel bind(@Nullable ListenAddress before) {
    int wanted = bindPort == 0 ? port : bindPort;
    if (wanted == 0 && before != null) {
      try {
        return bind(before.port());
      } catch (IOException taken) {
        // Fall back to any free port, which is then advertised.
      }
    }
    try {
      return bind(wanted);
    } catch (IOException cause) {
      throw refusal(wanted, cause);
    }
  }

  private ServerSocketChannel bind(int at) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      return channel.bind(new InetSocketAddress(bindHost, at));
    } catch (IOException | UnresolvedAddressException cause) {
      channel.close();
      throw cause instanceof IOException failed ? failed : new IOException("no such host", cause);
    }
  }

  /**
   * Builds the error for a failed bind. The message blames the port setting if another port on this
   * host can be bound, and the host setting otherwise.
   */
  private IllegalStateException refusal(int wanted, IOException cause) {
    boolean isHostValid;
    try {
      bind(0).close();
      isHostValid = wanted != 0;
    } catch (IOException again) {
      isHostValid = false;
    }
    String key = isHostValid ? SECTION + (bindPort == 0 ? "port" : "bind-port") : bindHostKey;
    return new IllegalStateException(
        "this process cannot listen for the others at "
            + bindHost
            + ":"
            + wanted
            + " ("
            + cause.getMessage()
            + "): correct "
            + key,
        cause);
  }

  /** Returns the port to advertise. */
  int announced(ServerSocketChannel bound) {
    return port == 0 ? bound.socket().getLocalPort() : port;
  }
}
