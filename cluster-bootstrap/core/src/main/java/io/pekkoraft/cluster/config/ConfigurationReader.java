package io.pekkoraft.cluster.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.AddressSettings.Discovery;
import io.pekkoraft.cluster.config.AddressSettings.From;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.host.SettingsReader;
import io.pekkoraft.log.NameRules;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectorySetting;
import io.pekkoraft.persistence.file.StoreDirectories;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates a {@link NodeConfiguration}. An invalid setting causes an {@link
 * OperatorException} that names the key.
 */
public final class ConfigurationReader {
  private static final String ROOT = "pekko-raft";
  private static final String ID = "pekko-raft.node.id";
  private static final String MEMBERS = "pekko-raft.node.members";
  public static final String JOIN = "pekko-raft.node.join";
  private static final String AUTO_INIT = "pekko-raft.node.auto-init";
  private static final String UNLISTED = "pekko-raft.node.unlisted";
  private static final String LEARNER = "pekko-raft.node.learner";
  private static final String WITNESS = "pekko-raft.node.witness";
  private static final String ADDRESSES = "pekko-raft.addresses.";
  private static final String REPLICATED_PLUGINS = "io.pekkoraft.journal.plugin.";

  private final Config config;

  private ConfigurationReader(Config config) {
    this.config = config;
  }

  public static NodeConfiguration read(Config all) {
    try {
      UnknownKeys.refuse(ROOT, all, Packaged.KNOWN_KEYS);
      return new ConfigurationReader(all).read();
    } catch (ConfigException e) {
      throw OperatorException.configuration("configuration: " + e.getMessage());
    }
  }

  /**
   * Whether a new data directory waits for {@code raft init}. Simulated machines count as a
   * network.
   */
  public static boolean needsInit(ActorSystem<?> system) {
    return !system.settings().config().getBoolean(AUTO_INIT)
        && (!OwnAddress.hasSocket(system) || OwnAddress.isOnNetwork(system));
  }

  /**
   * The packaged defaults. They are read with the library's class loader, because the context class
   * loader of the first caller may differ.
   */
  private static final class Packaged {
    private static final ClassLoader LOADER = ConfigurationReader.class.getClassLoader();

    /**
     * The keys that a configuration may set. The keys of {@code pekko-raft-test.conf} are included,
     * because that file sets a key of the journal, which would be unknown if the journal's jar were
     * missing.
     */
    static final Config KNOWN_KEYS =
        ConfigFactory.defaultReference(LOADER)
            .withFallback(ConfigFactory.parseResources(LOADER, "pekko-raft-test.conf"));
  }

  private NodeConfiguration read() {
    String given = config.getString(ID);
    @Nullable NodeId id = given.isEmpty() ? null : valid(ID, NodeId::of);
    AddressSettings addresses = addresses();
    List<ListedMember> members = members(addresses.from());
    boolean member = members.stream().anyMatch(listed -> listed.id().equals(id));
    boolean hasDirectory = !config.getString(StoreDirectories.DATA_DIR).isBlank();
    if (!valid(UNLISTED, ConfigurationReader::isClient) && !member && hasDirectory) {
      throw notListed(given, members);
    }
    config.getBoolean(AUTO_INIT); // refuses another type before anything is opened
    if (config.getBoolean(LEARNER) && !config.getBoolean(JOIN)) {
      throw OperatorException.configuration(
          LEARNER
              + " is true, and "
              + JOIN
              + " is not: all founders are voters, so only a joining node can be a learner.");
    }
    return new NodeConfiguration(
        id,
        valid("pekko-raft.node.cluster", name -> NameRules.check("it", name)),
        member || hasDirectory
            ? valid(StoreDirectories.DATA_DIR, text -> directory(config, StoreDirectories.DATA_DIR))
            : null,
        members,
        addresses,
        askAgainAfter(),
        SettingsReader.protocol(config.getConfig(ROOT)),
        valid("pekko-raft.journal-plugin", this::plugin),
        valid("pekko-raft.snapshot-plugin", this::plugin),
        config.getInt("pekko-raft.max-requests"),
        valid("pekko-raft.coordination.group", name -> NameRules.check("it", name)),
        valid("pekko-raft.coordination.start", ConfigurationReader::atOnce),
        valid("pekko-raft.node.readmission", ConfigurationReader::readmitsItself),
        config.getBoolean(LEARNER));
  }

  /**
   * Returns the interval at which formation requests are repeated. It is at most the election
   * timeout, because a founder that has lost its disk must learn within that time that its group
   * already exists.
   */
  private Duration askAgainAfter() {
    Duration wanted = config.getDuration("pekko-raft.formation.ask-again-after");
    Duration longest = config.getDuration("pekko-raft.election-timeout");
    return wanted.compareTo(longest) < 0 ? wanted : longest;
  }

  /**
   * Returns the error for a process that has a data directory but is not in the member list. Such a
   * process is probably a member with a misspelled id. If it ran as a client, it would report that
   * it is ready, and nobody would notice that its groups lack a voter.
   */
  private static OperatorException notListed(String id, List<ListedMember> members) {
    return OperatorException.configuration(
        ID
            + (id.isEmpty() ? " is not set; it must be" : " is '" + id + "', which is not")
            + " one of "
            + MEMBERS
            + " = "
            + members.stream().map(ListedMember::id).toList()
            + ": give this process its id from that list, or add it to the list on all nodes. If"
            + " it should only be a client, set "
            + UNLISTED
            + " = client, or do not set "
            + StoreDirectories.DATA_DIR
            + ".");
  }

  private <T> T valid(String path, Function<String, T> check) {
    String text = config.getString(path);
    if (text.isBlank()) {
      throw OperatorException.configuration(
          path
              + " is not set"
              + (path.equals(StoreDirectories.DATA_DIR)
                  ? ": give a directory on a local disk, for this process alone."
                  : "."));
    }
    try {
      return check.apply(text);
    } catch (IllegalArgumentException e) {
      throw OperatorException.configuration(path + " is '" + text + "': " + e.getMessage());
    }
  }

  /**
   * Reads a setting that names a directory, and returns the absolute path.
   *
   * @throws OperatorException if {@link DirectorySetting} refuses it
   */
  public static Path directory(Config config, String setting) {
    try {
      return DirectorySetting.parse(setting, config.getString(setting));
    } catch (IllegalArgumentException wrong) {
      throw OperatorException.configuration(wrong.getMessage() + ".");
    }
  }

  private String plugin(String path) {
    if (!config.hasPath(path) || !config.hasPath(path + ".class")) {
      throw new IllegalArgumentException(
          "the configuration has no such section with a class; is its library on the class path?");
    }
    if (config.getString(path + ".class").startsWith(REPLICATED_PLUGINS)) {
      throw new IllegalArgumentException(
          "that is a plug-in of the replicated journal, which cannot store the Raft log that it"
              + " depends on. Remove this setting; pekko.persistence.journal.plugin and"
              + " pekko.persistence.snapshot-store.plugin choose the plug-ins of your entities");
    }
    return path;
  }

  private static boolean atOnce(String text) {
    return switch (text) {
      case "at-once" -> true;
      case "when-used" -> false;
      default -> throw new IllegalArgumentException("must be at-once or when-used");
    };
  }

  private static boolean isClient(String text) {
    return switch (text) {
      case "client" -> true;
      case "refuse" -> false;
      default -> throw new IllegalArgumentException("must be refuse or client");
    };
  }

  private static boolean readmitsItself(String text) {
    return switch (text) {
      case "automatic" -> true;
      case "by-operator" -> false;
      default -> throw new IllegalArgumentException("must be automatic or by-operator");
    };
  }

  // --- addresses and members

  private AddressSettings addresses() {
    From from = valid(ADDRESSES + "from", ConfigurationReader::from);
    Config discovery = config.getConfig(ADDRESSES + "discovery");
    String service = discovery.getString("service-name");
    if (from == From.DISCOVERY && service.isBlank()) {
      throw OperatorException.configuration(
          ADDRESSES
              + "discovery.service-name is not set: with "
              + ADDRESSES
              + "from = discovery it names the service whose instances are asked.");
    }
    return new AddressSettings(
        from,
        config.getDuration(ADDRESSES + "ask-interval"),
        new Discovery(
            discovery.getString("method"),
            service,
            discovery.getString("port-name"),
            discovery.getString("protocol"),
            discovery.getDuration("lookup-timeout")),
        config.getString(ADDRESSES + "cluster.role"));
  }

  private static From from(String text) {
    for (From from : From.values()) {
      if (from.name().toLowerCase(Locale.ROOT).equals(text)) {
        return from;
      }
    }
    throw new IllegalArgumentException(
        "must be one of " + Arrays.toString(From.values()).toLowerCase(Locale.ROOT));
  }

  private List<ListedMember> members(From from) {
    List<ListedMember> members = new ArrayList<>();
    Set<NodeId> ids = new HashSet<>();
    Set<String> places = new HashSet<>();
    for (Config entry : entries()) {
      ListedMember member = member(entry, from);
      if (config.getBoolean(WITNESS) && member.id().value().equals(config.getString(ID))) {
        member = new ListedMember(member.id(), member.host(), member.port(), true);
      }
      if (!ids.add(member.id())) {
        throw wrongMembers("'" + member.id() + "' is listed twice");
      }
      if (!member.host().isEmpty() && !places.add(member.hostAndPort())) {
        throw wrongMembers("'" + member.id() + "': another member has the same address");
      }
      members.add(member);
    }
    if (members.isEmpty()) {
      throw wrongMembers(
          "the list of members is empty; list all nodes, the same on each of them. A single process"
              + " for development, or a test that needs the journal or a group, can include"
              + " pekko-raft-dev.conf, in place of any pekko-raft-test.conf: include"
              + " classpath(\"pekko-raft-dev.conf\")");
    }
    return List.copyOf(members);
  }

  private List<? extends Config> entries() {
    try {
      return config.getConfigList(MEMBERS);
    } catch (ConfigException.WrongType e) {
      throw wrongMembers(
          "an entry must look like { id = a, host = 10.0.0.1, port = 2551 }; " + e.getMessage());
    }
  }

  private static ListedMember member(Config entry, From from) {
    for (String key : entry.root().keySet()) {
      if (!List.of("id", "host", "port", "http-port", "witness").contains(key)) {
        throw wrongMembers(
            "unknown key '"
                + key
                + "' ("
                + entry.origin().description()
                + "); an entry has id, host, port, http-port and witness");
      }
    }
    if (!entry.hasPath("id")) {
      throw wrongMembers("an entry (" + entry.origin().description() + ") has no id");
    }
    NodeId id;
    try {
      id = NodeId.of(entry.getString("id"));
    } catch (IllegalArgumentException e) {
      throw wrongMembers(e.getMessage());
    }
    boolean complete = entry.hasPath("host") && entry.hasPath("port");
    if (from == From.CONFIGURATION && !complete) {
      throw wrongMembers(
          "'"
              + id
              + "' has no "
              + (entry.hasPath("host") ? "port" : "host")
              + "; with "
              + ADDRESSES
              + "from = configuration each entry needs host and port");
    }
    if (entry.hasPath("http-port")) {
      port(entry, "http-port");
    }
    boolean witness = entry.hasPath("witness") && entry.getBoolean("witness");
    // The entry's host and port are ignored unless the addresses come from the configuration.
    // Founders compare their member lists, and an unused address must not make the lists differ.
    return from == From.CONFIGURATION
        ? new ListedMember(id, host(entry), port(entry, "port"), witness)
        : new ListedMember(id, "", 0, witness);
  }

  private static String host(Config entry) {
    String host = entry.getString("host");
    if (host.isBlank() || host.chars().anyMatch(c -> c <= ' ' || c == '@' || c == '/')) {
      throw wrongMembers("'" + host + "' is not a host");
    }
    String unfit = OwnAddress.whyUnfit(host);
    if (unfit != null) {
      throw wrongMembers(unfit);
    }
    return host;
  }

  private static int port(Config entry, String key) {
    int port = entry.getInt(key);
    if (port < 1 || port > 65_535) {
      throw wrongMembers(key + " is " + port + ", must be from 1 to 65535");
    }
    return port;
  }

  private static OperatorException wrongMembers(@Nullable String what) {
    return OperatorException.configuration(MEMBERS + ": " + what + ".");
  }
}
