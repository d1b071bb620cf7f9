package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigValue;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.server.http.security.HttpProtection;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings that protect HTTP, and refuses a configuration that was meant to protect the
 * node but would leave it open.
 */
final class ProtectionSettings {
  private static final String HTTP = "pekko-raft.node.http";
  private static final String TOKEN_FILE = "token-file";
  private static final String CERTIFICATE = "tls.certificate";
  private static final String KEY = "tls.key";
  private static final String AUTHORITIES = "tls.client-authorities";
  private static final String PROTECT_READS = "protect-reads";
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
              .withKnownNames(
                  List.of(ownHost, http.getString("host")), http.getStringList("allowed-origins"));
      return http.getBoolean(PROTECT_READS) ? protection.withProtectedReads() : protection;
    } catch (IllegalArgumentException unfit) {
      throw OperatorException.configuration(HTTP + ": " + unfit.getMessage() + ".");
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
    for (String key : Stream.concat(FILES.stream(), Stream.of(PROTECT_READS)).toList()) {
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
