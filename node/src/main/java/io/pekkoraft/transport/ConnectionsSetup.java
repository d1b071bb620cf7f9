package io.pekkoraft.transport;

import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.setup.Setup;

/** An actor system that was created with this has other connections than sockets. */
public final class ConnectionsSetup extends Setup {
  private final Connections connections;
  private final int port;
  private final Consumer<Function<Connection, Connection.Listener>> listen;

  /**
   * @param port by which others find it, at the host of its address
   * @param listen is told who takes connections of others, and says who hears of each
   */
  public ConnectionsSetup(
      Connections connections,
      int port,
      Consumer<Function<Connection, Connection.Listener>> listen) {
    this.connections = connections;
    this.port = port;
    this.listen = listen;
  }

  Connections connections() {
    return connections;
  }

  int port() {
    return port;
  }

  void listen(Function<Connection, Connection.Listener> acceptor) {
    listen.accept(acceptor);
  }
}
