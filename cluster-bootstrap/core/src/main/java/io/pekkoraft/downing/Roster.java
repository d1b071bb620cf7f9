package io.pekkoraft.downing;

import io.pekkoraft.coordination.SessionId;
import io.pekkoraft.coordination.TableCommand;
import io.pekkoraft.coordination.TableEntry;
import io.pekkoraft.coordination.TableView;
import io.pekkoraft.downing.Expulsion.Cause;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The admitted and the expelled nodes, as the coordination table records them. The admitted nodes
 * form the Cluster that the coordination group serves.
 *
 * <p>Each node is stored as an ordinary table entry. No process uses the entry's name for a
 * singleton or a lease, so a leader that has downing turned off leaves the entry unchanged. An
 * additional entry records the epoch of the roster.
 *
 * <p>Pekko gives a Cluster no identity, so a new node is admitted when an already admitted node
 * lists it as a Cluster member.
 */
public final class Roster {
  private static final String PREFIX = "cluster-node/";
  private static final String EPOCH = PREFIX + "epoch";

  private final TableView table;
  private final Map<Long, ClusterNode> admitted = new LinkedHashMap<>();
  private final Map<Long, Expulsion> expelled = new LinkedHashMap<>();

  public Roster(TableView table) {
    this.table = table;
    table.entries().stream()
        .filter(entry -> entry.name().equals(name(entry.holder().life())))
        .sorted(Comparator.comparingLong(TableEntry::token))
        .forEach(this::add);
  }

  private void add(TableEntry entry) {
    ClusterNode node = new ClusterNode(entry.holder().name(), entry.holder().life());
    if (entry.owner().isEmpty()) {
      admitted.put(node.uid(), node);
    } else {
      expelled.put(node.uid(), new Expulsion(node, Cause.named(entry.owner())));
    }
  }

  /** Returns the admitted nodes, oldest first. */
  public List<ClusterNode> admitted() {
    return List.copyOf(admitted.values());
  }

  /** Returns the expulsions, oldest first. */
  public List<Expulsion> expulsions() {
    return List.copyOf(expelled.values());
  }

  Roster updatedTo(TableView present) {
    return present == table ? this : new Roster(present);
  }

  /**
   * Returns true if the roster is recorded as belonging to this epoch. Otherwise the roster is
   * empty or inherited from an earlier epoch.
   */
  boolean belongsTo(long epoch) {
    TableEntry entry = table.entry(EPOCH);
    return entry != null && entry.holder().life() == epoch;
  }

  boolean isAdmitted(ClusterNode node) {
    return admitted.containsKey(node.uid());
  }

  boolean admitsAny(List<Long> uids) {
    return uids.stream().anyMatch(admitted::containsKey);
  }

  boolean isExpelled(ClusterNode node) {
    return expelled.containsKey(node.uid());
  }

  List<Expulsion> expulsionsAmong(Stream<Long> uids) {
    return uids.map(expelled::get).filter(Objects::nonNull).distinct().toList();
  }

  /** Returns the UIDs of the nodes that are neither admitted nor expelled. */
  List<Long> unknownAmong(List<Long> uids) {
    return uids.stream()
        .filter(uid -> !admitted.containsKey(uid) && !expelled.containsKey(uid))
        .toList();
  }

  TableCommand takeOver(long epoch) {
    return new TableCommand.Assign(EPOCH, token(EPOCH), new SessionId("epoch", epoch), "", 0);
  }

  TableCommand admit(ClusterNode node) {
    return assign(node, "");
  }

  TableCommand expel(ClusterNode node, Cause cause) {
    return assign(node, cause.name());
  }

  TableCommand forget(ClusterNode node) {
    String name = name(node.uid());
    return new TableCommand.Remove(name, token(name));
  }

  /** Whether the command's table entry has changed since the command was created. */
  boolean hasSettled(TableCommand command) {
    return token(command.name()) != command.expectedToken();
  }

  private TableCommand assign(ClusterNode node, String owner) {
    String name = name(node.uid());
    return new TableCommand.Assign(
        name, token(name), new SessionId(node.address(), node.uid()), owner, 0);
  }

  private long token(String name) {
    TableEntry entry = table.entry(name);
    return entry == null ? 0 : entry.token();
  }

  private static String name(long uid) {
    return PREFIX + uid;
  }
}
