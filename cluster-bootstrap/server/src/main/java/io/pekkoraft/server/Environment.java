package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.pekkoraft.cluster.OperatorException;
import java.io.File;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configuration by environment variables: {@code PEKKO_RAFT_...}. */
final class Environment {
  private static final Logger LOG = LoggerFactory.getLogger(Environment.class);
  static final String FILE = "PEKKO_RAFT_CONFIG";
  private static final String MEMBERS = "PEKKO_RAFT_MEMBERS";
  private static final String WITNESS = "/witness";
  private static final String PREFIX = "pekko-raft.node.";
  private static final Map<String, String> KEYS =
      Map.ofEntries(
          Map.entry("PEKKO_RAFT_NODE_ID", "id"),
          Map.entry("PEKKO_RAFT_DATA_DIR", "data-dir"),
          Map.entry("PEKKO_RAFT_CLUSTER", "cluster"),
          Map.entry("PEKKO_RAFT_GROUP", "group"),
          Map.entry("PEKKO_RAFT_AUTO_INIT", "auto-init"),
          Map.entry("PEKKO_RAFT_JOIN", "join"),
          Map.entry("PEKKO_RAFT_LEARNER", "learner"),
          Map.entry("PEKKO_RAFT_WITNESS", "witness"),
          Map.entry("PEKKO_RAFT_READMISSION", "readmission"),
          Map.entry("PEKKO_RAFT_BIND_HOST", "bind-host"),
          Map.entry("PEKKO_RAFT_STOP_WHEN_STDIN_ENDS", "stop-when-stdin-ends"),
          Map.entry("PEKKO_RAFT_HTTP_HOST", "http.host"),
          Map.entry("PEKKO_RAFT_HTTP_PORT", "http.port"),
          Map.entry("PEKKO_RAFT_HTTP_CHANGE_MEMBERS", "http.change-members"),
          Map.entry("PEKKO_RAFT_HTTP_TOKEN_FILE", "http.token-file"),
          Map.entry("PEKKO_RAFT_HTTP_PROTECT_READS", "http.protect-reads"),
          Map.entry("PEKKO_RAFT_HTTP_CERTIFICATE", "http.tls.certificate"),
          Map.entry("PEKKO_RAFT_HTTP_KEY", "http.tls.key"),
          Map.entry("PEKKO_RAFT_HTTP_CLIENT_AUTHORITIES", "http.tls.client-authorities"));

  /**
   * Known variables that map to no single setting. Most are for the tools, which may share a
   * server's environment.
   */
  private static final Set<String> OTHERS =
      Set.of(
          FILE,
          MEMBERS,
          "PEKKO_RAFT_LOG_LEVEL",
          "PEKKO_RAFT_PEKKO_LOG_LEVEL",
          "PEKKO_RAFT_LOCK_TOKEN",
          "PEKKO_RAFT_SECRET",
          "PEKKO_RAFT_SECRET_FILE",
          "PEKKO_RAFT_PLAIN_TEXT",
          "PEKKO_RAFT_TRUST_NETWORK",
          "PEKKO_RAFT_TOOL_NODES",
          "PEKKO_RAFT_TOOL_AUTHORITIES",
          "PEKKO_RAFT_TOOL_CERTIFICATE",
          "PEKKO_RAFT_TOOL_KEY");

  /** The variables that Kubernetes injects for a service such as pekko-raft or pekko-raft-http. */
  private static final Pattern KUBERNETES_VARIABLE =
      Pattern.compile("PEKKO_RAFT_(.*_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_.*)?)");

  private Environment() {}

  /** Returns the variable that overrides a setting, or an empty string if there is none. */
  static String variableOf(String path) {
    if (path.equals(PREFIX + "members")) {
      return MEMBERS;
    }
    return KEYS.entrySet().stream()
        .filter(entry -> path.equals(PREFIX + entry.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse("");
  }

  /**
   * @throws OperatorException if the list of members is malformed
   */
  static Config read(Map<String, String> variables) {
    variables.keySet().stream().sorted().forEach(Environment::requireKnown);
    Config config = ConfigFactory.empty("environment");
    for (Map.Entry<String, String> entry : KEYS.entrySet()) {
      String value = value(variables, entry.getKey());
      if (value != null
          && !value.startsWith("tcp://")) { // Kubernetes sets such a URL for a service's port
        config =
            config.withValue(
                PREFIX + entry.getValue(),
                ConfigValueFactory.fromAnyRef(value, "variable " + entry.getKey()));
      }
    }
    String members = value(variables, MEMBERS);
    if (members != null) {
      config =
          config.withValue(
              PREFIX + "members",
              ConfigValueFactory.fromIterable(members(members), "variable " + MEMBERS));
    }
    return config;
  }

  /**
   * Returns a variable's value without surrounding quotes and whitespace. Docker and systemd may
   * leave those characters in the value when they read an environment file. A value that is the
   * exact name of an existing file is returned unchanged.
   */
  static @Nullable String value(Map<String, String> variables, String name) {
    String given = variables.get(name);
    if (given == null) {
      return null;
    }
    String text = given.strip();
    char first = text.isEmpty() ? ' ' : text.charAt(0);
    if (text.length() > 1 && (first == '"' || first == '\'') && text.endsWith("" + first)) {
      text = text.substring(1, text.length() - 1).strip();
    }
    return text.equals(given) || !new File(given).exists() ? text : given;
  }

  static boolean isKnown(String name) {
    return KEYS.containsKey(name) || OTHERS.contains(name);
  }

  /**
   * Rejects a variable name that is probably misspelled. Ignoring the variable could, for example,
   * make the node use the wrong data directory.
   */
  private static void requireKnown(String name) {
    if (isKnown(name)
        || !name.startsWith("PEKKO_RAFT_")
        || KUBERNETES_VARIABLE.matcher(name).matches()) {
      return;
    }
    List<String> known = Stream.concat(KEYS.keySet().stream(), OTHERS.stream()).sorted().toList();
    for (String meant : known) {
      if (Misspelling.isLikely(name, meant)) {
        throw OperatorException.configuration(
            "unknown variable " + name + " in the environment; did you mean " + meant + "?");
      }
    }
    LOG.warn("the variable {} is ignored; the known variables are {}", name, known);
  }

  /** Parses a comma-separated list of {@code id@host:port[/http-port][/witness]}. */
  private static List<Map<String, Object>> members(String text) {
    List<Map<String, Object>> members = new ArrayList<>();
    for (String listed : text.split(",", -1)) {
      boolean witness = listed.strip().endsWith(WITNESS);
      String entry = witness ? listed.substring(0, listed.lastIndexOf(WITNESS)) : listed;
      int at = entry.indexOf('@');
      int colon = entry.lastIndexOf(':');
      int slash = entry.indexOf('/', Math.max(colon, 0));
      if (at < 1 || colon < at + 2) {
        throw OperatorException.configuration(
            MEMBERS
                + " must be a list like a@host:2551/8081,b@host:2552/8082; '"
                + listed.strip()
                + "' does not have that format");
      }
      Map<String, Object> member = new LinkedHashMap<>();
      member.put("id", entry.substring(0, at).strip());
      member.put("host", entry.substring(at + 1, colon).strip());
      member.put("port", entry.substring(colon + 1, slash < 0 ? entry.length() : slash).strip());
      if (slash >= 0) {
        member.put("http-port", entry.substring(slash + 1).strip());
      }
      if (witness) {
        member.put("witness", true);
      }
      members.add(member);
    }
    return members;
  }
}
