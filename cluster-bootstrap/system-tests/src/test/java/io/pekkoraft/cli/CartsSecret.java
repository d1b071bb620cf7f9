package io.pekkoraft.cli;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The contents of the Secret {@code carts-tls}, created with the manual's commands. */
record CartsSecret(Path directory) {
  static final Map<String, String> PASSWORDS =
      Map.of("KEY_STORE_PASSWORD", "secret", "TRUST_STORE_PASSWORD", "another");

  /** The type of the keys, as {@code openssl} takes it. */
  enum Keys {
    OF_THE_MANUAL("rsa:3072"),

    /**
     * The tests' JVMs run without the C2 compiler, which makes an RSA signature ten times as slow.
     * The handshakes of six such pods would occupy two cores for many seconds.
     */
    QUICK("ec -pkeyopt ec_paramgen_curve:P-256");

    private final String type;

    Keys(String type) {
      this.type = type;
    }
  }

  static CartsSecret createIn(Path directory, Keys keys) throws IOException {
    String commands =
        Procedure.of("operations/secure.md", "Between processes")
            .block("")
            .replace(Keys.OF_THE_MANUAL.type, keys.type);
    String name = Procedure.of("operations/kubernetes.md").command("subjectAltName=");
    Program.of("bash", "-euc", commands.replace("subjectAltName=IP:10.0.0.1", name))
        .in(directory)
        .variables(PASSWORDS)
        .output();
    return new CartsSecret(directory);
  }

  /**
   * Returns the JVM options that point to these key stores instead of the paths that a real pod
   * would mount.
   */
  List<String> javaOptions() {
    String engine = "-Dpekko.remote.artery.ssl.config-ssl-engine.";
    return List.of(
        engine + "key-store=" + directory.resolve("node.p12"),
        engine + "trust-store=" + directory.resolve("authority.p12"));
  }
}
