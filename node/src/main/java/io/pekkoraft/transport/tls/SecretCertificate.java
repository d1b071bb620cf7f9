package io.pekkoraft.transport.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;

/**
 * The certificates of {@link SharedSecretTls}. Such a certificate only carries a public key and its
 * tags, in the subject {@code CN=pekko-raft,OU=tag,OU=tag}. Its other fields mean nothing.
 */
final class SecretCertificate {
  private static final String NAME = "CN=pekko-raft";
  private static final String TAG = ",OU=";
  private static final Pattern SUBJECT = Pattern.compile(NAME + "(" + TAG + "[0-9a-f]{64})++");

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final int SEQUENCE = 0x30;
  private static final int VERSION = 0xa0;
  private static final String ECDSA_WITH_SHA256 = "300a06082a8648ce3d040302";

  private SecretCertificate() {}

  /** Makes a key pair for {@code ecdsa_secp256r1_sha256}, which RFC 8446, 9.1 makes mandatory. */
  static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Encodes a self-signed certificate (RFC 5280, 4.1), for which the JDK has no public API. */
  static X509Certificate create(KeyPair keys, List<String> tags) throws GeneralSecurityException {
    byte[] name = new X500Principal(NAME + TAG + String.join(TAG, tags)).getEncoded();
    byte[] algorithm = HexFormat.of().parseHex(ECDSA_WITH_SHA256);
    byte[] body =
        der(
            SEQUENCE,
            der(VERSION, der(INTEGER, new byte[] {2})), // X.509v3
            der(INTEGER, new byte[] {1}), // the serial number
            algorithm,
            name,
            der(
                SEQUENCE,
                der(UTC_TIME, "700101000000Z".getBytes(US_ASCII)),
                der(GENERALIZED_TIME, "99991231235959Z".getBytes(US_ASCII))),
            name,
            keys.getPublic().getEncoded());
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(body);
    byte[] signed =
        der(SEQUENCE, body, algorithm, der(BIT_STRING, new byte[] {0}, signature.sign()));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(signed));
  }

  /** Encodes a value of less than 64 KiB. */
  private static byte[] der(int type, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    List.of(parts).forEach(content::writeBytes);
    int size = content.size();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(type);
    if (size > 0xff) {
      out.write(0x82);
      out.write(size >> 8);
    } else if (size > 0x7f) {
      out.write(0x81);
    }
    out.write(size);
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  /** Returns the tags that a certificate claims. A certificate from a key store has none. */
  static List<String> tags(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    return SUBJECT.matcher(subject).matches()
        ? Pattern.compile(TAG).splitAsStream(subject).skip(1).toList()
        : List.of();
  }

  /** Returns whether one of the certificate's tags is that of its key under one of the secrets. */
  static boolean isOf(GroupSecret secret, X509Certificate certificate)
      throws GeneralSecurityException {
    List<String> claimed = tags(certificate);
    boolean isMatch = false;
    for (String expected : secret.tags(certificate.getPublicKey())) {
      for (String tag : claimed) {
        isMatch |= MessageDigest.isEqual(expected.getBytes(US_ASCII), tag.getBytes(US_ASCII));
      }
    }
    return isMatch;
  }
}
