package io.pekkoraft.cli;

import io.pekkoraft.cluster.LostMajority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;

/**
 * Starts groups anew that have lost their majority: {@code bin/raft recover}. Looks at data
 * directories of stopped processes, shows what it would do, and does it when it is told to.
 */
public final class RecoverTool {
  private static final String INTO = "--into";
  private static final String YES = "--yes";
  private static final String CONFIRMATION = "yes";

  private RecoverTool() {}

  public static void main(String[] arguments) {
    RaftTool.logNothing();
    System.exit(run(System.in, System.out, arguments));
  }

  /**
   * Returns the exit code.
   *
   * @param in what the person says
   */
  public static int run(InputStream in, OutputStream out, String... arguments) {
    Console console = new Console(out);
    PrintStream err = new PrintStream(out, true, StandardCharsets.UTF_8);
    return StoppedGroups.run("raft recover", console, () -> recover(console, in, err, arguments));
  }

  private static int recover(Console console, InputStream in, PrintStream err, String... words)
      throws IOException {
    Arguments arguments = Arguments.read(Set.of(INTO), Set.of(YES), words);
    List<Path> directories = arguments.files();
    if (directories.isEmpty()) {
      throw new IllegalArgumentException(
          "name the data directory of the process that is to go on, then those of other survivors,"
              + " or copies of them");
    }
    Path target = arguments.has(INTO) ? Path.of(arguments.value(INTO)).toAbsolutePath() : null;
    if (target != null) {
      LostMajority.requireEmpty(target);
    }
    try (LostMajority lost = LostMajority.of(directories, err)) {
      if (target == null) {
        lost.requireMovable();
      }
      lost.describe().forEach(console::say);
      console.say("");
      console.say("plan: '" + lost.node() + "' starts these groups anew, as their only member");
      if (target == null) {
        console.say("  its present data directory is kept as " + lost.kept());
      } else {
        console.say("  its new data directory is " + target + "; nothing else changes");
      }
      console.say(
          "  no other process can take part any more with the data directory that it has: stop all"
              + " that still run");
      if (!arguments.has(YES) && !isConfirmed(console, in)) {
        console.say("nothing was changed");
        return StoppedGroups.REFUSED;
      }
      SecureRandom random = new SecureRandom();
      if (target == null) {
        lost.startAnewInPlace(random::nextLong);
      } else {
        lost.startAnew(target, random::nextLong);
      }
      console.say("");
      console.say(StoppedGroups.OLD_HOLDERS);
      console.say(
          "done: start '"
              + lost.node()
              + "', which leads at once"
              + (target == null ? "" : ", with " + target + " as its data directory")
              + ". Then let the others join, each with an empty data directory"
              + " (bin/run-node ID --join), and with an empty store if its state is in a database");
      return StoppedGroups.DONE;
    }
  }

  private static boolean isConfirmed(Console console, InputStream in) throws IOException {
    console.say("Say " + CONFIRMATION + " to go on (--yes says it beforehand):");
    BufferedReader lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
    return CONFIRMATION.equals(lines.readLine());
  }
}
