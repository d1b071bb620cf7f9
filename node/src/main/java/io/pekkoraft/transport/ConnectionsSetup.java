package io.pekkoraft.transport;

import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.setup.Setup;

/** Makes an actor system use the given {@link Connections} instead of real sockets. */
public final class ConnectionsSetup extends Setup {
  private final Connections connections;
  private final int port;
  private final Consumer<Function<Connection, Connection.Listener>> listen;

  /**
   * @param port the port for direct connections, which other processes are told together with the
   *     actor system's host
   * @param listen receives the transport's acceptor, which returns a listener for each incoming
   *     connection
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
