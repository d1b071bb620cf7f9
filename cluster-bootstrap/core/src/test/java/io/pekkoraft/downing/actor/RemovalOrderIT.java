package io.pekkoraft.downing.actor;

import static io.pekkoraft.downing.actor.GatedSystems.INCLUDE;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.pekkoraft.downing.NodeAgent.State;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;
import scala.concurrent.ExecutionContext;

/**
 * When a node is removed, Pekko notifies both Sharding's coordinator and the replicator that stores
 * the coordinator's state. Either of them may be notified first.
 */
@Tag("extended")
@Tag("downing")
class RemovalOrderIT {
  private static final AtomicBoolean WAS_LATE = new AtomicBoolean();

  /**
   * With these settings, the test times out if the coordinator's write of its state waits for the
   * removed node.
   */
  private static final String SETTINGS =
      INCLUDE
          + """
          pekko.cluster.sharding.updating-state-timeout = 1h
          pekko.cluster.sharding.rebalance-interval = 1h
          pekko.cluster.min-nr-of-members = 3
          pekko.actor.deployment."/sharding/replicator".mailbox = late-mailbox
          # The line above hides a wildcard in INCLUDE. Without the next line, the start is refused.
          pekko.actor.deployment."/sharding/replicator/*/*".mailbox = pekko-raft.downing.mailbox
          late-mailbox.mailbox-type = "io.pekkoraft.downing.actor.RemovalOrderIT$LateMailbox"
          """;

  /** Delays MemberRemoved events, as if the publishing thread had been descheduled. */
  public static final class LateMailbox implements MailboxType {
    public LateMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      return new LateQueue(system.get());
    }
  }

  private record Late(MemberRemoved removed) {}

  @SuppressWarnings("serial")
  private static final class LateQueue extends UnboundedMailbox.MessageQueue {
    private final ActorSystem system;

    LateQueue(ActorSystem system) {
      this.system = system;
    }

    @Override
    public void enqueue(ActorRef receiver, Envelope envelope) {
      if (envelope.message() instanceof MemberRemoved removed) {
        var unused =
            system
                .scheduler()
                .scheduleOnce(
                    Duration.ofMillis(50),
                    receiver,
                    new Late(removed),
                    ExecutionContext.fromExecutor(Runnable::run),
                    ActorRef.noSender());
      } else if (envelope.message() instanceof Late late) {
        WAS_LATE.set(true);
        super.enqueue(receiver, envelope.copy(late.removed(), envelope.sender()));
      } else {
        super.enqueue(receiver, envelope);
      }
    }
  }

  @Test
  void shards_move_although_the_replicator_hears_of_the_removal_last(@TempDir Path temp) {
    try (GatedSystems nodes = new GatedSystems(temp)) {
      nodes.startAll(3, SETTINGS);
      nodes.untilIs(State.RUNNING, 0, 1, 2);
      assertThat(nodes.runsAnything(2)).isTrue();

      nodes.link(false, 2, 0, 1);
      nodes.untilUp(0, 2);

      nodes.untilAllAnswer(0);
      assertThat(WAS_LATE).isTrue();
    }
  }
}
