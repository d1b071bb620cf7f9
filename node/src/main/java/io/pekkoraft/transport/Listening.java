package io.pekkoraft.transport;

import com.typesafe.config.Config;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/**
 * Where a process is to listen for connections, as {@code pekko-raft.lane} says.
 *
 * @param host where others find it
 * @param port 0: any free one
 * @param bindHost where it listens
 * @param bindPort 0: {@code port}
 * @param bindHostKey the setting that {@code bindHost} is from
 */
record Listening(String host, int port, String bindHost, int bindPort, String bindHostKey) {
  private static final String SECTION = "pekko-raft.lane.";

  /**
   * @param section the section of that name
   * @param arteryHost where others find Artery
   * @param arteryBindHost where Artery listens
   */
  static Listening of(Config section, String arteryHost, String arteryBindHost) {
    String host = section.getString("host");
    String bindHost = section.getString("bind-host");
    boolean isOwn = !bindHost.isEmpty() || host.isEmpty();
    return new Listening(
        host.isEmpty() ? arteryHost : host,
        section.getInt("port"),
        !bindHost.isEmpty() ? bindHost : host.isEmpty() ? arteryBindHost : host,
        section.getInt("bind-port"),
        SECTION + (isOwn ? "bind-host" : "host"));
  }

  /**
   * Begins to listen.
   *
   * @param before where it listened before its last restart: that port is taken again if any will
   *     do
   * @throws IllegalStateException if it cannot; the message names the key
   */
  ServerSocketChannel bind(@Nullable ListenAddress before) {
    int wanted = bindPort == 0 ? port : bindPort;
    if (wanted == 0 && before != null) {
      try {
        return bind(before.port());
      } catch (IOException taken) {
        // Others are told of the new one.
      }
    }
    try {
      return bind(wanted);
    } catch (IOException unfit) {
      throw refusal(wanted, unfit);
    }
  }

  private ServerSocketChannel bind(int at) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open();
    try {
      return channel.bind(new InetSocketAddress(bindHost, at));
    } catch (IOException | UnresolvedAddressException unfit) {
      channel.close();
      throw unfit instanceof IOException failed ? failed : new IOException("no such host", unfit);
    }
  }

  /** It is the port's fault if another one at this host would do. */
  private IllegalStateException refusal(int wanted, IOException unfit) {
    boolean hostIsFit;
    try {
      bind(0).close();
      hostIsFit = wanted != 0;
    } catch (IOException again) {
      hostIsFit = false;
    }
    String key = hostIsFit ? SECTION + (bindPort == 0 ? "port" : "bind-port") : bindHostKey;
    return new IllegalStateException(
        "this process cannot listen for the others at "
            + bindHost
            + ":"
            + wanted
            + " ("
            + unfit.getMessage()
            + "): correct "
            + key,
        unfit);
  }

  /** What others are told. */
  int announced(ServerSocketChannel bound) {
    return port == 0 ? bound.socket().getLocalPort() : port;
  }
}
