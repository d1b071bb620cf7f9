package io.pekkoraft.cluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds free loopback ports for the processes of a test. The ports lie below the ephemeral range,
 * so the operating system does not assign them to other sockets before they are used.
 */
public final class FreePorts {
  private static final int FIRST = 10_000;
  private static final int COUNT = 20_000;
  private static final int EACH_PROCESS = 97;

  /**
   * The next port to try, as an offset from {@code FIRST}. The initial value depends on the process
   * id, so that concurrent JVMs try different ports.
   */
  private static int next = (int) (ProcessHandle.current().pid() * EACH_PROCESS % COUNT);

  private FreePorts() {}

  /** Returns free ports that earlier calls have not returned. */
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

  /** Returns the first of {@code count} consecutive free ports. */
  public static int takeConsecutive(int count) {
    List<Integer> ports = take(count);
    return ports.get(count - 1) - ports.get(0) == count - 1 ? ports.get(0) : takeConsecutive(count);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
