package io.pekkoraft.transport;

import java.util.concurrent.Executor;

/**
 * The network and the timer that a {@link TcpTransport} uses. All callbacks run sequentially, on
 * the thread of {@link #execute}.
 */
public interface Connections extends Executor {

  /**
   * Starts connecting. The listener receives the result later, never during this call.
   *
   * @param host an IP address, or a host name that is resolved on each call
   */
  Connection connect(String host, int port, Connection.Listener listener);

  /** Returns whether the current thread is the transport's thread. */
  boolean isHere();

  /**
   * Runs a task repeatedly with a fixed delay. Executions that fall due while the process is paused
   * are skipped.
   */
  void every(long intervalNanos, Runnable task);
}
