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
 * A network namespace for each of a few nodes, joined by a bridge in a further one, where the
 * resource and the clients are: nothing of it touches the machine's own network. Needs root.
 *
 * <p>Each node has an address for the other nodes, which can be cut off from theirs, and can
 * change, and one for clients, which stays and is always reached.
 */
public final class Namespaces implements AutoCloseable {
  private static final String PREFIX = "pekkoraft-";
  private static final String NET = "10.77.0.";
  private static final String CLIENTS_NET = "10.78.0.";

  /** Of three digits, as all that follow: an entry of the hosts file keeps its length. */
  private static final int FIRST_HOST = 100;

  private static final int FURTHER = 10;
  private static final Path HOSTS_FILE = Path.of("/etc/hosts");
  private static final int PORT = 25520;
  private static final String NOBODY = "02:00:00:00:00:00";

  /** Where the resource and the clients are, for the nodes. */
  public static final String RESOURCE_HOST = NET + 254;

  private static final AtomicInteger NETWORKS = new AtomicInteger();

  private final String prefix =
      PREFIX + ProcessHandle.current().pid() + "-" + NETWORKS.incrementAndGet() + ".";
  private final String hub = prefix + "hub";

  private final List<String> ids;
  private final Map<String, Integer> hosts = new LinkedHashMap<>();
  private final Path hostsFile;

  private Namespaces(List<String> ids) throws IOException {
    this.ids = ids;
    ids.forEach(id -> hosts.put(id, FIRST_HOST + ids.indexOf(id)));
    this.hostsFile = Files.createTempFile(prefix, "hosts");
    Files.writeString(hostsFile, names(hosts));
  }

  /** The machine's own names, and those of the nodes. */
  private static String names(Map<String, Integer> hosts) throws IOException {
    StringBuilder text = new StringBuilder();
    hosts.forEach((id, host) -> text.append(NET + host + " " + hostName(id) + "\n"));
    return text.append(Files.readString(HOSTS_FILE)).toString();
  }

  /** As {@link #create}; null where that is not possible. */
  public static @Nullable Namespaces createIfAllowed(List<String> ids) {
    try {
      return create(ids);
    } catch (IOException notAllowed) {
      return null;
    }
  }

  /** As {@link #create}; the test does not run where that is not possible. */
  public static Namespaces createForTest(List<String> ids) {
    try {
      return create(ids);
    } catch (IOException notAllowed) {
      throw new TestAbortedException("no network namespaces here: " + notAllowed.getMessage());
    }
  }

  /**
   * @param ids of the nodes
   * @throws IOException saying why, if this process may not, or lacks the tools
   */
  public static Namespaces create(List<String> ids) throws IOException {
    removeLeftOvers();
    Namespaces namespaces = new Namespaces(ids);
    try {
      namespaces.addHub();
      for (String id : ids) {
        namespaces.add(id);
      }
      // Needs what cutting will need.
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

  /** The address of a node at present, for the others. */
  public String host(String id) {
    return NET + hosts.get(id);
  }

  /** The name of that address, which processes of the nodes know. */
  public static String hostName(String id) {
    return id + ".test";
  }

  /** Where the clients reach the node, whatever is cut. */
  public String hostForClients(String id) {
    return CLIENTS_NET + (FIRST_HOST + ids.indexOf(id));
  }

  /** Gives the name of a node another address; nobody answers at the old one any more. */
  public void move(String id) throws IOException {
    ip("-n " + name(id) + " addr del " + host(id) + "/24 dev eth0");
    hosts.merge(id, FURTHER, Integer::sum);
    ip("-n " + name(id) + " addr add " + host(id) + "/24 dev eth0");
    // Over the old text, of the same length: a concurrent reader finds every name.
    Files.writeString(hostsFile, names(hosts), StandardOpenOption.WRITE);
  }

  public Map<String, String> members() {
    Map<String, String> members = new LinkedHashMap<>();
    ids.forEach(id -> members.put(id, host(id) + ":" + PORT));
    return members;
  }

  /** What to start the nodes by. */
  public Map<String, List<String>> around() {
    Map<String, List<String>> around = new LinkedHashMap<>();
    ids.forEach(id -> around.put(id, within(name(id))));
    return around;
  }

  /** What to start the resource by. */
  public List<String> aroundResource() {
    return within(hub);
  }

  /** What {@code ip netns exec} starts has mounts of its own. */
  private List<String> within(String namespace) {
    String script = "mount --bind \"$0\" " + HOSTS_FILE + " && exec \"$@\"";
    return List.of("ip", "netns", "exec", namespace, "sh", "-c", script, hostsFile.toString());
  }

  /**
   * From now on nothing that one node sends arrives at the other: it goes to an address of the
   * network card that nobody has.
   */
  public void cut(String from, String to) throws IOException {
    ip(
        "-n "
            + name(from)
            + " neigh replace "
            + host(to)
            + " lladdr "
            + NOBODY
            + " dev eth0 nud permanent");
  }

  /**
   * From now on so much of what nodes send each other is lost, by chance.
   *
   * @throws IOException saying why, if this machine has no iptables for it
   */
  public void lose(int percent) throws IOException {
    for (String id : ids) {
      run(
          List.of(
              "ip",
              "netns",
              "exec",
              name(id),
              "iptables",
              "-A",
              "INPUT",
              "-s",
              NET + "0/24",
              "-m",
              "statistic",
              "--mode",
              "random",
              "--probability",
              "0.%02d".formatted(percent),
              "-j",
              "DROP"));
    }
  }

  /** Everything arrives again. */
  public void heal() throws IOException {
    for (String id : ids) {
      ip("-n " + name(id) + " neigh flush dev eth0 nud permanent");
    }
  }

  @Override
  public void close() throws IOException {
    remove(prefix);
    Files.deleteIfExists(hostsFile);
  }

  /** Of programs like this one that were killed. */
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

  /** {@code ip netns list} says a name and, after a space, perhaps a number. */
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
