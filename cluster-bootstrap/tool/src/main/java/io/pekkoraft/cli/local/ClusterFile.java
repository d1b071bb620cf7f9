package io.pekkoraft.cli.local;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import io.pekkoraft.cli.admin.HttpAccess;
import io.pekkoraft.cli.admin.NodeClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The configuration file that the nodes of a local cluster share. */
public final class ClusterFile {
  public static final String NAME = "cluster.conf";
  private static final String MEMBERS = "pekko-raft.node.members";
  private static final String CERTIFICATE = "pekko-raft.node.http.tls.certificate";
  private static final String TOKEN_FILE = "pekko-raft.node.http.token-file";

  private ClusterFile() {}

  /** A node in the list of members. */
  public record Entry(String id, String host, int port, int httpPort, boolean witness) {}

  /** Returns the cluster's directory. */
  public static Path directory(Path file) {
    return Objects.requireNonNullElse(file.getParent(), Path.of("."));
  }

  /**
   * Returns an HTTP client for each node, by id.
   *
   * @throws IOException if the file is missing or malformed
   */
  public static Map<String, NodeClient> read(Path file) throws IOException {
    return read(file, new HttpAccess(System.getenv()));
  }

  /**
   * Returns a client for each node. The clients use HTTPS if the file or the environment configures
   * a server certificate. They present the token that the file names, if this user can read it.
   */
  public static Map<String, NodeClient> read(Path file, HttpAccess access) throws IOException {
    List<Entry> entries = entries(file);
    Config settings = settings(file);
    boolean secure =
        access.file("PEKKO_RAFT_HTTP_CERTIFICATE") != null || namesCertificate(settings);
    HttpAccess withToken = tokenFile(settings).map(access::withDefaultToken).orElse(access);
    Map<String, NodeClient> nodes = new LinkedHashMap<>();
    for (Entry entry : entries) {
      String address = entry.host() + ":" + entry.httpPort();
      nodes.put(entry.id(), withToken.node((secure ? "https://" : "") + address));
    }
    return nodes;
  }

  private static Config settings(Path file) throws IOException {
    try {
      return ConfigFactory.parseFile(file.toFile())
          .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
    } catch (ConfigException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  private static boolean namesCertificate(Config settings) throws IOException {
    try {
      return settings.hasPath(CERTIFICATE) && !settings.getString(CERTIFICATE).isEmpty();
    } catch (ConfigException.NotResolved ofEachNode) {
      return true;
    } catch (ConfigException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  private static Optional<Path> tokenFile(Config settings) {
    try {
      return Optional.of(Path.of(settings.getString(TOKEN_FILE)))
          .filter(file -> Files.isRegularFile(file) && Files.isReadable(file));
    } catch (ConfigException | InvalidPathException noneForAllNodes) {
      return Optional.empty();
    }
  }

  /**
   * @throws IOException if the file is missing or malformed
   */
  public static List<Entry> entries(Path file) throws IOException {
    if (!Files.isReadable(file)) {
      throw new IOException(
          "there is no "
              + file
              + ": start the cluster first, with "
              + new Commands(directory(file)).runCluster()
              + ", or name the directory of its data (see --help)");
    }
    try {
      List<Entry> entries = new ArrayList<>();
      for (Config member : ConfigFactory.parseFile(file.toFile()).getConfigList(MEMBERS)) {
        entries.add(
            new Entry(
                member.getString("id"),
                member.getString("host"),
                member.getInt("port"),
                member.getInt("http-port"),
                member.hasPath("witness") && member.getBoolean("witness")));
      }
      return entries;
    } catch (ConfigException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }
}
