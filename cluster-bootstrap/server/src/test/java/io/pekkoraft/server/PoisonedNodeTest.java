package io.pekkoraft.server;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.StoppedApplying;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the server when its state machine throws while applying a command. */
@Tag("slow")
class PoisonedNodeTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir Path temp;

  private static void await(Callable<Boolean> condition) {
    Waiting.await("the node reaches the expected state").until(condition);
  }

  private static Outcome propose(RaftGroup group, byte[] command) {
    return group.propose(command, LONG).toCompletableFuture().join();
  }

  private static @Nullable StoppedApplying stopped(RaftGroup group) {
    return group.status().toCompletableFuture().join().stopped();
  }

  private static Outcome skip(RaftGroup group, Duration timeout) {
    // docs: begin skip
    StoppedApplying stopped = requireNonNull(group.status().toCompletableFuture().join().stopped());
    return group.skip(stopped.index(), stopped.chainHash(), timeout).toCompletableFuture().join();
    // docs: end
  }

  private ServerConfiguration configuration() throws IOException {
    String members = "a@127.0.0.1:" + FreePorts.take() + "/" + FreePorts.take();
    return ConfigurationLoader.load(
        null,
        Map.of(
            "PEKKO_RAFT_NODE_ID",
            "a",
            "PEKKO_RAFT_DATA_DIR",
            temp.resolve("data").toString(),
            "PEKKO_RAFT_MEMBERS",
            members));
  }

  @Test
  void the_server_stays_up_and_resumes_once_the_command_is_skipped() throws IOException {
    CompletableFuture<OperatorException> ended = new CompletableFuture<>();
    RunningNode node = RunningNode.start(configuration(), ended::complete);
    try {
      await(() -> node.group() != null);
      RaftGroup group = requireNonNull(node.group());
      await(() -> group.leadership() != null);
      byte[] nonsense = {99};
      assertThat(propose(group, nonsense)).isInstanceOf(Outcome.Indeterminate.class);
      await(() -> stopped(group) != null); // the reply arrives before the status changes
      assertThat(propose(group, nonsense)).isInstanceOf(Outcome.MemberFailed.class);
      assertThat(skip(group, LONG)).isInstanceOf(Outcome.Committed.class);
      await(() -> stopped(group) == null);
      assertThat(ended).isNotDone();
    } finally {
      node.stop();
    }
  }
}
