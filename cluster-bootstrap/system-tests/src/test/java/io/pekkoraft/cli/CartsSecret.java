package io.pekkoraft.cli;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.util.Map;

/** The Secret {@code carts-secret} of the Kubernetes page. Creating it needs {@code openssl}. */
final class CartsSecret {
  static final String COMMAND = "kubectl create secret generic carts-secret";

  private CartsSecret() {}

  /** Makes a secret as the manual's command does, and returns it as a pod's environment. */
  static Map<String, String> create() throws IOException {
    String command = Procedure.of("operations/kubernetes.md").command(COMMAND);
    String echo = command.replace(COMMAND + " --from-literal=secret=", "echo ");
    return Map.of("PEKKO_RAFT_SECRET", Program.of("bash", "-euc", echo).output().strip());
  }
}
