package io.pekkoraft.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.testing.Waiting;
import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberRemoved;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * One Cluster node of {@link UpgradeIT}. It adds new items to the sharded carts of {@link Shop},
 * and reports each confirmed one as a round. It runs on 0.6.0 too, so it may use only that API.
 *
 * <p>Its input has the commands {@code pause}, {@code read} and {@code stop}.
 */
final class ShardedApplication {
  static final int CARTS = 6;

  private static final Duration ATTEMPT = Duration.ofSeconds(2);
  private static final long MILLIS_BETWEEN_ROUNDS = 50;

  private final BlockingQueue<String> commands = new LinkedBlockingQueue<>();
  private final ActorSystem<?> system;
  private volatile boolean isStopping;

  private ShardedApplication(ActorSystem<?> system) {
    this.system = system;
  }

  /** The arguments are the name of the process and its configuration file. */
  public static void main(String[] arguments) {
    try {
      Report.say("code", RaftJournal.class.getProtectionDomain().getCodeSource().getLocation());
      var config = ConfigFactory.load(ConfigFactory.parseFile(new File(arguments[1])));
      new ShardedApplication(ActorSystem.create(Behaviors.empty(), "shop", config))
          .run(arguments[0] + "-" + ProcessHandle.current().pid());
      Report.say("stopped");
    } catch (Exception | LinkageError failure) {
      Report.say("failed", failure);
    }
    Runtime.getRuntime().halt(0);
  }

  private void run(String name) throws InterruptedException {
    new Thread(this::readCommands).start();
    var unused = system.getWhenTerminated().thenRun(this::reportUnwantedEnd);
    Cluster.get(system)
        .subscriptions()
        .tell(Subscribe.create(reporterOfRemovals(), MemberRemoved.class));
    Shop.startSharding(system);
    Waiting.await("the node is ready")
        .until(() -> PekkoRaft.get(system).health().toCompletableFuture().join().ready());
    work(name);
    isStopping = true;
    CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
    system.getWhenTerminated().toCompletableFuture().join();
  }

  private ActorRef<MemberRemoved> reporterOfRemovals() {
    return system.systemActorOf(
        Behaviors.receiveMessage(removed -> {
          Report.say("removed", removed.member().address());
          return Behaviors.same();
        }),
        "removals",
        Props.empty());
  }

  private void reportUnwantedEnd() {
    if (!isStopping) {
      Report.say("failed", "the actor system has ended, as it does when its node is expelled");
    }
  }

  private void work(String name) throws InterruptedException {
    boolean paused = false;
    for (int round = 0; ; round++) {
      String command = commands.poll(MILLIS_BETWEEN_ROUNDS, TimeUnit.MILLISECONDS);
      if (command == null) {
        if (!paused) {
          String item = name + "-" + round;
          add(round % CARTS, item);
          Report.say("round", round % CARTS, item);
        }
      } else if (command.equals("pause")) {
        paused = true;
        Report.say("paused");
      } else if (command.equals("read")) {
        for (int cart = 0; cart < CARTS; cart++) {
          Report.say("cart", cart, String.join(" ", add(cart, "")));
        }
      } else {
        return;
      }
    }
  }

  /** Sharding loses messages while a shard moves, so this asks until the cart answers. */
  private List<String> add(int cart, String item) {
    while (true) {
      try {
        String id = cart + "-cart"; // ids that differ only at the end would share a partition
        return Shop.addToShardedCart(system, id, item, ATTEMPT)
            .toCompletableFuture()
            .join()
            .items();
      } catch (CompletionException failed) {
        if (!(failed.getCause() instanceof TimeoutException)) {
          throw failed;
        }
      }
    }
  }

  private void readCommands() {
    new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(commands::add);
    Runtime.getRuntime().halt(1); // the test is gone
  }
}
