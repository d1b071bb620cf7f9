package io.pekkoraft.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * A process of a {@link Contender}. It answers {@code ready} and {@code load} in the manner of
 * {@link MemberProcess}, and exits when its standard input closes.
 */
final class LoadProcess {
  /** The system that the process runs. */
  enum Kind {
    RAFT_GROUP,
    JGROUPS_GROUP,
    SHARDED_ENTITIES,
    /** Only the first of several processes has entities. The others are members of its journal. */
    LOCAL_ENTITIES
  }

  /** The system under test. */
  interface Target {
    LoadResult run(Load load) throws InterruptedException;
  }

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
      Runtime.getRuntime().halt(1); // its data are about to be deleted
    }
  }

  private static Target start(Kind kind, Path directory, String settings) throws Exception {
    return switch (kind) {
      case RAFT_GROUP -> new OneProcess(directory, settings)::run;
      case JGROUPS_GROUP -> new JGroupsRaft(directory)::run;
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
          request[0].equals("load") ? target.run(Load.parse(request[1])).toLine() : "yes");
    }
  }
}
