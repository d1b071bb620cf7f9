package io.pekkoraft.cluster;

import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;

/** Keys and certificates, made by the JDK's keytool, in stores as Artery wants them. */
public final class Certificates {
  /** Of all stores and keys. */
  public static final String PASSWORD = "changeit";

  private final Path directory;

  /**
   * @param directory where the stores are to be
   */
  public Certificates(Path directory) {
    this.directory = directory;
  }

  /**
   * A new key with its certificate.
   *
   * @param hosts as keytool's extension {@code SAN} has them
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

  /** The configuration of a process that shows one certificate and trusts some. */
  String configuration(String name, String... trusted)
      throws IOException, GeneralSecurityException {
    KeyStore trust = KeyStore.getInstance("PKCS12");
    trust.load(null, null);
    for (String other : trusted) {
      trust.setCertificateEntry(other, keys(other).getCertificate(other));
    }
    Path truststore = directory.resolve(name + ".trust");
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

  /** A key and its certificate; both have its name. */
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
