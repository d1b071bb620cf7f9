package io.pekkoraft.bench;

import com.sun.management.ThreadMXBean;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A child process that runs all or part of a {@link Contender}. It reads requests from its standard
 * input and answers them as {@link MemberProcess} does, and exits when its standard input closes.
 */
final class LoadProcess {
  /** The system that the process runs. */
  enum Kind {
    RAFT_GROUP,
    JGROUPS_GROUP,
    RAFT_RECORDS,
    JGROUPS_RECORDS,
    SHARDED_ENTITIES,
    /**
     * Only the first of several processes has entities. The others only run members of the journal
     * that those entities use.
     */
    LOCAL_ENTITIES
  }

  /** Puts a load on the system under test. */
  interface Driver {
    LoadResult run(Load load) throws InterruptedException;
  }

  /**
   * The system under test.
   *
   * @param leads tells whether this process has the leader
   */
  record Target(Driver driver, BooleanSupplier leads) {}

  /** The bytes that each thread has allocated, including the threads that have ended. */
  private static final Map<Long, Long> ALLOCATED = new HashMap<>();

  private LoadProcess() {}

  /**
   * Runs the process.
   *
   * @param arguments its kind, its directory, and its settings
   */
  public static void main(String[] arguments) {
    try {
      serveRequests(start(Kind.valueOf(arguments[0]), Path.of(arguments[1]), arguments[2]));
    } catch (Throwable e) {
      System.err.println("a process of the comparison has failed:");
      e.printStackTrace(System.err);
    } finally {
      Runtime.getRuntime().halt(1); // no orderly shutdown, since the data will be deleted
    }
  }

  private static Target start(Kind kind, Path directory, String settings) throws Exception {
    return switch (kind) {
      case RAFT_GROUP -> new Target(ComparedGroups.bytes(directory, settings), () -> true);
      case JGROUPS_GROUP -> new Target(ComparedGroups.bytesOfJGroups(directory), () -> true);
      case RAFT_RECORDS -> new Target(ComparedGroups.records(directory, settings), () -> true);
      case JGROUPS_RECORDS -> new Target(ComparedGroups.recordsOfJGroups(directory), () -> true);
      case SHARDED_ENTITIES -> new EntityNode(settings).startSharded();
      case LOCAL_ENTITIES -> new EntityNode(settings).startLocal();
    };
  }

  private static void serveRequests(Target target) throws IOException, InterruptedException {
    BufferedReader requests =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      String[] request = line.split(" ", 2);
      MemberProcess.answer(
          request[0],
          switch (request[0]) {
            case "load" -> target.driver().run(Load.parse(request[1])).toLine();
            case "leads" -> String.valueOf(target.leads().getAsBoolean());
            case "allocated" -> String.valueOf(allocatedBytes());
            default -> "yes";
          });
    }
  }

  private static long allocatedBytes() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (long id : threads.getAllThreadIds()) {
      ALLOCATED.merge(id, threads.getThreadAllocatedBytes(id), Math::max);
    }
    return ALLOCATED.values().stream().mapToLong(Long::longValue).sum();
  }
}
