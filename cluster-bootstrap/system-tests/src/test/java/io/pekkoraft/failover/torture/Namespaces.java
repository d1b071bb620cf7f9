package io.pekkoraft.failover.torture;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * A test network with one Linux network namespace per node. A hub namespace holds the bridge that
 * connects the nodes, and runs the fenced resource and the clients. The machine's own network is
 * not affected. Needs root.
 *
 * <p>Each node has two addresses. The other nodes use its peer address, which can be cut off or
 * changed. Clients use its client address, which is fixed and always reachable.
 *
 * <p>The network is private and its data is thrown away. So its processes need no secret, no token
 * and no {@code raft init}, unless a test calls {@link #setVariables}. Only the server reads the
 * variable for the last of these, so an application sets {@code pekko-raft.node.auto-init}.
 */
public final class Namespaces implements AutoCloseable {
  private static final String PREFIX = "pekkoraft-";
  private static final String NET = "10.77.0.";
  private static final String CLIENTS_NET = "10.78.0.";

  /**
   * The last part of each address has three digits, so that a line of the hosts file keeps its
   * length when the address changes.
   */
  private static final int FIRST_HOST = 100;

  private static final int MOVE_STEP = 10;
  private static final Path HOSTS_FILE = Path.of("/etc/hosts");
  private static final int PORT = 25520;
  private static final String UNUSED_MAC = "02:00:00:00:00:00";

  /** The hub's address, at which the nodes reach the fenced resource and the clients. */
  public static final String RESOURCE_HOST = NET + 254;

  private static final AtomicInteger NETWORKS = new AtomicInteger();

  private final String prefix =
      PREFIX + ProcessHandle.current().pid() + "-" + NETWORKS.incrementAndGet() + ".";
  private final String hub = prefix + "hub";

  private final List<String> ids;
  private final Map<String, Integer> hosts = new LinkedHashMap<>();
  private final List<String> resetting = new ArrayList<>();
  private final Path hostsFile;

  /** These are variables and not settings, because a release refuses keys that it does not know. */
  private Map<String, String> variables =
      Map.of("PEKKO_RAFT_TRUST_NETWORK", "on", "PEKKO_RAFT_AUTO_INIT", "on");

  private Namespaces(List<String> ids) throws IOException {
    this.ids = ids;
    ids.forEach(id -> hosts.put(id, FIRST_HOST + ids.indexOf(id)));
    this.hostsFile = Files.createTempFile(prefix, "hosts");
    Files.writeString(hostsFile, names(hosts));
  }

  /** Returns a hosts file with the nodes' names and the machine's own entries. */
  private static String names(Map<String, Integer> hosts) throws IOException {
    StringBuilder text = new StringBuilder();
    hosts.forEach((id, host) -> text.append(NET + host + " " + hostName(id) + "\n"));
    return text.append(Files.readString(HOSTS_FILE)).toString();
  }

  /** Like {@link #create}, but returns null if namespaces are not available. */
  public static @Nullable Namespaces createIfAllowed(List<String> ids) {
    try {
      return create(ids);
    } catch (IOException notAllowed) {
      return null;
    }
  }

  /** Like {@link #create}, but skips the test if namespaces are not available. */
  public static Namespaces createForTest(List<String> ids) {
    try {
      return create(ids);
    } catch (IOException notAllowed) {
      throw new TestAbortedException("no network namespaces here: " + notAllowed.getMessage());
    }
  }

  /**
   * @param ids the nodes' ids
   * @throws IOException if this process lacks the permission or the tools
   */
  public static Namespaces create(List<String> ids) throws IOException {
    removeLeftOvers();
    Namespaces namespaces = new Namespaces(ids);
    try {
      namespaces.addHub();
      for (String id : ids) {
        namespaces.add(id);
      }
      // Fail early if the command for cutting links does not work.
      namespaces.heal();
    } catch (IOException failed) {
      namespaces.close();
      throw failed;
    }
    return namespaces;
  }

  private void addHub() throws IOException {
    ip("netns add " + hub);
    ip("-n " + hub + " link add br0 type bridge");
    ip("-n " + hub + " addr add " + RESOURCE_HOST + "/24 dev br0");
    ip("-n " + hub + " addr add " + CLIENTS_NET + "254/24 dev br0");
    ip("-n " + hub + " link set br0 up");
    ip("-n " + hub + " link set lo up");
  }

  private void add(String id) throws IOException {
    String name = name(id);
    String peer = "veth-" + id;
    ip("netns add " + name);
    ip("-n " + name + " link add eth0 type veth peer name " + peer + " netns " + hub);
    ip("-n " + hub + " link set " + peer + " master br0 up");
    ip("-n " + name + " addr add " + host(id) + "/24 dev eth0");
    ip("-n " + name + " addr add " + hostForClients(id) + "/24 dev eth0");
    ip("-n " + name + " link set eth0 up");
    ip("-n " + name + " link set lo up");
  }

  private String name(String id) {
    return prefix + id;
  }

  /** Returns the node's current peer address. */
  public String host(String id) {
    return NET + hosts.get(id);
  }

  /** Returns the host name that resolves to the node's peer address inside the namespaces. */
  public static String hostName(String id) {
    return id + ".test";
  }

  /** Returns the node's client address, which cuts do not affect. */
  public String hostForClients(String id) {
    return CLIENTS_NET + (FIRST_HOST + ids.indexOf(id));
  }

  /** Moves the node and its host name to a new peer address, and removes the old address. */
  public void move(String id) throws IOException {
    ip("-n " + name(id) + " addr del " + host(id) + "/24 dev eth0");
    hosts.merge(id, MOVE_STEP, Integer::sum);
    ip("-n " + name(id) + " addr add " + host(id) + "/24 dev eth0");
    // Overwrite without truncating, so that a concurrent reader still finds every name.
    Files.writeString(hostsFile, names(hosts), StandardOpenOption.WRITE);
  }

  public Map<String, String> members() {
    Map<String, String> members = new LinkedHashMap<>();
    ids.forEach(id -> members.put(id, host(id) + ":" + PORT));
    return members;
  }

  /** Replaces the environment variables in the command prefixes that are returned from now on. */
  public void setVariables(Map<String, String> variables) {
    this.variables = variables;
  }

  /** Returns, for each node, the command prefix that runs a program in its namespace. */
  public Map<String, List<String>> around() {
    Map<String, List<String>> around = new LinkedHashMap<>();
    ids.forEach(id -> around.put(id, within(name(id))));
    return around;
  }

  /** Returns the command prefix that runs a program in the hub namespace. */
  public List<String> aroundResource() {
    return within(hub);
  }

  /**
   * Returns a command prefix that enters the namespace and mounts this network's hosts file over
   * {@code /etc/hosts}. Other processes do not see that mount, because {@code ip netns exec}
   * creates a mount namespace.
   */
  private List<String> within(String namespace) {
    String script = "mount --bind \"$0\" " + HOSTS_FILE + " && exec \"$@\"";
    List<String> words = new ArrayList<>(List.of("env"));
    variables.forEach((name, value) -> words.add(name + "=" + value));
    words.addAll(
        List.of("ip", "netns", "exec", namespace, "sh", "-c", script, hostsFile.toString()));
    return List.copyOf(words);
  }

  /** Drops all packets in one direction, by sending them to an unused MAC address. */
  public void cut(String from, String to) throws IOException {
    ip(
        "-n "
            + name(from)
            + " neigh replace "
            + host(to)
            + " lladdr "
            + UNUSED_MAC
            + " dev eth0 nud permanent");
  }

  /**
   * Randomly drops the given percentage of the packets between nodes.
   *
   * @throws IOException if iptables or its statistic module is not available
   */
  public void lose(int percent) throws IOException {
    for (String id : ids) {
      iptables(
          id,
          "-A INPUT -s %s0/24 -m statistic --mode random --probability 0.%02d -j DROP"
              .formatted(NET, percent));
    }
  }

  /**
   * Lets a firewall on the node answer all packets of the other nodes with resets.
   *
   * @throws IOException if iptables is not available
   */
  public void reset(String id) throws IOException {
    for (String other : ids) {
      if (!other.equals(id)) {
        iptables(id, "-A INPUT -p tcp -s " + host(other) + " -j REJECT --reject-with tcp-reset");
      }
    }
    resetting.add(id);
  }

  private void iptables(String id, String arguments) throws IOException {
    ip("netns exec " + name(id) + " iptables " + arguments);
  }

  /** Removes all cuts and resets. */
  public void heal() throws IOException {
    for (String id : resetting) {
      iptables(id, "-F INPUT");
    }
    resetting.clear();
    for (String id : ids) {
      ip("-n " + name(id) + " neigh flush dev eth0 nud permanent");
    }
  }

  @Override
  public void close() throws IOException {
    remove(prefix);
    Files.deleteIfExists(hostsFile);
  }

  /** Deletes the namespaces that killed test processes have left behind. */
  private static void removeLeftOvers() throws IOException {
    for (String name : names()) {
      if (name.startsWith(PREFIX)) {
        String pid = name.substring(PREFIX.length(), name.lastIndexOf('-'));
        if (ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
          ip("netns del " + name);
        }
      }
    }
  }

  private static void remove(String prefix) throws IOException {
    for (String name : names()) {
      if (name.startsWith(prefix)) {
        ip("netns del " + name);
      }
    }
  }

  /** Returns the names of all namespaces, which are the first words of the listing's lines. */
  private static List<String> names() throws IOException {
    return run(List.of("ip", "netns", "list")).lines().map(line -> line.split(" ", 2)[0]).toList();
  }

  private static void ip(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("ip"));
    command.addAll(List.of(arguments.split(" ", -1)));
    run(command);
  }

  private static String run(List<String> command) throws IOException {
    try {
      Program.Ended ended = Program.of(command).run();
      if (ended.exitCode() != 0) {
        throw new IOException(String.join(" ", command) + " failed: " + ended.output());
      }
      return ended.output();
    } catch (UncheckedIOException noSuchProgram) {
      throw noSuchProgram.getCause();
    }
  }
}
