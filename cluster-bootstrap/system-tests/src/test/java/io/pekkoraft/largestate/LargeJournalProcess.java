package io.pekkoraft.largestate;

import static java.util.Objects.requireNonNull;

import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Report;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member of the replicated journal in a process with 512 MiB of heap. */
final class LargeJournalProcess implements AutoCloseable {
  private final Path data;
  private final Path log;
  private final String address;
  private final String settings;
  private final BlockingQueue<Report> answers = new LinkedBlockingQueue<>();
  private @Nullable ChildProcess process;

  /** The member joins the group of {@code first}, or forms a group alone if that is null. */
  LargeJournalProcess(Path directory, String id, @Nullable LargeJournalProcess first) {
    int port = FreePorts.take();
    data = directory.resolve(id);
    log = directory.resolve(id + ".log");
    address = "{ id = %s, host = 127.0.0.1, port = %d }".formatted(id, port);
    String members = first == null ? address : first.address + ", " + address;
    settings =
        """
        include classpath("pekko-raft-journal.conf")
        pekko.actor.provider = remote
        pekko.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
        pekko-raft.node { id = %s, data-dir = "%s", join = %b, members = [ %s ] }
        pekko-raft.request-timeout = 2 minutes # the load is higher than the disk can take
        """
            .formatted(port, id, data, first != null, members);
  }

  void start() throws IOException {
    List<String> options = List.of("-Xmx512m");
    process =
        ChildProcess.start(
            List.of(), options, LargeJournalMember.class, List.of(settings), log, answers::add);
  }

  /**
   * Sends a command to the process, and waits for the answer. This needs no timeout, because every
   * request in the process has a deadline, and the process ends if a request fails.
   */
  Report ask(String question) throws InterruptedException {
    ChildProcess asked = requireNonNull(process);
    asked.tell(question);
    while (asked.isAlive()) {
      Report answer = answers.poll(1, TimeUnit.SECONDS);
      if (answer != null) {
        return answer;
      }
    }
    throw new AssertionError("'" + question + "' failed: see " + log);
  }

  long appliedIndex() throws InterruptedException {
    return ask("status").number(0);
  }

  boolean isVoter() throws InterruptedException {
    return Boolean.parseBoolean(ask("status").text(1));
  }

  long snapshotFetches() throws IOException {
    return Files.readAllLines(log).stream()
        .filter(line -> line.contains("fetches the snapshot up to "))
        .count();
  }

  /** Returns the peak resident memory of the process since its start, including the heap. */
  long peakResidentMib() throws IOException {
    Path status = Path.of("/proc/" + requireNonNull(process).pid() + "/status");
    return Files.readAllLines(status).stream()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
        .findAny()
        .orElseThrow();
  }

  /** Returns the size of the data directory. A file with several hard links counts once. */
  long diskBytes() throws IOException {
    Map<Object, Long> sizes = new HashMap<>();
    Files.walkFileTree(
        data,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            sizes.put(attributes.fileKey(), attributes.size());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException deletedMeanwhile) {
            return FileVisitResult.CONTINUE;
          }
        });
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Acts like {@code kill -9}. */
  void kill() {
    if (process != null) {
      process.end();
      process = null;
    }
  }

  @Override
  public void close() {
    kill();
  }
}
