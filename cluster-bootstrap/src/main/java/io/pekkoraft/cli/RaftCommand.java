package io.pekkoraft.cli;

import picocli.CommandLine.Command;

/** The command {@code raft}. */
@Command(name = "raft", mixinStandardHelpOptions = true)
public final class RaftCommand {
  public static void main(String[] arguments) {
    RaftTool.main(arguments);
  }
}
