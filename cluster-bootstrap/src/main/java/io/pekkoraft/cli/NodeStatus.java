package io.pekkoraft.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import java.util.List;
import java.util.Locale;

/**
 * What a node says of itself, as at {@code /status}.
 *
 * @param pid the number of its process; 0 if it does not say
 * @param role in small letters
 * @param witness true if it votes, and keeps no data
 * @param leader the leader's id; empty if it knows of none
 * @param leaderHttp where the leader serves HTTP; empty if unknown
 * @param reason why there is no leader; empty if there is one
 * @param removed true if the others have told it that it was removed from the group
 * @param members their ids, as far as the node knows
 */
public record NodeStatus(
    String node,
    long pid,
    String role,
    boolean witness,
    long term,
    String leader,
    String leaderHttp,
    long appliedIndex,
    String reason,
    boolean removed,
    List<String> members) {

  static NodeStatus parse(String json) {
    try {
      Config status =
          ConfigFactory.parseString(
              json, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
      return new NodeStatus(
          status.getString("node"),
          status.hasPath("pid") ? status.getLong("pid") : 0,
          role(status.getString("role")),
          status.hasPath("witness") && status.getBoolean("witness"),
          status.hasPath("term") ? status.getLong("term") : 0,
          text(status, "leader.id"),
          text(status, "leader.http"),
          status.hasPath("appliedIndex") ? status.getLong("appliedIndex") : 0,
          text(status, "reason"),
          status.hasPath("removed") && status.getBoolean("removed"),
          status.hasPath("members")
              ? status.getConfigList("members").stream().map(m -> m.getString("id")).toList()
              : List.of());
    } catch (ConfigException malformed) {
      throw new IllegalArgumentException(
          "not a node's status: " + malformed.getMessage(), malformed);
    }
  }

  /** As a member without HTTP says it. */
  static NodeStatus of(RaftStatus status) {
    NodeId leader = status.leader();
    boolean formed = status.group().incarnation() != 0;
    return new NodeStatus(
        status.node().value(),
        0,
        formed ? role(status.role().name()) : "forming",
        status.configuration().isWitness(status.node()),
        status.term(),
        leader == null ? "" : leader.value(),
        "",
        status.appliedIndex(),
        status.reason(),
        status.removed(),
        status.configuration().members().stream().map(member -> member.id().value()).toList());
  }

  boolean leads() {
    return role.equals("leader");
  }

  private static String role(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String text(Config status, String path) {
    return status.hasPath(path) ? status.getString(path) : "";
  }
}
