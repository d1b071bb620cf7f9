package io.pekkoraft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import io.pekkoraft.time.TimeAndChance;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests of a single-member group with a real actor system and write-ahead log. */
abstract class LoneMember {
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path temp;
  @Nullable ActorSystem<Void> started;

  /**
   * The clock with which the member measures how long its state machine takes. Only a test advances
   * it.
   */
  final AtomicLong applyingNanos = new AtomicLong();

  ActorSystem<Void> start() {
    return start(Map.of());
  }

  ActorSystem<Void> start(Map<String, ?> overrides) {
    Config config =
        ConfigFactory.parseMap(overrides)
            .withFallback(
                ConfigFactory.parseString(
                    """
                    pekko.loglevel = ERROR
                    pekko.stdout-loglevel = ERROR
                    pekko-raft.heartbeat-interval = 10 ms
                    pekko-raft.election-timeout = 50 ms
                    pekko-raft.max-command-bytes = 100
                    pekko-raft.retained-log-bytes = 10 KiB
                    pekko-raft.persistence.journal.segment-size = 1 MiB
                    """))
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "pekko-raft.persistence.journal.directory", temp.resolve("wal").toString(),
                        "pekko-raft.persistence.snapshot-store.directory",
                            temp.resolve("descriptors").toString())))
            .withFallback(ConfigFactory.load());
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "test",
            BootstrapSetup.create(config).and(new TimeAndChance(this::nanos, new SecureRandom())));
    started = system;
    return system;
  }

  /**
   * Returns the real time, or {@link #applyingNanos} when the member measures how long its state
   * machine takes. With the real time, a pause on a busy host could make a quick state machine look
   * slow, and the member would permanently move it to a separate thread.
   */
  private long nanos() {
    boolean measuresApplying =
        StackWalker.getInstance()
            .walk(frames ->
                frames
                    .limit(3)
                    .anyMatch(
                        frame -> frame.getClassName().equals(StateMachinePort.class.getName())));
    return measuresApplying ? applyingNanos.get() : System.nanoTime();
  }

  @AfterEach
  void stop() {
    ActorSystem<Void> system = started;
    if (system != null) {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().join();
    }
  }

  RaftGroup node(StateMachine stateMachine) {
    return node(start(), stateMachine, "snapshots");
  }

  RaftGroup node(ActorSystem<Void> system, StateMachine stateMachine, String snapshots) {
    return node(system, "group", stateMachine, snapshots);
  }

  RaftGroup node(
      ActorSystem<Void> system, String name, StateMachine stateMachine, String snapshots) {
    NodeId self = NodeId.of("a");
    Configuration members = new Configuration(List.of(new Member(self, 7, "pekko://test")));
    return RaftNode.start(
        system,
        new RaftNodeSettings(
            new GroupIdentity("cluster", name, 1),
            self,
            7,
            members,
            true,
            stateMachine,
            temp.resolve(snapshots),
            SettingsReader.protocol(system.settings().config().getConfig("pekko-raft")),
            "pekko-raft.persistence.journal",
            "pekko-raft.persistence.snapshot-store",
            100));
  }

  static RaftGroup led(RaftGroup group) {
    RaftStatus unused = await(group, RaftStatus.Role.LEADER);
    return group;
  }

  static RaftStatus await(RaftGroup group, RaftStatus.Role role) {
    return Waiting.await("the role " + role)
        .until(
            () -> group.status().toCompletableFuture().join(),
            status -> {
              boolean busy = status.reason().contains("does not answer");
              if (!busy && status.role() == role) {
                return true;
              }
              assertThat(busy || status.role() != RaftStatus.Role.FAILED)
                  .as(status.reason())
                  .isTrue();
              return false;
            });
  }

  static Outcome propose(RaftGroup group, byte[] command) {
    return group.propose(command, TIMEOUT).toCompletableFuture().join();
  }

  /** A state machine that sums the lengths of its commands. */
  static class Sum implements StateMachine {
    long sum;

    @Override
    public byte[] apply(long index, byte[] command) {
      sum += command.length;
      return ByteBuffer.allocate(8).putLong(sum).array();
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeLong(sum);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      sum = new DataInputStream(in).readLong();
    }
  }
}
