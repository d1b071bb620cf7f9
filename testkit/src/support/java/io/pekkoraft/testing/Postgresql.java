package io.pekkoraft.testing;

import static java.nio.file.StandardOpenOption.APPEND;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * A PostgreSQL server on loopback, which trusts the user {@code raft} and has the database {@code
 * postgres}. It needs Debian's package {@code postgresql}. Root runs it as the user {@code
 * postgres}.
 */
public final class Postgresql implements AutoCloseable {
  private static final Path PACKAGES = Path.of("/usr/lib/postgresql");
  private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

  private final Path programs;
  private final Path data;
  private final List<String> around;
  private final int port;

  /** Starts the server, with its files in a new directory inside the given one. */
  public Postgresql(Path temporary) throws IOException {
    this(temporary, List.of(), "127.0.0.1");
  }

  /**
   * Starts the server in a network namespace, and lets it trust the address's subnet.
   *
   * @param around what runs a command there, such as {@code ip netns exec NAME}
   */
  public Postgresql(Path temporary, List<String> around, String host) throws IOException {
    this.around = around;
    programs = newestPrograms();
    data = Files.createDirectory(temporary.resolve("postgresql"));
    if (IS_ROOT) {
      Program.of("chown", "postgres", data).output();
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    run("initdb", "-A", "trust", "-U", "raft");
    Files.writeString(data.resolve("pg_hba.conf"), "host all all samenet trust\n", APPEND);
    String options = "-h " + host + " -p " + port + " -k " + data;
    run("pg_ctl", "-w", "-l", data.resolve("log"), "-o", options, "start");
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
    run("pg_ctl", "-m", "fast", "-w", "stop");
  }

  private void run(String name, Object... arguments) {
    Program program = Program.of(programs.resolve(name), "-D", data).with(arguments).in(data);
    if (IS_ROOT) {
      program.under(List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
    }
    program.under(around).output();
  }

  private static Path newestPrograms() throws IOException {
    try (Stream<Path> versions = Files.list(PACKAGES)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(programs -> Files.isExecutable(programs.resolve("initdb")))
          .max(Path::compareTo)
          .orElseThrow(() -> new IOException("install PostgreSQL's server first"));
    }
  }
}
