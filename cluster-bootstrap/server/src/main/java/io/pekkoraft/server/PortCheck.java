package io.pekkoraft.server;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;

/** Checks in advance that a port is free, so that startup does not fail halfway. */
public final class PortCheck {
  private PortCheck() {}

  /**
   * @param what the name of the listener, for the error message
   * @param key the setting that configures the port
   * @throws OperatorException if the port is in use, or the host is not a local address
   */
  static void require(String what, String key, String host, int port) {
    try {
      listen(host, port);
    } catch (BindException refused) {
      throw OperatorException.configuration(
          "the "
              + what
              + " cannot listen at "
              + host
              + ":"
              + port
              + " ("
              + key
              + "): "
              + refused.getMessage()
              + ". Is this node already running, or does another process use the port?");
    } catch (UnknownHostException unknown) {
      throw OperatorException.configuration(
          "the " + what + " cannot listen at '" + host + "' (" + key + "): unknown host.");
    } catch (IOException failed) {
      throw OperatorException.configuration(
          "the " + what + " cannot listen at " + host + ":" + port + " (" + key + "): " + failed);
    }
  }

  /** Returns whether the port is in use, or binding to it is not permitted. */
  public static boolean isTaken(String host, int port) throws IOException {
    try {
      listen(host, port);
      return false;
    } catch (BindException refused) {
      return true;
    }
  }

  private static void listen(String host, int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    }
  }
}
