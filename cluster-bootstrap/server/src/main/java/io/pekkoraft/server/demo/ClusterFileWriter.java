package io.pekkoraft.server.demo;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.pekkoraft.cli.command.SignalGuard;
import io.pekkoraft.cli.local.ClusterFile;
import io.pekkoraft.cli.local.ClusterFile.Entry;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Chooses the nodes of a local cluster, and writes them into its {@link ClusterFile}. */
final class ClusterFileWriter {
  static final String HOST = "127.0.0.1";
  private static final Pattern LIST =
      Pattern.compile("(?m)^  members = \\[\n(?:    \\{.*\n)*  ]\n");
  private static final String ALLOWS_CHANGES = "  http.change-members = true\n";
  private static final String FIRST_TEXT =
      """
      # Written by bin/run-cluster; the same for all nodes. reference.conf explains each key.
      # Settings that you add stay; the list of members is written again.
      pekko-raft.node {
        cluster = local
        members = [
        ]
      }
      """;

  private ClusterFileWriter() {}

  /** Returns the given number of node ids: a, b, c and so on. */
  static List<String> names(int nodes) {
    return IntStream.range(0, nodes).mapToObj(i -> String.valueOf((char) ('a' + i))).toList();
  }

  /** Returns the first node id that is not taken. */
  static String unused(Set<String> taken) {
    return names(taken.size() + 1).stream()
        .filter(name -> !taken.contains(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the ids of the nodes to start: the initial nodes, and all that have joined since. */
  static List<String> nodes(Path file, int nodes) throws IOException {
    Set<String> ids = new LinkedHashSet<>(names(nodes));
    present(file).forEach(entry -> ids.add(entry.id()));
    return List.copyOf(ids);
  }

  /**
   * Returns the nodes that the file lists. If no node has data, a new group will be formed, and
   * this returns an empty list. The new group must not inherit the old list, because it would wait
   * for every listed node before it forms.
   */
  private static List<Entry> present(Path file) throws IOException {
    return Files.isReadable(file) && DataFiles.exist(ClusterFile.directory(file))
        ? ClusterFile.entries(file)
        : List.of();
  }

  /**
   * Writes the file. If any node has data, the file keeps the nodes that have joined the existing
   * group, and keeps each node's witness flag.
   *
   * @param basePort the first node's remoting port; the other nodes use the following ports
   * @param baseHttpPort the first node's HTTP port; the other nodes use the following ports
   */
  static void write(Path file, int nodes, int basePort, int baseHttpPort) throws IOException {
    List<Entry> before = present(file);
    List<Entry> entries = new ArrayList<>();
    for (String id : nodes(file, nodes)) {
      int i = entries.size();
      boolean witness = before.stream().anyMatch(one -> one.id().equals(id) && one.witness());
      entries.add(new Entry(id, HOST, basePort + i, baseHttpPort + i, witness));
    }
    write(file, entries);
  }

  /**
   * Adds a node, and gives it the ports that follow the highest ones in the file. A node that is
   * already listed keeps its ports. A file lock serializes additions by different processes.
   */
  static void add(Path file, String id, boolean witness) throws IOException {
    List<Entry> unusedYet =
        ClusterFile.entries(file); // validates the file before a lock file is created
    try (FileChannel lock =
        FileChannel.open(file.resolveSibling(ClusterFile.NAME + ".lock"), CREATE, WRITE)) {
      FileLock unused = lock.lock(); // held until the channel is closed
      addWhileLocked(file, id, witness);
    }
  }

  private static void addWhileLocked(Path file, String id, boolean witness) throws IOException {
    List<Entry> entries = new ArrayList<>(ClusterFile.entries(file));
    for (int i = 0; i < entries.size(); i++) {
      Entry present = entries.get(i);
      if (present.id().equals(id)) {
        entries.set(i, new Entry(id, present.host(), present.port(), present.httpPort(), witness));
        write(file, entries);
        return;
      }
    }
    int port = entries.stream().mapToInt(Entry::port).max().orElseThrow();
    int httpPort = entries.stream().mapToInt(Entry::httpPort).max().orElseThrow();
    entries.add(new Entry(id, HOST, port + 1, httpPort + 1, witness));
    write(file, entries);
  }

  /** Replaces the list of members, and preserves the rest of the file. */
  private static void write(Path file, List<Entry> entries) throws IOException {
    String text = Files.isReadable(file) ? Files.readString(file) : FIRST_TEXT;
    String list = (text.contains("change-members") ? "" : ALLOWS_CHANGES) + list(entries);
    Matcher old = LIST.matcher(text);
    String changed =
        old.find()
            ? old.replaceAll(Matcher.quoteReplacement(list))
            : text + "\npekko-raft.node {\n" + list + "}\n"; // overrides any earlier list
    Path fresh =
        file.resolveSibling(ClusterFile.NAME + ".new"); // readers must not see a partial file
    SignalGuard.writing(() ->
        Files.move(
            Files.writeString(fresh, changed),
            file,
            StandardCopyOption.ATOMIC_MOVE,
            StandardCopyOption.REPLACE_EXISTING));
  }

  private static String list(List<Entry> entries) {
    List<String> lines = new ArrayList<>();
    lines.add("  members = [");
    for (Entry entry : entries) {
      lines.add(
          "    { id = %s, host = %s, port = %d, http-port = %d%s }"
              .formatted(
                  entry.id(),
                  entry.host(),
                  entry.port(),
                  entry.httpPort(),
                  entry.witness() ? ", witness = true" : ""));
    }
    lines.add("  ]");
    return String.join("\n", lines) + "\n";
  }
}
