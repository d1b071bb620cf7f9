package io.pekkoraft.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports on loopback for processes that a test starts. They are below those that the system gives to
 * connections and to any process that asks for any port, so that nobody takes them meanwhile.
 */
public final class FreePorts {
  private static final int FIRST = 10_000;
  private static final int COUNT = 20_000;
  private static final int EACH_PROCESS = 97;

  /** Other processes of tests begin elsewhere. */
  private static int next = (int) (ProcessHandle.current().pid() * EACH_PROCESS % COUNT);

  private FreePorts() {}

  /** Each port is given once. */
  public static synchronized List<Integer> take(int count) {
    List<Integer> ports = new ArrayList<>();
    while (ports.size() < count) {
      int port = FIRST + next;
      next = (next + 1) % COUNT;
      if (isFree(port)) {
        ports.add(port);
      }
    }
    return ports;
  }

  public static int take() {
    return take(1).get(0);
  }

  /** Returns the first of so many that are one after the other. */
  public static int takeInARow(int count) {
    List<Integer> ports = take(count);
    return ports.get(count - 1) - ports.get(0) == count - 1 ? ports.get(0) : takeInARow(count);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
