package io.pekkoraft.cluster;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;

/** Creates key stores and trust stores for Artery, using the JDK's keytool. */
public final class Certificates {
  /** The password of all stores and keys. */
  public static final String PASSWORD = "changeit";

  private final Path directory;

  /**
   * @param directory the directory in which the stores are created
   */
  public Certificates(Path directory) {
    this.directory = directory;
  }

  /**
   * Creates a key and its certificate.
   *
   * @param hosts the value of keytool's {@code SAN} extension
   */
  public void create(String name, String hosts) {
    create(name, hosts, 90);
  }

  void create(String name, String hosts, int days) {
    Program.ofJdk("keytool")
        .with(
            "-J-XX:TieredStopAtLevel=1",
            "-genkeypair",
            "-keyalg",
            "EC",
            "-storetype",
            "PKCS12",
            "-alias",
            name,
            "-dname",
            "CN=" + name,
            "-validity",
            Integer.toString(days),
            "-ext",
            "SAN=" + hosts,
            "-keystore",
            store(name).toString(),
            "-storepass",
            PASSWORD)
        .output();
  }

  /** Returns the settings of a process that presents one certificate and trusts the listed ones. */
  public String configuration(String name, String... trusted)
      throws IOException, GeneralSecurityException {
    KeyStore trust = KeyStore.getInstance("PKCS12");
    trust.load(null, null);
    for (String other : trusted) {
      trust.setCertificateEntry(other, keys(other).getCertificate(other));
    }
    Path truststore = Files.createTempFile(directory, name, ".trust");
    try (OutputStream out = Files.newOutputStream(truststore)) {
      trust.store(out, PASSWORD.toCharArray());
    }
    return configuration(store(name), truststore);
  }

  static String configuration(Path keys, Path trusted) {
    return """
    pekko.remote.artery.transport = tls-tcp
    pekko.remote.artery.ssl.config-ssl-engine {
      key-store = "%s"
      trust-store = "%s"
      key-store-password = %s
      key-password = %3$s
      trust-store-password = %3$s
    }
    """
        .formatted(keys, trusted, PASSWORD);
  }

  /** Loads the key store that holds a key and its certificate under the given name. */
  public KeyStore keys(String name) throws IOException, GeneralSecurityException {
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(store(name))) {
      keys.load(in, PASSWORD.toCharArray());
    }
    return keys;
  }

  Path store(String name) {
    return directory.resolve(name + ".p12");
  }
}
