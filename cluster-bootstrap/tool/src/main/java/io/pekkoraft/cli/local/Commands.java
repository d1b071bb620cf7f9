package io.pekkoraft.cli.local;

import java.nio.file.Path;

/**
 * The commands that the demo suggests to the user, with the path of the cluster's directory if that
 * is not the default.
 *
 * @param data the cluster's directory
 */
public record Commands(Path data) {
  public static final Path DEFAULT_DATA = Path.of("data");

  public String runCluster() {
    return "bin/run-cluster" + option("--data ");
  }

  public String runNode(String id) {
    return "bin/run-node " + id + option("");
  }

  public String joinNode(String id) {
    return "bin/run-node " + id + " --join" + option("");
  }

  public String raft(String command) {
    return "bin/raft " + command + option("--data ");
  }

  public String load() {
    return "bin/load" + option("--data ");
  }

  private String option(String name) {
    if (data.equals(DEFAULT_DATA)) {
      return "";
    }
    String text = data.toString();
    boolean plain = text.matches("[\\w./+:,@-]+");
    return " " + name + (plain ? text : "'" + text.replace("'", "'\\''") + "'");
  }
}
