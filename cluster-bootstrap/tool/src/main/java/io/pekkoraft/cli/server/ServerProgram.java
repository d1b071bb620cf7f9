package io.pekkoraft.cli.server;

/**
 * The server, as {@code raft server} finds it with a {@link java.util.ServiceLoader}. Only {@code
 * pekko-raft-server-app} provides it, so that the other commands need none of its libraries.
 */
public interface ServerProgram {
  /** Runs a node with the options of {@link ServerCommand}, and returns the process's exit code. */
  int run(String[] arguments);
}
