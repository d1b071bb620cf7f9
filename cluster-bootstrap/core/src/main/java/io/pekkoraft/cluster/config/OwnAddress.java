package io.pekkoraft.cluster.config;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.AddressSettings.From;
import io.pekkoraft.cluster.config.NodeConfiguration.ListedMember;
import io.pekkoraft.cluster.directory.AddressFile;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.formation.MemberList;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.tls.OpenRemoting;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Artery address of this process. The addresses of the members in {@code
 * pekko-raft.node.members} are built from this one, because all members have the same actor system
 * name.
 *
 * @param text the address, as {@code pekko://system@host:port}
 */
public record OwnAddress(String text) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnAddress.class);

  /**
   * @throws OperatorException if the actor system cannot be reached by others
   */
  public static OwnAddress of(ActorSystem<?> system) {
    Address own = ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress();
    if (own.host().isEmpty()) {
      throw OperatorException.configuration(
          "pekko.actor.provider is '"
              + system.settings().config().getString("pekko.actor.provider")
              + "': members talk over Artery, which needs 'remote' or 'cluster'.");
    }
    String unfit = whyUnfit(own.getHost().orElse(""));
    if (unfit != null) {
      throw OperatorException.configuration(
          "pekko.remote.artery.canonical.hostname: " + unfit + ".");
    }
    return new OwnAddress(own.toString());
  }

  /** Whether the process has real remoting. A simulated one has only an address. */
  static boolean hasSocket(ActorSystem<?> system) {
    return OpenRemoting.listens((ExtendedActorSystem) system.classicSystem());
  }

  /**
   * Whether the process names or binds an address that is not a loopback address. Both count,
   * because a machine often resolves its own name to a loopback address.
   */
  static boolean isOnNetwork(ActorSystem<?> system) {
    String bound = system.settings().config().getString("pekko.remote.artery.bind.hostname");
    return hasSocket(system)
        && !((bound.isEmpty() || OpenRemoting.isLoopback(bound))
            && OpenRemoting.isLoopback(system.address().getHost().orElse("")));
  }

  /**
   * Returns an error message if Pekko cannot send to this host, and null otherwise. Pekko parses
   * addresses with {@link URI}, which does not accept a host such as {@code my_host}.
   */
  static @Nullable String whyUnfit(String host) {
    try {
      if (new URI("pekko://system@" + NodeConfiguration.hostAndPort(host, 1)).getHost() != null) {
        return null;
      }
    } catch (URISyntaxException malformed) {
      // Reported below.
    }
    return "Pekko cannot send to '"
        + host
        + "': a host name may contain only letters, digits, '-' and '.' (no '_'), and its last"
        + " part must begin with a letter. Give the host another name, or use its IP address";
  }

  /** Returns a member's address, assuming that its actor system has the same name as this one. */
  private String addressOf(ListedMember member) {
    return text.substring(0, text.indexOf('@') + 1) + member.hostAndPort();
  }

  /** Returns the addresses known at startup: the configured ones, or those discovered earlier. */
  public Map<NodeId, String> known(NodeConfiguration configuration, @Nullable DataDirectory data) {
    Map<NodeId, String> addresses = new HashMap<>();
    if (configuration.addresses().from() == From.CONFIGURATION) {
      configuration.members().forEach(member -> addresses.put(member.id(), addressOf(member)));
    } else {
      if (data != null) {
        addresses.putAll(new AddressFile(data.files()).read());
      }
      ListedMember self = configuration.self();
      if (self != null) {
        addresses.put(self.id(), text);
      }
    }
    return addresses;
  }

  /** Returns the configured members with their full Artery addresses. */
  public MemberList list(NodeConfiguration configuration) {
    List<Entry> entries =
        configuration.members().stream()
            .map(member ->
                new Entry(
                    member.id(),
                    member.host().isEmpty() ? "" : addressOf(member),
                    member.witness()))
            .toList();
    return new MemberList(entries);
  }

  /**
   * Checks this process's address against the member list. If the list has addresses, this check
   * stops a process that was given another member's id, before it joins any group.
   *
   * @throws OperatorException if the id and the address of this process do not match the list
   */
  public void requireConfigured(NodeConfiguration configuration) {
    ListedMember self = configuration.self();
    if (self == null) {
      requireUnlistedAddress(configuration);
      return;
    }
    if (self.host().isEmpty()) {
      return;
    }
    String listed = addressOf(self);
    if (!listed.equals(text)) {
      throw OperatorException.configuration(
          "pekko-raft.node.id is '"
              + self.id()
              + "', which pekko-raft.node.members lists at "
              + self.hostAndPort()
              + ", but this actor system is at "
              + text.substring(text.indexOf('@') + 1)
              + ". Each process has its own id. Correct the id, its entry in the list, or"
              + " pekko.remote.artery.canonical.hostname and port.");
    }
  }

  /** Checks that a client does not run at the address of a listed member. */
  private void requireUnlistedAddress(NodeConfiguration configuration) {
    for (ListedMember member : configuration.members()) {
      if (!member.host().isEmpty() && addressOf(member).equals(text)) {
        throw OperatorException.configuration(
            "pekko-raft.node.id is not '"
                + member.id()
                + "', but pekko-raft.node.members lists that id at "
                + member.hostAndPort()
                + ", which is the address of this actor system: set the id.");
      }
    }
    if (!configuration.members().isEmpty()) {
      LOG.info(
          "this process is a client of the members {}, since pekko-raft.node.id is not among them",
          configuration.members().stream().map(ListedMember::id).toList());
    }
  }
}
