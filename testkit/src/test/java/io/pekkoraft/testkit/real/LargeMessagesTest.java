package io.pekkoraft.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends commands and replies that exceed Artery's frame size between three real members. */
@Tag("slow")
class LargeMessagesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path temp;
  private @Nullable RealCluster cluster;

  /** Answers with as many bytes as the command asks for; its state is the last command. */
  private static final class SizedReplies implements StateMachine {
    private volatile byte[] last = {};

    @Override
    public byte[] apply(long index, byte[] command) {
      last = command;
      return new byte[ByteBuffer.wrap(command).getInt()];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(last);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      last = in.readAllBytes();
    }
  }

  private RealCluster start(String overrides) {
    RealCluster started =
        new RealCluster(
            3,
            temp,
            ConfigFactory.parseString(
                "pekko.loglevel = OFF\npekko.remote.warn-about-direct-use = off\n"
                    + "pekko-raft.persistence.journal.segment-size = 4 MiB\n"
                    + overrides),
            SizedReplies::new);
    cluster = started;
    return started;
  }

  @AfterEach
  void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Proposes a command, retrying while there is no leader. Any other failure fails the test. */
  private static Outcome.Committed ask(
      RealCluster cluster, NodeId member, int commandBytes, int answerBytes) {
    byte[] command = ByteBuffer.allocate(commandBytes).putInt(answerBytes).array();
    Outcome outcome =
        Waiting.await("a leader")
            .until(
                () -> cluster.member(member).propose(command, TIMEOUT).toCompletableFuture().join(),
                answer ->
                    !(answer instanceof Outcome.NoLeader || answer instanceof Outcome.NotLeader));
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return (Outcome.Committed) outcome;
  }

  @Test
  void a_reply_of_any_size_arrives_through_any_member() {
    RealCluster three = start("");
    for (int bytes : new int[] {96 << 10, (96 << 10) + 1, 300_000, 3 << 20}) {
      for (NodeId member : three.ids()) {
        assertThat(ask(three, member, 8, bytes).result()).as("at %s", member).hasSize(bytes);
      }
    }
  }

  /**
   * Older versions did not split large messages, so their users needed the settings of the last
   * case. Those settings must still work.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "pekko-raft.lane.enabled = off",
        """
        pekko-raft { lane.enabled = off, max-command-bytes = 1 MiB }
        pekko.remote.artery.large-message-destinations = ["/system/pekko-raft-*"]
        """
      })
  void commands_of_a_mebibyte_are_committed_over_every_transport(String settings) {
    RealCluster three = start(settings);
    for (NodeId member : three.ids()) {
      assertThat(ask(three, member, 1 << 20, 8).result()).as("at %s", member).hasSize(8);
    }
  }
}
