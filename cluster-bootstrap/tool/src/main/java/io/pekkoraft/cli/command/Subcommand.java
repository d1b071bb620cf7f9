package io.pekkoraft.cli.command;

import io.pekkoraft.cli.admin.RequestFailedException;
import java.io.IOException;
import picocli.CommandLine.Option;

/** A command that {@link Launcher} can run. Picocli fills its fields from the command line. */
public abstract class Subcommand {
  public static final int DONE = 0;
  public static final int NOT_DONE = 1;
  public static final int WRONG_USE = 2;

  @Option(
      names = "--json",
      order = 98,
      description = "Print the result as JSON, one object per line.")
  boolean json;

  @Option(
      names = {"-h", "--help"},
      order = 99,
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  /**
   * Does the work, and returns the exit code.
   *
   * @throws RequestFailedException if a request fails; the exit code is then {@link #NOT_DONE}
   * @throws IllegalArgumentException if an argument is wrong; the exit code is then {@link
   *     #WRONG_USE}
   * @throws IOException if a file that the user named cannot be used; the exit code is then {@link
   *     #WRONG_USE}
   */
  protected abstract int run(Console console) throws IOException, InterruptedException;

  /**
   * Returns whether the command prints the user's data on standard output. If it does, a failure is
   * printed on standard error. Otherwise a failure is printed on standard output, where scripts may
   * read it as the command's result.
   */
  protected boolean printsData() {
    return false;
  }
}
