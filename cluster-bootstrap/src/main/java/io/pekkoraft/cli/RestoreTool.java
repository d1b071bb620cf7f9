package io.pekkoraft.cli;

import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Begins groups anew with the states that backups have of them: {@code bin/raft restore}. */
public final class RestoreTool {
  private static final String INTO = "--into";
  private static final String ID = "--id";
  private static final String CLUSTER = "--cluster";
  private static final String REPLACE = "--replace";

  private RestoreTool() {}

  public static void main(String[] arguments) {
    RaftTool.logNothing();
    System.exit(run(System.out, arguments));
  }

  /** Returns the exit code. */
  public static int run(OutputStream out, String... arguments) {
    Console console = new Console(out);
    return StoppedGroups.run("raft restore", console, () -> restore(console, arguments));
  }

  private static int restore(Console console, String... words) throws IOException {
    Arguments arguments = Arguments.read(Set.of(INTO, ID, CLUSTER), Set.of(REPLACE), words);
    List<Path> backups = arguments.files();
    if (backups.isEmpty() || !arguments.has(INTO) || !arguments.has(ID)) {
      throw new IllegalArgumentException(
          "name backups, or a directory of them, "
              + INTO
              + " with the data directory of the process that is to begin, and "
              + ID
              + " with its name");
    }
    Path into = Path.of(arguments.value(INTO));
    NodeId node = NodeId.of(arguments.value(ID));
    BackedUpGroups groups = BackedUpGroups.of(backups, why -> console.say("passed over: " + why));
    groups.describe().forEach(console::say);
    Optional<Path> kept = BackedUpGroups.kept(into);
    groups.restore(
        node, arguments.value(CLUSTER), into, arguments.has(REPLACE), new SecureRandom()::nextLong);
    kept.ifPresent(before -> console.say("the data directory before is kept as " + before));
    console.say(StoppedGroups.OLD_HOLDERS);
    console.say(
        "done: start '%s' with %s as its data directory. It leads at once, alone; the others join"
                .formatted(node, into)
            + " it, each with an empty data directory (bin/run-node ID --join)");
    if (arguments.has(CLUSTER)) {
      console.say("All of them need PEKKO_RAFT_CLUSTER=" + arguments.value(CLUSTER));
    }
    return StoppedGroups.DONE;
  }
}
