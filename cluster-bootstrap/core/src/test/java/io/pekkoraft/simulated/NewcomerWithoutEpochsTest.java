package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Member a uses two features: its log records the epoch, and a size limit for the table of
 * idempotency keys. Then b and c ask to join. Member c supports both features, and b lacks one of
 * them.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class NewcomerWithoutEpochsTest {

  private static final String GROUP = "mails";
  private static final String JOINS =
      """
      pekko-raft.node.join = true
      pekko-raft.node.members = [
        {id = a, host = a, port = 2551},
        {id = %1$s, host = %1$s, port = 2551}]
      """;

  private final List<Effect> effects = new ArrayList<>();

  /** Every command has an effect. */
  private final class Mails implements StateMachine {
    @Override
    public byte[] apply(long index, byte[] command) {
      return command;
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.effect(command);
      return command;
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      effects.add(effect);
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @ParameterizedTest
  @ValueSource(strings = {"epochs", "key-limit"})
  void a_newcomer_becomes_a_voter_only_if_it_supports_the_features_that_the_log_uses(
      String feature) {
    try (ApplicationCluster cluster =
        ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Mails()))
            .config("include classpath(\"pekko-raft-application.conf\")")
            .config("pekko-raft.idempotency-table-bytes = 1 MiB")
            .processes(3)
            .config("a", "pekko-raft.node.members = [{id = a, host = a, port = 2551}]")
            .config(
                "b", JOINS.formatted("b") + "pekko-raft.without-features = [%s]".formatted(feature))
            .config("c", JOINS.formatted("c"))
            .start()) {
      cluster.crash("b");
      cluster.crash("c");
      RaftMember a = PekkoRaft.get(cluster.system("a")).group(GROUP).orElseThrow();
      cluster.await("a leads", PATIENCE, () -> a.leadership() != null);
      var unused =
          cluster.on("a", system -> a.proposeOnce("k", PATIENCE, new byte[1 << 18], PATIENCE));
      cluster.await("the effect", PATIENCE, () -> !effects.isEmpty());
      assertThat(effects.get(0).origin())
          .as("the effect's origin, which is set once the log has named its epoch")
          .isNotZero();

      cluster.elapse(Duration.ofSeconds(1));
      cluster.start("c");
      cluster.elapse(Duration.ofSeconds(15));
      cluster.start("b");
      cluster.elapse(Duration.ofSeconds(15));

      CompletionStage<RaftStatus> status = cluster.on("a", system -> a.status());
      Configuration members = cluster.await("a status", PATIENCE, status).configuration();
      assertThat(members.isVoter(NodeId.of("c"))).isTrue();
      assertThat(members.member(NodeId.of("b"))).isNotNull();
      assertThat(members.isVoter(NodeId.of("b"))).isFalse();
    }
  }
}
