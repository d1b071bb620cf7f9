package io.pekkoraft.transport;

import java.util.concurrent.Executor;

/**
 * All that a {@link TcpTransport} asks of the world. Everything that it hears, it hears on one
 * thread at a time, that of {@link #execute}.
 */
public interface Connections extends Executor {

  /**
   * Begins to connect. The listener hears how that ends, never within this call.
   *
   * @param host a name that is looked up now, or an address
   */
  Connection connect(String host, int port, Connection.Listener listener);

  /** True on the thread on which the transport hears everything. */
  boolean isHere();

  /**
   * Runs a task again and again, so long after the last time; what was missed while the process
   * stood still is not made up for.
   */
  void every(long intervalNanos, Runnable task);
}
