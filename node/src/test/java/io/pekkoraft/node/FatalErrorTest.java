package io.pekkoraft.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.host.RaftNode;
import io.pekkoraft.host.RaftNodeSettings;
import io.pekkoraft.host.SettingsReader;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A fatal error, such as an {@code OutOfMemoryError}, must end the process and its leadership.
 * Pekko normally calls {@code System.exit}. This test configures it to terminate only the actor
 * system.
 */
class FatalErrorTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path temp;

  /** Throws an {@code OutOfMemoryError} for any non-empty command. */
  private record OutOfMemoryMachine(boolean appliesQuickly) implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      if (command.length > 0) {
        throw new OutOfMemoryError("planted");
      }
      return Thread.currentThread().getName().getBytes(UTF_8);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  private ActorSystem<Void> system() {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.jvm-exit-on-fatal-error = off
                pekko.loglevel = OFF
                pekko.stdout-loglevel = OFF
                pekko-raft.heartbeat-interval = 10 ms
                pekko-raft.election-timeout = 50 ms
                pekko-raft.persistence.journal.segment-size = 1 MiB
                """)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "pekko-raft.persistence.journal.directory", temp.resolve("wal").toString(),
                        "pekko-raft.persistence.snapshot-store.directory",
                            temp.resolve("descriptors").toString())))
            .withFallback(ConfigFactory.load());
    return ActorSystem.create(Behaviors.empty(), "dies", config);
  }

  private RaftGroup start(ActorSystem<Void> system, boolean quick) {
    NodeId self = NodeId.of("a");
    return RaftNode.start(
        system,
        new RaftNodeSettings(
            new GroupIdentity("cluster", "group", 1),
            self,
            7,
            new Configuration(List.of(new Member(self, 7, "pekko://dies"))),
            true,
            new OutOfMemoryMachine(quick),
            temp.resolve("snapshots"),
            SettingsReader.protocol(system.settings().config().getConfig("pekko-raft")),
            "pekko-raft.persistence.journal",
            "pekko-raft.persistence.snapshot-store",
            100));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void an_out_of_memory_error_terminates_the_system_and_the_command_is_indeterminate(boolean quick)
      throws Exception {
    ActorSystem<Void> system = system();
    try {
      RaftGroup group = start(system, quick);
      Waiting.await("a command is applied on the expected thread")
          .until(() -> isAppliedOnItsThread(propose(group, new byte[0]), quick));
      assertThat(propose(group, new byte[1])).isInstanceOf(Outcome.Indeterminate.class);
      system.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      assertThat(group.leadership()).isNull();
    } finally {
      system.terminate();
    }
  }

  /**
   * Returns true if the command was applied on the expected thread. A state machine whose {@code
   * appliesQuickly} is true runs on the member's thread, but only after the state machine's own
   * actor has become idle. Any other state machine runs on that actor's thread.
   */
  private static boolean isAppliedOnItsThread(Outcome outcome, boolean quick) {
    return outcome instanceof Outcome.Committed done
        && new String(done.result(), UTF_8).contains("state-machine") != quick;
  }

  private static Outcome propose(RaftGroup group, byte[] command) {
    return group.propose(command, TIMEOUT).toCompletableFuture().join();
  }
}
