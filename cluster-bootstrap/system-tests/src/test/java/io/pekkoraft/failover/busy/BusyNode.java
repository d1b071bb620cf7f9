package io.pekkoraft.failover.busy;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.SingletonNode;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;

/**
 * A Cluster node that sends each job from {@link BusyCluster} to two singletons. Some tests run
 * this class with the jars of an earlier release, so it uses only the released API.
 */
public final class BusyNode {
  static final String OURS = "ours";
  static final String PEKKOS = "pekkos";

  /**
   * How the singleton {@code ours} is started. The first three values are the steps of a {@link
   * RollingMove} from Pekko's Cluster Singleton to {@link RaftSingleton}.
   */
  public enum Stage {
    BEFORE_MOVE,
    FIRST_RELEASE,
    SECOND_RELEASE,
    RAFT_SINGLETON
  }

  private final ActorSystem<?> system;
  private final Map<String, ActorRef<String>> proxies = new TreeMap<>();

  private BusyNode(ActorSystem<?> system) {
    this.system = system;
  }

  /** The only argument is the configuration. */
  public static void main(String[] arguments) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "busy", ConfigFactory.load(ConfigFactory.parseString(arguments[0])));
    BusyNode node = new BusyNode(system);
    SingletonNode.endWithInput(line -> node.execute(line.split(" ", -1)));
    Cluster.get(system).registerOnMemberUp(() -> Report.say("up"));
  }

  private void execute(String[] words) {
    switch (words[0]) {
      case "init" -> init(Stage.valueOf(words[1]));
      case "job" -> proxies.values().forEach(proxy -> proxy.tell(String.join(" ", words)));
      case "lead" -> handLeadershipTo(NodeId.of(words[1]));
      default -> throw new IllegalArgumentException(words[0]);
    }
  }

  private void init(Stage stage) {
    RaftSingletonActor<String> actor =
        RaftSingletonActor.of(Worker.create(OURS), OURS).withStopMessage(Worker.STOP);
    proxies.put(PEKKOS, initPekkos(PEKKOS));
    proxies.put(
        OURS,
        switch (stage) {
          case BEFORE_MOVE -> initPekkos(OURS);
          case FIRST_RELEASE -> RollingMove.firstRelease(system, actor);
          case SECOND_RELEASE -> RollingMove.secondRelease(system, actor);
          case RAFT_SINGLETON -> RaftSingleton.get(system).init(actor);
        });
  }

  private ActorRef<String> initPekkos(String name) {
    return ClusterSingleton.get(system)
        .init(SingletonActor.of(Worker.create(name), name).withStopMessage(Worker.STOP));
  }

  private void handLeadershipTo(NodeId leader) {
    RaftMember member = PekkoRaft.get(system).group("coordination").orElseThrow();
    member
        .status()
        .thenAccept(status -> {
          if (leader.equals(status.leader())) {
            Report.say("led");
          } else {
            member.transferLeadership(leader, Duration.ofSeconds(5));
          }
        });
  }
}
