package io.pekkoraft.downing.actor;

import io.pekkoraft.coordination.TableView;
import io.pekkoraft.coordination.actor.Coordination;
import io.pekkoraft.downing.ArbiterPort;
import io.pekkoraft.downing.ClusterNode;
import io.pekkoraft.downing.Majorities;
import io.pekkoraft.downing.Roster;
import io.pekkoraft.transport.Transport;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link ArbiterPort} for a real process. It keeps connections to all admitted Cluster
 * nodes (the nodes that the coordination group serves), even while the local member is a follower.
 * As soon as that member becomes the leader, it can therefore tell which nodes have crashed.
 */
final class ArbiterProcess implements ArbiterPort {
  private final Transport transport;
  private final String self;
  private final NodeLiveness liveness;
  private final Coordination.Hosted hosted;
  private final Downing.Groups groups;
  private final LocalVoters voters;
  private final Runnable unwatch;

  private @Nullable TableView seen;
  private List<ClusterNode> admitted = List.of();
  private volatile List<String> watched = List.of();

  ArbiterProcess(
      ActorSystem<?> system,
      DowningSettings settings,
      Coordination.Hosted hosted,
      Downing.Groups groups,
      LocalVoters voters) {
    this.hosted = hosted;
    this.groups = groups;
    this.voters = voters;
    transport = Transport.of(system);
    self = system.address().toString();
    liveness =
        new NodeLiveness(
            transport::bootId, settings.trustsRefusals() ? transport::refuses : address -> false);
    unwatch = transport.watch(() -> watched, closed -> {});
  }

  /** Updates the list of admitted nodes, and observes which are alive. Call this periodically. */
  void tick() {
    TableView present = table();
    if (present != seen) {
      seen = present;
      admitted = new Roster(present).admitted();
      watched = admitted.stream().map(ClusterNode::address).toList();
      liveness.forgetExcept(admitted);
    }
    liveness.observe(admitted);
  }

  void close() {
    unwatch.run();
  }

  @Override
  public Sign signOf(ClusterNode node) {
    return liveness.of(node);
  }

  @Override
  public long epoch() {
    return hosted.group().epoch();
  }

  @Override
  public TableView table() {
    return hosted.table().view();
  }

  @Override
  public @Nullable List<Majorities.Group> groups() {
    return voters.groups();
  }

  @Override
  public boolean hasMember(String address) {
    return groups.addresses().get().containsValue(address);
  }

  @Override
  public boolean answers(String address) {
    return address.equals(self) || transport.isConnected(address);
  }
}
