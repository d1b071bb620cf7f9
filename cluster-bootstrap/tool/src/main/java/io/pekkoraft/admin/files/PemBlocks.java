package io.pekkoraft.admin.files;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.pki.pem.DERPrivateKeyLoader;
import org.apache.pekko.pki.pem.PEMDecoder;

/**
 * Finds certificates and private keys in a PEM file (RFC 7468). Line endings and indentation do not
 * matter. Each method skips any text and blocks that it is not looking for, so one file may hold
 * both certificates and a key. If a file is unusable, the methods throw an {@code
 * IllegalArgumentException} that names it.
 */
final class PemBlocks {
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----");
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String PKCS8 = "PRIVATE KEY";
  private static final String PKCS1 = "RSA PRIVATE KEY";

  private record Block(String label, String base64) {
    byte[] bytes() {
      return Base64.getDecoder().decode(base64.replaceAll("\\s", ""));
    }
  }

  private PemBlocks() {}

  /** Returns the certificates in file order. The list is never empty. */
  static List<X509Certificate> certificates(SecretFile file) {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : blocks(file, CERTIFICATE)) {
      try {
        certificates.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(block.bytes())));
      } catch (CertificateException | IllegalArgumentException damaged) {
        throw file.unusable("is damaged in certificate number " + (certificates.size() + 1));
      }
    }
    if (certificates.isEmpty()) {
      throw file.unusable(
          "has no certificate: a line -----BEGIN CERTIFICATE----- is missing. If it is in DER,"
              + " convert it with: openssl x509 -inform der -in OLD -out NEW. For a bundle in"
              + " PKCS #7, use openssl pkcs7 -print_certs");
    }
    return certificates;
  }

  static PrivateKey key(SecretFile file) {
    List<Block> keys = blocks(file, PKCS8);
    if (keys.size() != 1) {
      throw file.unusable(
          keys.isEmpty()
              ? "has no private key: a line -----BEGIN PRIVATE KEY----- is missing"
              : "has "
                  + keys.size()
                  + " private keys; keep only the key that matches the certificate");
    }
    Block key = keys.get(0);
    boolean hasPassword =
        key.label().startsWith("ENCRYPTED") || key.base64().contains("Proc-Type:");
    if (hasPassword || !List.of(PKCS8, PKCS1).contains(key.label())) {
      throw file.unusable(
          (hasPassword ? "has a key with a password" : "has a key that is not in PKCS #8")
              + "; convert it with: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
    }
    try {
      return key.label().equals(PKCS1)
          ? DERPrivateKeyLoader.load(new PEMDecoder.DERData(PKCS1, key.bytes()))
          : pkcs8(key.bytes());
    } catch (GeneralSecurityException | RuntimeException damaged) {
      // The cause is omitted, because its message may quote the key.
      throw file.unusable("has a private key that is damaged, or is not RSA, EC or EdDSA");
    }
  }

  private static PrivateKey pkcs8(byte[] key) throws GeneralSecurityException {
    PKCS8EncodedKeySpec encoded = new PKCS8EncodedKeySpec(key);
    for (String algorithm : List.of("RSA", "EC")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(encoded);
      } catch (InvalidKeySpecException another) {
        // Try the next algorithm.
      }
    }
    return KeyFactory.getInstance("EdDSA").generatePrivate(encoded);
  }

  private static List<Block> blocks(SecretFile file, String labelEnd) {
    List<Block> blocks = new ArrayList<>();
    Matcher begin = BEGIN.matcher(file.text());
    while (begin.find()) {
      String label = begin.group(1);
      if (label.endsWith(labelEnd)) {
        int end = file.text().indexOf("-----END " + label + "-----", begin.end());
        if (end < 0) {
          throw file.unusable("is cut off: the line -----END " + label + "----- is missing");
        }
        blocks.add(new Block(label, file.text().substring(begin.end(), end)));
      }
    }
    return blocks;
  }
}
