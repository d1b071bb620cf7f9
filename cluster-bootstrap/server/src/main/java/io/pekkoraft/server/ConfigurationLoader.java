package io.pekkoraft.server;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.pekkoraft.admin.files.ConfigurationFile;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.AddressSettings.From;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.KeyRoom;
import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.server.http.limits.HeapShares;
import io.pekkoraft.server.http.limits.KeySettings;
import io.pekkoraft.server.kv.KeyValueCommand;
import io.pekkoraft.transport.tls.SharedSecretTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the server's configuration from these sources, in order of precedence: system properties,
 * environment, file, packaged defaults. An invalid setting causes an {@link OperatorException} that
 * names the key.
 */
final class ConfigurationLoader {
  private static final String NODE = "pekko-raft.node.";
  private static final String MEMBERS = NODE + "members";

  private final Config config;

  private ConfigurationLoader(Config config) {
    this.config = config;
  }

  /**
   * @param file the configuration file, or null for none
   * @param environment the process's variables
   */
  static ServerConfiguration load(@Nullable Path file, Map<String, String> environment) {
    try {
      Config variables = Environment.read(environment);
      Config written = file == null ? ConfigFactory.empty() : ConfigurationFile.read(file);
      ServerConfiguration configuration =
          load(
              ConfigFactory.systemProperties().withFallback(variables).withFallback(written),
              environment);
      ProtectionSettings.refuseEmptied(configuration.all(), List.of(variables, written));
      ProtectionSettings.refuseMisplaced(configuration.all());
      ConfigurationFile.warnOfUnknownSections(written);
      return configuration;
    } catch (ConfigException e) {
      throw wrong(e);
    }
  }

  /**
   * @param given settings that override the packaged defaults
   */
  static ServerConfiguration load(Config given) {
    return load(given, Map.of());
  }

  private static ServerConfiguration load(Config given, Map<String, String> environment) {
    try {
      Config all =
          given
              .withFallback(HeapDefaults.of(HeapShares.ofThisProcess()))
              .withFallback(ConfigFactory.parseResources("pekko-raft-node.conf"))
              .withFallback(ConfigFactory.defaultReferenceUnresolved())
              .resolve();
      return new ConfigurationLoader(withSecret(all, environment)).read();
    } catch (ConfigException e) {
      throw wrong(e);
    }
  }

  private static Config withSecret(Config all, Map<String, String> environment) {
    try {
      return SharedSecretTls.selectIfGiven(all, environment);
    } catch (IllegalStateException unusable) {
      throw OperatorException.configuration(unusable.getMessage() + ".");
    }
  }

  private static OperatorException wrong(ConfigException e) {
    return OperatorException.configuration("configuration: " + e.getMessage());
  }

  private ServerConfiguration read() {
    for (String key : List.of("id", "data-dir", "cluster", "group", "members")) {
      requireSet(NODE + key);
    }
    // The setting unlisted = client makes NodeConfiguration accept an id that is not in the member
    // list. Such an id is rejected below instead, because the error from NodeConfiguration would
    // suggest running as a client, which the server cannot do.
    NodeConfiguration node =
        NodeConfiguration.of(
            config.withValue(NODE + "unlisted", ConfigValueFactory.fromAnyRef("client")));
    ListedMember self = node.self();
    Path dataDirectory = node.dataDirectory();
    if (self == null || dataDirectory == null) {
      throw OperatorException.configuration(
          NODE
              + "id is '"
              + node.id()
              + "', which is not one of "
              + MEMBERS
              + " = "
              + node.members().stream().map(ListedMember::id).toList()
              + ". The server is always a member, so correct the id. To make this node a new"
              + " voter, add it to that list and set pekko-raft.node.join = true.");
    }
    if (node.addresses().from() != From.CONFIGURATION) {
      throw OperatorException.configuration(
          "pekko-raft.addresses.from: the server can find the other members only through the"
              + " configuration.");
    }
    String bindHost = config.getString(NODE + "bind-host");
    List<? extends Config> listed = config.getConfigList(MEMBERS);
    ServerConfiguration.Http http = http(entry(listed, self.id()));
    return new ServerConfiguration(
        node,
        self,
        group(),
        dataDirectory,
        httpAddresses(listed, self.id(), http),
        bindHost.isEmpty() ? self.host() : bindHost,
        http,
        maxValueBytes(node.protocol()),
        new KeySettings(keyTableBytes(), keysKeptFor(http.requestTimeout())),
        config.getBoolean(NODE + "stop-when-stdin-ends"),
        forActorSystem(self, bindHost));
  }

  private void requireSet(String path) {
    ConfigValue value = config.getValue(path);
    boolean empty =
        value.unwrapped().equals("") || (value instanceof ConfigList list && list.isEmpty());
    if (empty) {
      String variable = Environment.variableOf(path);
      throw OperatorException.configuration(
          path
              + " is not set. Give it in the configuration file"
              + (variable.isEmpty() ? "." : ", or as " + variable + " in the environment."));
    }
  }

  private String group() {
    String path = NODE + "group";
    String group = config.getString(path);
    try {
      return NameRules.check("it", group);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(path + " is '" + group + "': " + e.getMessage());
    }
  }

  private static Config entry(List<? extends Config> listed, NodeId id) {
    return listed.stream()
        .filter(entry -> entry.getString("id").equals(id.value()))
        .findFirst()
        .orElseThrow();
  }

  private static String bracketed(String host) {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  private ServerConfiguration.Http http(Config own) {
    Config http = config.getConfig(NODE + "http");
    int port;
    if (!http.getString("port").equals("listed")) {
      port = http.getInt("port");
      if (port < 0 || port > 65_535) {
        throw OperatorException.configuration(
            NODE + "http: port is " + port + ", must be from 0 to 65535");
      }
    } else {
      port = own.hasPath("http-port") ? own.getInt("http-port") : 8080;
    }
    return new ServerConfiguration.Http(
        http.getString("host"),
        port,
        http.getDuration("request-timeout"),
        http.getBoolean("change-members"),
        ProtectionSettings.read(config, bracketed(own.getString("host"))));
  }

  private static Map<NodeId, String> httpAddresses(
      List<? extends Config> listed, NodeId self, ServerConfiguration.Http http) {
    Map<NodeId, String> addresses = new HashMap<>();
    for (Config entry : listed) {
      if (entry.hasPath("http-port")) {
        addresses.put(
            NodeId.of(entry.getString("id")),
            bracketed(entry.getString("host")) + ":" + entry.getInt("http-port"));
      }
    }
    if (http.port() != 0) {
      addresses.putIfAbsent(self, bracketed(http.host()) + ":" + http.port());
    }
    return Map.copyOf(addresses);
  }

  private int maxValueBytes(NodeSettings protocol) {
    String path = NODE + "max-value-bytes";
    long bytes = config.getBytes(path);
    if (bytes < 1 || bytes > KeyValueCommand.MAX_VALUE_BYTES) {
      throw OperatorException.configuration(
          path + " is " + bytes + " bytes, must be from 1 to " + KeyValueCommand.MAX_VALUE_BYTES);
    }
    int most = protocol.maxCommandBytes() - KeyValueCommand.MAX_OVERHEAD_BYTES;
    if (bytes == KeyValueCommand.MAX_VALUE_BYTES && most > 0) {
      return (int) Math.min(bytes, most);
    }
    long command = bytes + KeyValueCommand.MAX_OVERHEAD_BYTES;
    if (command > protocol.maxCommandBytes()) {
      throw OperatorException.configuration(
          path
              + " is "
              + bytes
              + " bytes: such a value and its key need commands of "
              + command
              + ", and pekko-raft.max-command-bytes allows "
              + protocol.maxCommandBytes()
              + ". Change one of the two settings on all members.");
    }
    return (int) bytes;
  }

  private long keyTableBytes() {
    long bytes = config.getBytes(KeyRoom.SETTING);
    long most = HeapShares.ofThisProcess().maxIdempotencyKeyBytes();
    if (bytes > most) {
      throw OperatorException.configuration(
          "%s is %d bytes, and this heap has room for %d. Lower it, or raise -Xmx."
              .formatted(KeyRoom.SETTING, bytes, most));
    }
    return bytes;
  }

  /**
   * Returns how long idempotency keys are kept. The node retries a write until the request times
   * out, so a key must last at least that long.
   */
  private Duration keysKeptFor(Duration requestTimeout) {
    Duration keptFor = config.getDuration(KeySettings.KEPT_FOR);
    String is = KeySettings.KEPT_FOR + " is " + KeySettings.inWords(keptFor);
    if (keptFor.compareTo(Duration.ofSeconds(1)) < 0
        || keptFor.compareTo(Duration.ofDays(365)) > 0) {
      throw OperatorException.configuration(is + ", must be from 1 second to 365 days");
    }
    // The default duration is exempt from this check, because earlier releases accepted it with any
    // request timeout.
    if (keptFor.compareTo(requestTimeout) < 0 && !keptFor.equals(KeySettings.DEFAULT_KEPT_FOR)) {
      throw OperatorException.configuration(
          "%s, so a key could expire before its write is answered. It must be at least %s, which is %s."
              .formatted(is, NODE + "http.request-timeout", KeySettings.inWords(requestTimeout)));
    }
    return keptFor;
  }

  private Config forActorSystem(ListedMember self, String bindHost) {
    Map<String, Object> own =
        Map.of(
            "pekko.remote.artery.canonical.hostname",
            bracketed(self.host()), // must match the address that the other members use
            "pekko.remote.artery.canonical.port",
            self.port(),
            "pekko.remote.artery.bind.hostname",
            bindHost.isEmpty() ? self.host() : bindHost);
    Config result = config;
    for (Map.Entry<String, Object> entry : own.entrySet()) {
      ConfigValue value =
          ConfigValueFactory.fromAnyRef(entry.getValue(), "derived from pekko-raft.node");
      result = result.withValue(entry.getKey(), value);
    }
    return result;
  }
}
