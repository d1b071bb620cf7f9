package io.pekkoraft.transport.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * The hosts for which a certificate is valid: its subject alternative names, or its common name if
 * it has none.
 */
record CertificateNames(Set<String> hosts) {
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  /**
   * @throws CertificateParsingException if its names cannot be read
   */
  static CertificateNames of(X509Certificate certificate) throws CertificateParsingException {
    Set<String> hosts = new TreeSet<>();
    Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
    if (alternatives != null) {
      for (List<?> alternative : alternatives) {
        int kind = (Integer) alternative.get(0);
        if (kind == DNS_NAME || kind == IP_ADDRESS) {
          hosts.add(((String) alternative.get(1)).toLowerCase(Locale.ROOT));
        }
      }
    }
    return new CertificateNames(hosts.isEmpty() ? commonName(certificate) : hosts);
  }

  private static Set<String> commonName(X509Certificate certificate)
      throws CertificateParsingException {
    try {
      Set<String> names = new TreeSet<>();
      new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .forEach(part -> names.add(part.getValue().toString().toLowerCase(Locale.ROOT)));
      return names;
    } catch (InvalidNameException malformed) {
      throw new CertificateParsingException(malformed);
    }
  }

  /**
   * @param host a name or an IP address, which is not looked up
   */
  boolean include(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    String wanted = host.toLowerCase(Locale.ROOT);
    return hosts.stream()
        .anyMatch(name ->
            address == null
                ? name.equals(wanted) || isWildcardOf(name, wanted)
                : Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name)));
  }

  /** A wildcard stands for exactly one label, the leftmost one (RFC 6125, 6.4.3). */
  private static boolean isWildcardOf(String name, String host) {
    int dot = host.indexOf('.');
    return name.startsWith("*.") && dot > 0 && host.substring(dot).equals(name.substring(1));
  }
}
