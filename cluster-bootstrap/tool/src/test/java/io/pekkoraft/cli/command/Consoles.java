package io.pekkoraft.cli.command;

/** Sets up a console for tests that call a command without parsing its arguments. */
public final class Consoles {
  private Consoles() {}

  public static void useJson(Console console, Subcommand command) {
    command.json = true;
    console.forCommand(command);
  }
}
