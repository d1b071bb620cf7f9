package io.pekkoraft.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;
import org.jspecify.annotations.Nullable;

/** TLS from files in PEM, for either end of a connection. */
public final class PemFiles {
  private static final char[] NO_PASSWORD = {};

  private PemFiles() {}

  /**
   * The files are read again when they change.
   *
   * @param certificate the own one, and those up to its authority; null to show none
   * @param key its private key
   * @param authorities whose certificates are trusted; null for those that the JDK trusts
   * @throws IllegalArgumentException if a file cannot be used; the message says why
   */
  public static Supplier<SSLContext> context(
      @Nullable Path certificate, @Nullable Path key, @Nullable Path authorities) {
    if ((certificate == null) != (key == null)) {
      throw new IllegalArgumentException("a certificate and its key are set together, or neither");
    }
    return new FromFiles<>(
        Stream.of(certificate, key, authorities).filter(Objects::nonNull).toList(),
        files -> {
          SSLContext context = SSLContext.getInstance("TLS");
          context.init(
              certificate == null ? null : showing(certificates(files.get(0)), key(files.get(1))),
              authorities == null ? null : trusting(certificates(files.get(files.size() - 1))),
              null);
          return context;
        });
  }

  private static KeyManager[] showing(Certificate[] chain, PrivateKey key)
      throws IOException, GeneralSecurityException {
    if (!isPair(key, chain[0].getPublicKey())) {
      throw new IllegalArgumentException("the key is not that of the first certificate");
    }
    KeyStore own = KeyStore.getInstance("PKCS12");
    own.load(null, null);
    own.setKeyEntry("own", key, NO_PASSWORD, chain);
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(own, NO_PASSWORD);
    return keys.getKeyManagers();
  }

  private static TrustManager[] trusting(Certificate[] authorities)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    for (Certificate authority : authorities) {
      trusted.setCertificateEntry("authority-" + trusted.size(), authority);
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    return trust.getTrustManagers();
  }

  /** A key store takes any two, and then every handshake fails. */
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

  private static PrivateKey key(byte[] pem) throws GeneralSecurityException {
    PEMDecoder.DERData key = PEMDecoder.decode(new String(pem, UTF_8).strip());
    if (key.label().equals("PRIVATE KEY")) {
      for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
        try {
          return KeyFactory.getInstance(algorithm)
              .generatePrivate(new PKCS8EncodedKeySpec(key.bytes()));
        } catch (InvalidKeySpecException another) {
          // its algorithm stands within
        }
      }
    } else if (key.label().equals("RSA PRIVATE KEY")) {
      return DERPrivateKeyLoader.load(key);
    }
    throw new IllegalArgumentException(
        "the key is none of RSA, EC or EdDSA in PKCS #8, without a password: openssl pkcs8 -topk8"
            + " -nodes makes one of it");
  }

  private static Certificate[] certificates(byte[] pem) throws GeneralSecurityException {
    Certificate[] all =
        CertificateFactory.getInstance("X.509")
            .generateCertificates(new ByteArrayInputStream(pem))
            .toArray(Certificate[]::new);
    if (all.length == 0) {
      throw new IllegalArgumentException("there is no certificate in it");
    }
    return all;
  }
}
