package io.pekkoraft.downing.actor;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.typesafe.config.Config;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process of a downed node with a nonzero exit code, so that its supervisor restarts it.
 * By default Pekko ends only the actor system, after which the JVM lives on or exits with 0.
 *
 * <p>Pekko's {@code exit-jvm} cannot be used for this purpose, because it would also end a JVM that
 * runs tests. As with that setting, the process exits when the actor system has terminated, or at
 * the latest when the last shutdown phase times out. The wait is limited because the actor system
 * may never terminate: an actor can be blocked, and Pekko's remoting can hang while a network link
 * is cut.
 */
final class ProcessExit {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  private static final String SHUTDOWN = "pekko.coordinated-shutdown.";
  private static final String WHEN_DOWNED =
      SHUTDOWN
          + "reason-overrides.\"org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$\".";
  private static final AtomicInteger NODES_OF_THIS_JVM = new AtomicInteger();

  private final ActorSystem<?> system;
  private final CompletableFuture<Done> mayExit = new CompletableFuture<>();
  private boolean isArmed;

  ProcessExit(ActorSystem<?> system) {
    this.system = system;
    NODES_OF_THIS_JVM.incrementAndGet();
    system.getWhenTerminated().thenAccept(mayExit::complete);
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    String phase = CoordinatedShutdown.PhaseActorSystemTerminate();
    shutdown.addTask(
        phase,
        "pekko-raft-exit",
        () -> {
          mayExit.completeOnTimeout(Done.done(), shutdown.timeout(phase).toMillis(), MILLISECONDS);
          return CompletableFuture.completedFuture(Done.done());
        });
  }

  /**
   * Returns true if the actor system's lifetime is tied to the JVM's, and the application has not
   * set {@code exit-jvm}.
   */
  static boolean isWanted(Config config) {
    return SettingOrigins.isDefault(config, SHUTDOWN + "exit-jvm")
        && !config.hasPath(WHEN_DOWNED + "exit-jvm")
        && config.getBoolean(SHUTDOWN + "terminate-actor-system")
        && config.getBoolean(SHUTDOWN + "run-by-jvm-shutdown-hook")
        && config.getBoolean("pekko.jvm-shutdown-hooks");
  }

  void afterTermination() {
    Config config = system.settings().config();
    if (isArmed || NODES_OF_THIS_JVM.get() > 1 || !isWanted(config)) {
      return;
    }
    isArmed = true;
    int code = config.getInt(WHEN_DOWNED + "exit-code");
    LOG.warn(
        "This node is down, so the process exits with a failure when the actor system has ended."
            + " {}exit-jvm = off prevents that.",
        SHUTDOWN);
    // A non-daemon thread keeps the JVM from exiting with 0 first.
    Thread exit =
        new Thread(
            () -> {
              mayExit.join();
              System.exit(code);
            },
            "pekko-raft-exit");
    exit.setDaemon(false);
    exit.start();
  }
}
