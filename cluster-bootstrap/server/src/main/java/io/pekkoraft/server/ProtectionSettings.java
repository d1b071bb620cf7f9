package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.server.http.security.HttpProtection;
import io.pekkoraft.transport.tls.OpenRemoting;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings that protect HTTP, and refuses a configuration that would leave the node open
 * by mistake.
 */
final class ProtectionSettings {
  private static final String HTTP = "pekko-raft.node.http";
  private static final String TOKEN_FILE = "token-file";
  private static final String CERTIFICATE = "tls.certificate";
  private static final String KEY = "tls.key";
  private static final String AUTHORITIES = "tls.client-authorities";
  private static final String TRUST_NETWORK = "pekko-raft.trust-network";
  private static final Pattern HOST_NAME = Pattern.compile("[\\w.-]+");
  private static final List<String> FILES = List.of(TOKEN_FILE, CERTIFICATE, KEY, AUTHORITIES);

  private ProtectionSettings() {}

  /**
   * @param all the whole configuration, resolved
   * @param ownHost this node's host in the list of members
   * @throws OperatorException if a setting or a file is unusable
   */
  static HttpProtection read(Config all, String ownHost) {
    Config http = all.getConfig(HTTP);
    try {
      HttpProtection protection =
          HttpProtection.of(
                  file(http, TOKEN_FILE),
                  file(http, CERTIFICATE),
                  file(http, KEY),
                  file(http, AUTHORITIES))
              .withKnownNames(hosts(http, ownHost), http.getStringList("allowed-origins"));
      return http.getBoolean("protect-reads") ? protection : protection.withOpenReads();
    } catch (IllegalArgumentException unfit) {
      throw OperatorException.configuration(HTTP + ": " + unfit.getMessage() + ".");
    }
  }

  private static List<String> hosts(Config http, String ownHost) {
    List<String> allowed = http.getStringList("allowed-hosts");
    for (String host : allowed) {
      if (!HOST_NAME.matcher(host).matches()) {
        throw new IllegalArgumentException(
            ("allowed-hosts has '%s'; a host must look like raft.shop.example, without a scheme, a"
                    + " port or a wildcard")
                .formatted(host));
      }
    }
    return Stream.concat(Stream.of(ownHost, http.getString("host")), allowed.stream()).toList();
  }

  /**
   * Rejects HTTP without credentials at an address that other machines can reach, unless the
   * operator trusts the network. Blocks, to look up the host.
   */
  static void refuseOpen(ServerConfiguration configuration) {
    ServerConfiguration.Http http = configuration.http();
    if (http.protection().hasCredentials() || OpenRemoting.trustsNetwork(configuration.all())) {
      return;
    }
    InetSocketAddress address = http.address();
    // PortCheck reports an unknown host.
    if (!address.isUnresolved() && !address.getAddress().isLoopbackAddress()) {
      throw OperatorException.configuration(
          ("%1$s.host is %2$s, so every machine that reaches it could read and delete all data. Put"
               + " the same random token into a file on all nodes, for example with `openssl rand"
               + " -hex 32`, and name that file in %1$s.%3$s or PEKKO_RAFT_HTTP_TOKEN_FILE. If the"
               + " network is protected otherwise, set %4$s = on (docs/operations/secure.md).")
              .formatted(HTTP, http.host(), TOKEN_FILE, TRUST_NETWORK));
    }
  }

  private static @Nullable Path file(Config http, String key) {
    String file = http.getString(key);
    return file.isEmpty() ? null : Path.of(file);
  }

  /**
   * Rejects an empty environment variable or system property that would disable a protection
   * configured elsewhere.
   *
   * @param sources the settings from the environment and from the file, with their substitutions
   *     not yet resolved
   */
  static void refuseEmptied(Config all, List<Config> sources) {
    for (String key : FILES) {
      String path = HTTP + "." + key;
      ConfigOrigin origin = all.getValue(path).origin();
      boolean isWritten = origin.filename() != null || origin.resource() != null;
      if (all.getString(path).isEmpty()
          && !isWritten
          && sources.stream().anyMatch(source -> sets(source, path))) {
        throw OperatorException.configuration(
            ("%s is configured, but an empty value (%s) would switch it off. Remove the empty"
                    + " value, or replace it with a file name.")
                .formatted(path, origin.description()));
      }
    }
  }

  private static boolean sets(Config source, String path) {
    try {
      return source.hasPath(path) && !source.getString(path).isEmpty();
    } catch (ConfigException.NotResolved substitution) {
      return true;
    }
  }

  /**
   * Rejects a protection setting that is in the wrong block of the configuration, unless it is also
   * set in the right block.
   */
  static void refuseMisplaced(Config all) {
    for (String key : FILES) {
      String path = HTTP + "." + key;
      if (all.getValue(path).origin().resource() == null && !all.getString(path).isEmpty()) {
        continue; // the user has set it in the right block
      }
      for (Map.Entry<String, ConfigValue> entry : all.entrySet()) {
        String found = entry.getKey();
        boolean isAlike =
            found.equals(key)
                || found.equals("node." + key)
                || ("." + found).endsWith(".http." + key)
                || (found.startsWith("pekko")
                    && found.endsWith("." + key)
                    && entry.getValue().origin().resource() == null);
        if (isAlike && !found.equals(path) && !entry.getValue().unwrapped().equals("")) {
          throw OperatorException.configuration(
              "%s (%s) has no effect there, and the node would run without that protection. Move it to %s; check the braces around it."
                  .formatted(found, entry.getValue().origin().description(), path));
        }
      }
    }
  }
}
