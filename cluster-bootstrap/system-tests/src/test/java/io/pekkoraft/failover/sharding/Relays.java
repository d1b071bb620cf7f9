package io.pekkoraft.failover.sharding;

import io.pekkoraft.cluster.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A network on loopback that can cut a node off without root privileges. Each node has one TCP
 * relay for Artery and one for pekko-raft's direct connections. The node announces the relays'
 * ports, and listens on other ports to which the relays forward.
 *
 * <p>A cut is silent: the relays hold back all bytes and delay the closing of connections. They
 * deliver both when the cut heals, as TCP does. The ports of a process that has ended refuse
 * connections. Thread-safe.
 */
final class Relays implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private record Route(int announced, int bound) {
    Route() {
      this(FreePorts.take(), FreePorts.take());
    }
  }

  private record Node(Route artery, Route lane, List<ServerSocket> listeners) {}

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<String, ProcessHandle> processes = new HashMap<>();
  private String isolated = "";

  Relays(List<String> ids) {
    ids.forEach(id -> nodes.put(id, new Node(new Route(), new Route(), new ArrayList<>())));
  }

  /** The Artery address of each node, as {@code host:port}. */
  Map<String, String> addresses() {
    Map<String, String> addresses = new LinkedHashMap<>();
    nodes.forEach((id, node) ->
        addresses.put(id, LOOPBACK.getHostAddress() + ":" + node.artery().announced()));
    return addresses;
  }

  /** The settings that put the node behind its relays. */
  String settings(String id) {
    Node node = Objects.requireNonNull(nodes.get(id));
    return """
    pekko.remote.artery.bind.port = %d
    pekko-raft.lane { port = %d, bind-port = %d }
    """
        .formatted(node.artery().bound(), node.lane().announced(), node.lane().bound());
  }

  synchronized void started(String id, long pid) {
    ProcessHandle.of(pid)
        .ifPresent(process -> {
          processes.put(id, process);
          var unused = process.onExit().thenRun(this::update);
        });
    update();
  }

  /** Cuts all connections from and to the node, including future ones. */
  synchronized void isolate(String id) {
    isolated = id;
    update();
  }

  void heal() {
    isolate("");
  }

  @Override
  public synchronized void close() {
    processes.clear();
    heal();
  }

  private synchronized void update() {
    nodes.forEach((id, node) -> {
      ProcessHandle process = processes.get(id);
      // An isolated node must look silent, so its relays do not refuse connections.
      boolean accepts = id.equals(isolated) || (process != null && process.isAlive());
      if (!accepts) {
        node.listeners().forEach(Relays::stopListening);
        node.listeners().clear();
      } else if (node.listeners().isEmpty()) {
        node.listeners().add(listen(id, node.artery()));
        node.listeners().add(listen(id, node.lane()));
      }
    });
    notifyAll();
  }

  private ServerSocket listen(String id, Route route) {
    try {
      ServerSocket listener = new ServerSocket(route.announced(), 50, LOOPBACK);
      inBackground(() -> {
        while (true) {
          Socket caller = listener.accept();
          inBackground(() -> relay(caller, id, route.bound()));
        }
      });
      return listener;
    } catch (IOException taken) {
      throw new UncheckedIOException(taken);
    }
  }

  private void relay(Socket caller, String to, int port) throws IOException, InterruptedException {
    try (caller) {
      // If the calling process cannot be identified, the connection is closed. That process has
      // usually exited, and otherwise it reconnects.
      Optional<String> from = SocketOwner.ofOtherEnd(caller, processes());
      if (from.isPresent()) {
        List<String> link = List.of(from.get(), to);
        awaitUncut(link);
        try (Socket called = new Socket(LOOPBACK, port)) {
          inBackground(() -> carry(called, caller, link));
          carry(caller, called, link);
        }
      }
    }
  }

  private synchronized Map<String, ProcessHandle> processes() {
    return Map.copyOf(processes);
  }

  private void carry(Socket from, Socket to, List<String> link)
      throws IOException, InterruptedException {
    try (to) {
      try {
        to.setTcpNoDelay(true);
        byte[] bytes = new byte[64 * 1024];
        for (int count; (count = from.getInputStream().read(bytes)) > 0; ) {
          awaitUncut(link);
          to.getOutputStream().write(bytes, 0, count);
        }
      } finally {
        awaitUncut(link);
      }
    }
  }

  private synchronized void awaitUncut(List<String> link) throws InterruptedException {
    while (link.contains(isolated)) {
      wait();
    }
  }

  private static void stopListening(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private static void inBackground(Task task) {
    Thread thread =
        new Thread(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException closed) {
                // Ignored, because the nodes themselves notice that a connection has ended.
              }
            },
            "relay");
    thread.setDaemon(true);
    thread.start();
  }
}
