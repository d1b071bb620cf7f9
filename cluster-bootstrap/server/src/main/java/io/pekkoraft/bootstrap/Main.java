package io.pekkoraft.bootstrap;

import io.pekkoraft.server.Server;

/** The main class of the server. See {@link Server}. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    Server.main(arguments);
  }
}
