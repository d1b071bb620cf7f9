package io.pekkoraft.server.demo;

import io.pekkoraft.cli.admin.NodeClient;
import io.pekkoraft.cli.admin.NodeStatus;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.server.PortCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the data directories and ports that a demo cluster needs, but that another process is
 * using.
 *
 * @param what descriptions of the directories and ports that are in use
 * @param nodes the nodes that use them and answered a status request
 */
record ResourcesInUse(List<String> what, List<NodeStatus> nodes) {

  /** Finds the data directories that are in use. */
  static ResourcesInUse data(Path data) throws IOException {
    List<Path> used = DataFiles.inUse(data);
    if (used.isEmpty()) {
      return new ResourcesInUse(List.of(), List.of());
    }
    return new ResourcesInUse(
        used.stream().map(Path::toString).toList(),
        answering(listed(data)).stream()
            .filter(node -> used.contains(data.resolve(node.node())))
            .toList());
  }

  /**
   * Checks all data directories and ports that a cluster needs.
   *
   * @param count the number of nodes in the cluster
   */
  static ResourcesInUse any(RunClusterCommand options, int count) throws IOException {
    ResourcesInUse data = data(options.data);
    List<String> what = new ArrayList<>(data.what());
    List<NodeClient> servers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int port = options.port + i;
      int httpPort = options.httpPort + i;
      if (PortCheck.isTaken(ClusterFileWriter.HOST, port)) {
        what.add("port " + port);
      }
      if (PortCheck.isTaken(ClusterFileWriter.HOST, httpPort)) {
        what.add("port " + httpPort);
        servers.add(new NodeClient(ClusterFileWriter.HOST + ":" + httpPort));
      }
    }
    List<NodeStatus> nodes = new ArrayList<>(data.nodes());
    for (NodeStatus node : answering(servers)) {
      if (nodes.stream().noneMatch(known -> known.pid() == node.pid())) {
        nodes.add(node);
      }
    }
    return new ResourcesInUse(what, nodes);
  }

  /** Returns advice on how to stop the processes that use the directories or ports. */
  String remedy() {
    String pids =
        nodes.stream()
            .filter(node -> node.pid() > 0)
            .map(node -> " " + node.pid())
            .collect(Collectors.joining());
    return "press Ctrl-C in their terminals" + (pids.isEmpty() ? "" : ", or: kill" + pids);
  }

  private static Collection<NodeClient> listed(Path data) {
    try {
      return ClusterFile.read(data.resolve(ClusterFile.NAME)).values();
    } catch (IOException unknown) {
      return List.of();
    }
  }

  private static List<NodeStatus> answering(Collection<NodeClient> clients) {
    return clients.stream().map(NodeClient::status).flatMap(Optional::stream).toList();
  }
}
