package io.pekkoraft.admin.files;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds TLS contexts from PEM files, for clients and servers. */
public final class PemFiles {
  private static final char[] NO_PASSWORD = {};
  private static final String WRONG_ORDER =
      "is not a valid certificate chain: put the leaf certificate first, then each issuer once,"
          + " in order";

  private PemFiles() {}

  /**
   * @param chain the certificates to present to the peer; may be empty
   */
  public record Tls(SSLContext context, List<X509Certificate> chain) {}

  /**
   * Returns a supplier of the TLS context, which reloads the files when they change. The
   * certificate and the key may be in one file.
   *
   * @param certificate the certificate chain to present; null for none
   * @param key the certificate's private key
   * @param authorities the trusted certificate authorities; null for the JDK's defaults
   * @throws IllegalArgumentException if a file cannot be used; the message names the file but does
   *     not quote its content
   */
  public static Supplier<SSLContext> context(
      @Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
    Supplier<Tls> tls = tls(certificate, key, authorities);
    return () -> tls.get().context();
  }

  /** Like {@link #context}, but also supplies the certificate chain. */
  public static Supplier<Tls> tls(
      @Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException(
          "a certificate and its key must be set together; if one file contains both, use that"
              + " file for both settings");
    }
    return new ReloadedValue<>(
        Stream.of(certificate, key, authorities).filter(Objects::nonNull).toList(),
        files -> {
          List<X509Certificate> chain =
              certificate == null ? List.of() : PemBlocks.certificates(files.get(0));
          try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                certificate == null ? null : keyManagers(chain, files.get(0), files.get(1)),
                authorities == null
                    ? null
                    : trustManagers(PemBlocks.certificates(files.get(files.size() - 1))),
                null);
            return new Tls(context, chain);
          } catch (IOException | GeneralSecurityException refused) {
            throw new IllegalArgumentException("Java cannot use " + files + " for TLS", refused);
          }
        });
  }

  private static KeyManager[] keyManagers(
      List<X509Certificate> chain, SecretFile chainFile, SecretFile keyFile)
      throws IOException, GeneralSecurityException {
    PrivateKey key = PemBlocks.key(keyFile);
    if (!isPair(key, chain.get(0).getPublicKey())) {
      for (X509Certificate later : chain) {
        if (isPair(key, later.getPublicKey())) {
          throw chainFile.unusable(WRONG_ORDER);
        }
      }
      throw keyFile.unusable(
          "has the wrong key: the key does not match the first certificate in " + chainFile);
    }
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    try {
      own.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
    } catch (KeyStoreException noChain) {
      throw chainFile.unusable(WRONG_ORDER);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  private static TrustManager[] trustManagers(List<X509Certificate> authorities)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    for (X509Certificate authority : authorities) {
      trusted.setCertificateEntry("authority-" + trusted.size(), authority);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    return trust.getTrustManagers();
  }

  /**
   * Returns whether the private key and the public key form a pair. A key store would accept a
   * mismatched pair, and every handshake would then fail.
   */
  private static boolean isPair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    try {
      signature.initVerify(certified);
      signature.update((byte) 0);
      return signature.verify(signed);
    } catch (InvalidKeyException | SignatureException ofAnotherKind) {
      return false;
    }
  }
}
