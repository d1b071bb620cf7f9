package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.persistence.file.InodeMark;
import io.pekkoraft.testing.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts an older copy of a data directory back, with real files and actor systems. */
@Tag("slow")
class OlderCopyTest {
  @TempDir Path temp;

  private static RaftMember start(Systems systems, String id) {
    return PekkoRaft.get(systems.start(id, "")).start("counter", new Counter());
  }

  private static RaftStatus status(RaftMember member) {
    return member.status().toCompletableFuture().join();
  }

  private void shell(String commands) {
    Program.of("sh", "-ec", commands).in(temp).output();
  }

  @Test
  void a_copy_and_a_member_that_was_away_wait_for_the_member_that_has_the_confirmed_writes() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a");
      start(systems, "b");
      RaftMember away = start(systems, "c");
      Systems.count(away, "first");
      systems.shutDown("c");
      systems.shutDown("b");
      shell("cp -a b copy");
      start(systems, "b");
      for (int i = 0; i < 20; i++) {
        Systems.count(a, "write " + i);
      }
      systems.shutDown("a");
      systems.shutDown("b");
      shell("cp -a copy/. b");

      RaftMember b = start(systems, "b");
      RaftMember c = start(systems, "c");
      Systems.await(
          "b refuses c for the lack of a, or a leader is elected",
          () ->
              status(c).leader() != null
                  || (status(b).reason().contains("start [a]")
                      && status(c).reason().contains("the data directory of b is a copy")));

      assertThat(status(c).leader()).isNull();
      RaftHealth health = PekkoRaft.get(systems.running("b")).health().toCompletableFuture().join();
      assertThat(health.ready()).isFalse();
      assertThat(health.reason()).contains("is a copy", systems.data("b") + "/COPIED-*");

      RaftMember returned = start(systems, "a");

      for (RaftMember member : List.of(returned, b, c)) {
        assertThat(Systems.count(member, "first")).isEqualTo(21);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void the_recovery_of_one_group_neither_begins_nor_ends_a_doubt_about_the_others(boolean isCopy)
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b")) {
      start(systems, "b");
      Systems.count(start(systems, "a"), "kept");
      PekkoRaft.get(systems.running("b")).start("lost", new Counter());
      Systems.count(PekkoRaft.get(systems.running("a")).start("lost", new Counter()), "recovered");
    }
    if (isCopy) {
      shell("mv a old; cp -a old a");
    }
    Path data = temp.resolve("a");

    PrintStream quiet = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    try (LostMajority lost = LostMajority.of(List.of(data), Set.of("lost"), false, quiet)) {
      lost.recoverInPlace(new Random(1)::nextLong);
    }

    assertThat(InodeMark.isCopy(data)).isEqualTo(isCopy);
  }
}
