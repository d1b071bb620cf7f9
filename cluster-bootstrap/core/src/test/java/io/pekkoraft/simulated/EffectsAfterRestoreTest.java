package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietLog.class)
@Tag("slow")
final class EffectsAfterRestoreTest {
  private final Set<String> ids = new HashSet<>();

  private final class Mailer implements StateMachine {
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
      ids.add(effect.id());
      return CompletableFuture.completedFuture(true);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  @Test
  void the_first_effect_after_each_restore_has_a_new_id_even_if_the_leader_crashes_at_once(
      @TempDir Path files) {
    var kit =
        ApplicationTestKit.of(
            system -> PekkoRaft.get(system).start(ThreeMembers.GROUP, new Mailer()));
    try (ThreeMembers group = new ThreeMembers(kit)) {
      ApplicationCluster cluster = group.cluster;
      Backup backup = new Backup(cluster, "a", group.member("a"), files);
      cluster.names().forEach(cluster::crash);

      for (int epochs = 1; epochs <= 2; epochs++) {
        backup.restoreAt("a");
        cluster.start("a");
        cluster.elapse(Duration.ofSeconds(10));
        group.ask("a", member -> member.propose(new byte[1], ThreeMembers.TIMEOUT));
        cluster.crash("a");
        cluster.start("a");
        cluster.elapse(Duration.ofSeconds(10));
        cluster.crash("a");

        assertThat(ids).hasSize(epochs);
      }
    }
  }
}
