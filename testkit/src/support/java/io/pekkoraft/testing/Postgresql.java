package io.pekkoraft.testing;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A PostgreSQL server on loopback, which trusts the user {@code raft} and has the database {@code
 * postgres}. It needs Debian's package {@code postgresql}. If the tests run as root, the server
 * runs as the user {@code postgres}.
 */
public final class Postgresql implements AutoCloseable {
  private static final Path PACKAGES = Path.of("/usr/lib/postgresql");
  private static final String PRIMARY = "postgresql";
  private static final String STANDBY = "postgresql-standby";
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path data;
  private final List<String> wrapper;
  private final int port;
  private final List<Path> started = new ArrayList<>();

  /** Starts the server, with its files in a new directory inside the given one. */
  public Postgresql(Path temporary) throws IOException {
    this(temporary, List.of(), "127.0.0.1");
  }

  /**
   * Starts the server in a network namespace, and lets it trust all clients in the subnet of {@code
   * host}.
   *
   * @param wrapper the prefix that runs a command in that namespace, such as {@code ip netns exec
   *     NAME}
   */
  public Postgresql(Path temporary, List<String> wrapper, String host) throws IOException {
    this.wrapper = wrapper;
    programs = newestPrograms();
    data = createDirectory(temporary.resolve(PRIMARY));
    if (IS_ROOT) {
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    run(data, "initdb", "-A", "trust", "-U", "raft");
    Files.writeString(data.resolve("pg_hba.conf"), "host all all samenet trust\n", APPEND);
    String options = "-h " + host + " -p " + port + " -k " + data;
    start(data, options);
  }

  /** From now on, each commit also waits until a second server has flushed it. */
  public void restartWithSynchronousStandby() throws IOException {
    Path standby = createDirectory(data.resolveSibling(STANDBY));
    run(standby, "pg_basebackup", "-h", "127.0.0.1", "-p", port, "-U", "raft", "-R", "-c", "fast");
    query("ALTER SYSTEM SET synchronous_standby_names = '*'");
    run(data, "pg_ctl", "-w", "-l", data.resolve("log"), "restart");
    start(standby, "-h '' -k " + standby);
    Waiting.await("the standby is synchronous")
        .until(() -> query("SELECT sync_state FROM pg_stat_replication").strip().equals("sync"));
  }

  /** Returns the main process of the server, and that of its standby if it has one. */
  public List<ProcessHandle> servers() {
    return serversIn(data.resolve(".."));
  }

  /**
   * Ends the servers that were started in a directory, because they would otherwise outlive this
   * process.
   */
  public static void abortIn(Path temporary) {
    for (ProcessHandle server : serversIn(temporary)) {
      Program.of("sh", "-c", "kill -QUIT " + server.pid()).run();
    }
    Waiting.await("PostgreSQL has ended").until(() -> serversIn(temporary).isEmpty());
  }

  private static List<ProcessHandle> serversIn(Path temporary) {
    return Stream.of(PRIMARY, STANDBY)
        .flatMap(name -> server(temporary.resolve(name)).stream())
        .toList();
  }

  private static Optional<ProcessHandle> server(Path directory) {
    try (Stream<String> lines = Files.lines(directory.resolve("postmaster.pid"))) {
      return lines.findFirst().map(Long::valueOf).flatMap(ProcessHandle::of);
    } catch (IOException notRunning) {
      return Optional.empty();
    }
  }

  public int port() {
    return port;
  }

  /** Returns the rows of a query as {@code psql} prints them, without headings. */
  public String query(String statement) {
    return Program.of(programs.resolve("psql"), "-XAt", "-h", data, "-p", port, "-U", "raft")
        .with("-d", "postgres", "-c", statement)
        .output();
  }

  @Override
  public void close() {
    started.forEach(directory -> run(directory, "pg_ctl", "-m", "fast", "-w", "stop"));
  }

  private static Path createDirectory(Path directory) throws IOException {
    Files.createDirectory(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
    if (IS_ROOT) {
      Program.of("chown", "postgres", directory).output();
    }
    return directory;
  }

  private void start(Path directory, String options) {
    run(directory, "pg_ctl", "-w", "-l", directory.resolve("log"), "-o", options, "start");
    started.add(directory);
  }

  private void run(Path directory, String name, Object... arguments) {
    Program program =
        Program.of(programs.resolve(name), "-D", directory).with(arguments).in(directory);
    if (IS_ROOT) {
      program.under(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    program.under(wrapper).output();
  }

  private static Path newestPrograms() throws IOException {
    if (!Files.isDirectory(PACKAGES)) {
      throw new IllegalStateException(
          PACKAGES + " is missing. Install the package postgresql of Debian or Ubuntu");
    }
    try (Stream<Path> versions = Files.list(PACKAGES)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(programs -> Files.isExecutable(programs.resolve("initdb")))
          .max(Path::compareTo)
          .orElseThrow(() -> new IOException("install PostgreSQL's server first"));
    }
  }
}
