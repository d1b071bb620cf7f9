package io.pekkoraft.failover.sharding;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Uses Linux's {@code /proc} to find the process at the other end of a loopback connection. */
final class SocketOwner {
  private static final List<Path> TABLES =
      List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"));
  private static final int LOCAL_ADDRESS = 1;
  private static final int REMOTE_ADDRESS = 2;
  private static final int INODE = 9;

  private SocketOwner() {}

  /** Returns the key of the candidate that holds the other end of the socket. */
  static Optional<String> ofOtherEnd(Socket socket, Map<String, ProcessHandle> candidates)
      throws IOException {
    String local = ":%04X".formatted(socket.getPort());
    String remote = ":%04X".formatted(socket.getLocalPort());
    for (Path table : TABLES) {
      for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
        if (line.contains(local)) {
          String[] columns = line.trim().split(" +", -1);
          if (columns[LOCAL_ADDRESS].endsWith(local) && columns[REMOTE_ADDRESS].endsWith(remote)) {
            String link = "socket:[" + columns[INODE] + "]";
            return candidates.entrySet().stream()
                .filter(candidate -> holds(candidate.getValue(), link))
                .map(Map.Entry::getKey)
                .findFirst();
          }
        }
      }
    }
    return Optional.empty();
  }

  private static boolean holds(ProcessHandle process, String link) {
    try (DirectoryStream<Path> descriptors =
        Files.newDirectoryStream(
            Path.of("/proc", Long.toString(process.pid()), "fd"),
            descriptor -> leadsTo(descriptor, link))) {
      return descriptors.iterator().hasNext();
    } catch (IOException | DirectoryIteratorException ended) {
      return false;
    }
  }

  private static boolean leadsTo(Path descriptor, String link) {
    try {
      return Files.readSymbolicLink(descriptor).toString().equals(link);
    } catch (IOException closed) {
      return false;
    }
  }
}
