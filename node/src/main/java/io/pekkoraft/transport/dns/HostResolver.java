package io.pekkoraft.transport.dns;

import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.util.NetUtil;
import java.io.File;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names without caching, from the hosts file and DNS. The JVM's resolver caches
 * results for 30 seconds, so it is only the fallback. Blocks.
 *
 * <p>Netty's DNS resolver is not used, because it would add two modules whose versions must match
 * an application's own Netty. It would also need an event loop, and the JVM's resolver would still
 * be needed as a fallback. And unlike the system's resolver, it ignores the search domains if
 * resolv.conf has {@code ndots:0}, as in Docker's networks.
 */
public final class HostResolver {
  private final File hosts;
  private final Path resolvConf;
  private final String servers;
  private final long timeoutMillis;

  /**
   * @param hosts the hosts file
   * @param resolvConf the file that lists the search domains
   * @param servers the DNS servers, as {@code dns://host:port}; {@code dns:} selects the system's
   *     servers
   * @param timeoutMillis the timeout for each server
   */
  HostResolver(File hosts, Path resolvConf, String servers, long timeoutMillis) {
    this.hosts = hosts;
    this.resolvConf = resolvConf;
    this.servers = servers;
    this.timeoutMillis = timeoutMillis;
  }

  /**
   * Creates a resolver with the system's configuration.
   *
   * @param connectTimeoutNanos the timeout for connecting to a host. A DNS query gets a quarter of
   *     it, to leave time for the JVM's resolver
   */
  public static HostResolver ofThisMachine(long connectTimeoutNanos) {
    long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(connectTimeoutNanos) / 4);
    return new HostResolver(new File("/etc/hosts"), Path.of("/etc/resolv.conf"), "dns:", millis);
  }

  /**
   * @param host a name or an address
   */
  public InetAddress lookUp(String host) throws UnknownHostException {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return InetAddress.getByAddress(host, address);
    }
    String name = host.toLowerCase(Locale.ROOT);
    byte[] found = inHostsFile(name);
    if (found == null) {
      found = byDns(name);
    }
    return found == null ? InetAddress.getByName(host) : InetAddress.getByAddress(host, found);
  }

  private byte @Nullable [] inHostsFile(String name) {
    HostsFileEntriesProvider entries =
        HostsFileEntriesProvider.parser().parseSilently(hosts, StandardCharsets.UTF_8);
    List<InetAddress> found = new ArrayList<>(entries.ipv4Entries().getOrDefault(name, List.of()));
    found.addAll(entries.ipv6Entries().getOrDefault(name, List.of()));
    return found.isEmpty() ? null : found.get(0).getAddress();
  }

  @SuppressWarnings("JdkObsolete") // JNDI wants a Hashtable
  private byte @Nullable [] byDns(String name) {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, servers);
    environment.put("com.sun.jndi.dns.timeout.initial", Long.toString(timeoutMillis));
    environment.put("com.sun.jndi.dns.timeout.retries", "1");
    try {
      DirContext dns = new InitialDirContext(environment);
      try {
        for (String candidate : SearchDomains.read(resolvConf, System.getenv()).candidates(name)) {
          byte[] found = byDns(dns, candidate);
          if (found != null) {
            return found;
          }
        }
      } finally {
        dns.close();
      }
    } catch (NamingException noAnswer) {
      // The caller falls back to the JVM's resolver.
    }
    return null;
  }

  @SuppressWarnings("BanJNDI") // DNS returns strings, so nothing is deserialized
  private static byte @Nullable [] byDns(DirContext dns, String name) throws NamingException {
    for (String type : List.of("A", "AAAA")) {
      try {
        Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
        if (records != null) {
          return NetUtil.createByteArrayFromIpAddressString(records.get().toString());
        }
      } catch (NameNotFoundException none) {
        return null;
      }
    }
    return null;
  }
}
