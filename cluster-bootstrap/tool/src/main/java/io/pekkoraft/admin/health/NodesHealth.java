package io.pekkoraft.admin.health;

import io.pekkoraft.admin.health.HealthVerdict.Level;
import io.pekkoraft.cluster.FailedSingletons;
import io.pekkoraft.observe.GroupNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The health of each node of an application, for {@code raft health} and the status page. */
public record NodesHealth(List<Row> rows) {

  /** The state of a node. */
  public enum State {
    WORKS("healthy"),
    /**
     * The node has not reported whether it works, but there is no sign of a problem. Perhaps the
     * node does not use pekko-raft.
     */
    UNKNOWN("unknown"),
    NOT_READY("degraded"),
    /**
     * The node is a member of a group and does not answer. It holds no shards of Cluster Sharding,
     * so it blocks no entities. Whether writes are affected is reported separately, in the health
     * of each of its groups.
     */
    DOWN("degraded"),
    CANNOT_WORK("failing");

    private final String level;

    State(String level) {
      this.level = level;
    }
  }

  /**
   * One node.
   *
   * @param name the id of a member, or the host and port of a client
   */
  public record Row(String name, String address, State state, String problem) {
    Map<String, Object> fields() {
      return Map.of(
          "name",
          name,
          "address",
          address,
          "state",
          state.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          "level",
          state.level,
          "problem",
          problem);
    }
  }

  /**
   * Returns the overall health of the nodes if one of them cannot work or is not ready, and empty
   * otherwise.
   */
  public Optional<HealthVerdict> verdict() {
    boolean onlySingletons =
        rows.stream()
            .filter(row -> row.state == State.CANNOT_WORK)
            .allMatch(row -> FailedSingletons.isCauseOf(row.problem));
    String headline = onlySingletons ? "A singleton has failed on " : "Entities cannot work on ";
    return verdict(State.CANNOT_WORK, Level.FAILING, headline)
        .or(() -> verdict(State.NOT_READY, Level.DEGRADED, "Not ready: "));
  }

  private Optional<HealthVerdict> verdict(State state, Level level, String headline) {
    List<String> names = rows.stream().filter(row -> row.state == state).map(Row::name).toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new HealthVerdict(
                level,
                headline + GroupNames.brief(names),
                "This affects %s of %s nodes.".formatted(names.size(), rows.size())));
  }

  /** Returns the nodes' problems. A problem that several nodes share is listed once. */
  public List<Health.Problem> problems() {
    Map<String, List<String>> names = new LinkedHashMap<>();
    rows.stream()
        .filter(row -> row.state != State.WORKS)
        .sorted(Comparator.comparing(Row::state).reversed())
        .forEach(
            row -> names.computeIfAbsent(row.problem, first -> new ArrayList<>()).add(row.name));
    return names.entrySet().stream()
        .map(one -> new Health.Problem(one.getValue(), one.getKey()))
        .toList();
  }

  /** Returns the JSON form of the rows. */
  public List<Map<String, Object>> fields() {
    return rows.stream().map(Row::fields).toList();
  }
}
