package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup contains every write confirmed before it began, unless it is marked as stale. */
@Tag("slow")
class CurrentBackupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path directory;

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(system -> PekkoRaft.get(system).start("counter", new Counter()))
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .start();

  private String leader = "";
  private String follower = "";

  @BeforeEach
  void elect() {
    cluster.elapse(TIMEOUT);
    leader =
        cluster.names().stream()
            .filter(name -> group(name).leadership() != null)
            .findAny()
            .orElseThrow();
    follower = cluster.others(leader).get(0);
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  private RaftGroup group(String name) {
    return PekkoRaft.get(cluster.system(name)).group("counter").orElseThrow();
  }

  private <T> T ask(String name, Function<RaftGroup, CompletionStage<T>> request) {
    CompletionStage<T> answer = cluster.on(name, system -> request.apply(group(name)));
    return cluster.await("it answers", TIMEOUT.multipliedBy(2), answer);
  }

  private long write(String command) {
    Outcome outcome = ask(leader, group -> group.propose(command.getBytes(UTF_8), TIMEOUT));
    return ((Outcome.Committed) outcome).index();
  }

  @Test
  void a_follower_that_is_behind_catches_up_before_its_backup() {
    cluster.isolate(follower);
    long confirmed = write("order 1");
    cluster.heal();
    Path file = directory.resolve("counter.backup");
    assertThat(this.<Long>ask(follower, group -> group.backup(file, TIMEOUT))).isEqualTo(confirmed);
  }

  @Test
  void an_isolated_member_makes_only_a_stale_backup_and_a_restore_prefers_the_more_complete_backup()
      throws IOException {
    cluster.isolate(follower);
    long confirmed = write("order 1");
    Path full = directory.resolve("full.backup");
    ask(leader, group -> group.backup(full, TIMEOUT));

    Path stale = directory.resolve("stale.backup");
    assertThatThrownBy(() -> ask(follower, group -> group.backup(stale, TIMEOUT)))
        .hasMessageContainingAll("majority", "staleBackup");
    assertThat(stale).doesNotExist();

    assertThat(this.<Long>ask(follower, group -> group.staleBackup(stale, TIMEOUT)))
        .isLessThan(confirmed);
    assertThat(BackedUpGroups.of(List.of(stale), why -> {}).describe().get(0))
        .contains("possibly stale");
    assertThat(BackedUpGroups.of(List.of(directory), why -> {}).describe().get(0))
        .endsWith(full.toString());
  }
}
