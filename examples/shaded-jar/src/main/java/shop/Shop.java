package shop;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Counts one visitor, prints the total, and keeps running until the process is stopped. */
public class Shop {
  public static void main(String[] arguments) throws InterruptedException {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop");
    RaftGroup visitors = PekkoRaft.get(system).start("visitors", new Counter());
    Outcome outcome = count(visitors);
    while (outcome instanceof Outcome.NoLeader || outcome instanceof Outcome.NotLeader) {
      Thread.sleep(100); // The command was not applied, so a retry is safe.
      outcome = count(visitors);
    }
    System.out.println(
        outcome instanceof Outcome.Committed committed
            ? "visitors: " + ByteBuffer.wrap(committed.result()).getLong()
            : outcome);
  }

  private static Outcome count(RaftGroup visitors) {
    return visitors.propose(new byte[0], Duration.ofSeconds(20)).toCompletableFuture().join();
  }
}
