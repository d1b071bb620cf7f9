package io.pekkoraft.cli.admin;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The status that a node reports.
 *
 * @param groupIncarnation the unique id of the node's group; empty until the group has formed
 * @param version the product version; empty if not reported
 * @param pid the process id; 0 if not reported
 * @param role the Raft role, in lower case
 * @param witness true if the member votes but stores no data
 * @param leader the leader's id; empty if no leader is known
 * @param reason a description of the current problem, such as why there is no leader; may be empty
 * @param stopped true if the member has stopped applying commands
 * @param removed true if the member knows that it was removed from the group
 * @param peers the group's members and its leader, as far as the node knows them
 */
public record NodeStatus(
    String node,
    String groupIncarnation,
    String version,
    long pid,
    String role,
    boolean witness,
    long term,
    String leader,
    long appliedIndex,
    long lastIndex,
    String reason,
    boolean stopped,
    boolean removed,
    List<Peer> peers) {

  /**
   * The addresses of a member. An unknown address is empty.
   *
   * @param address the Artery address
   */
  public record Peer(String id, String address, String http) {
    static Peer of(JsonFields json) {
      return new Peer(json.text("id"), json.text("address"), json.text("http"));
    }
  }

  static NodeStatus of(JsonFields json) {
    List<Peer> peers = new ArrayList<>(json.objects("members", Peer::of));
    Peer leader = Peer.of(json.object("leader"));
    if (json.has("leader") && peers.stream().noneMatch(peer -> peer.id().equals(leader.id()))) {
      peers.add(leader);
    }
    return new NodeStatus(
        json.require("node").text("node"),
        json.text("groupIncarnation").equals("0") ? "" : json.text("groupIncarnation"),
        json.text("version"),
        json.number("pid"),
        role(json.text("role")),
        json.flag("witness"),
        json.number("term"),
        leader.id(),
        json.number("appliedIndex"),
        json.number("lastIndex"),
        json.text("reason"),
        json.has("stopped"),
        json.flag("removed"),
        peers);
  }

  /**
   * Converts a member's status. The peers come from {@code located}, which lists the members with
   * their current addresses.
   */
  static NodeStatus of(RaftStatus status, Configuration located) {
    NodeId leader = status.leader();
    boolean formed = status.group().incarnation() != 0;
    return new NodeStatus(
        status.node().value(),
        formed ? Long.toHexString(status.group().incarnation()) : "",
        "",
        0,
        formed ? role(status.role().name()) : "forming",
        status.configuration().isWitness(status.node()),
        status.term(),
        leader == null ? "" : leader.value(),
        status.appliedIndex(),
        status.lastIndex(),
        status.reason(),
        status.stopped() != null,
        status.removed(),
        located.members().stream()
            .map(member -> new Peer(member.id().value(), member.address(), ""))
            .toList());
  }

  static String role(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean leads() {
    return role.equals("leader");
  }

  /** Returns the ids of the members, as far as the node knows them. */
  public List<String> members() {
    return peers.stream().map(Peer::id).toList();
  }
}
