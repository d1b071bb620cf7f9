package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running process finds damage in its write-ahead log while it rewrites old segments. */
@Tag("slow")
class DamageWhileRunningTest {
  private static final String SMALL =
      """
      pekko-raft.retained-log-bytes = 1 KiB
      pekko-raft.persistence.journal { segment-size = 16 KiB, rewrite-segments = 2 }
      """;

  @TempDir Path directory;

  private record Shop(RaftMember busy, RaftGroup quiet) {
    static Shop start(Systems systems, String id) {
      PekkoRaft raft = PekkoRaft.get(systems.start(id, SMALL));
      return new Shop(raft.start("busy", new Counter()), raft.start("quiet", new Counter()));
    }
  }

  private static void flip(Path journal, String text) throws IOException {
    boolean found = false;
    try (Stream<Path> files = Files.list(journal)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".wal")).toList()) {
        int at = Files.readString(file, ISO_8859_1).indexOf(text);
        if (at >= 0) {
          try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(at);
            bytes.write(text.charAt(0) ^ 1);
          }
          found = true;
        }
      }
    }
    assertThat(found).isTrue();
  }

  /** Returns the member's incarnation if it is a voter, and 0 otherwise. */
  private static long voterIncarnation(RaftGroup asked, String id) {
    Configuration members = asked.status().toCompletableFuture().join().configuration();
    Member member = members.member(NodeId.of(id));
    boolean votes = !members.isJoint() && members.isVoter(NodeId.of(id));
    return member != null && votes ? member.incarnation() : 0;
  }

  private static void awaitNewVoter(RaftGroup asked, long old) {
    Systems.await(
        "b votes as a new member", () -> !List.of(0L, old).contains(voterIncarnation(asked, "b")));
  }

  @Test
  void a_member_recovers_from_a_flipped_bit_without_a_restart() throws Exception {
    try (Systems systems = new Systems(directory, "a", "b", "c")) {
      Shop a = Shop.start(systems, "a");
      Shop b = Shop.start(systems, "b");
      Shop.start(systems, "c");
      assertThat(Systems.count(b.quiet(), "a quiet order")).isEqualTo(1);
      assertThat(Systems.count(a.busy(), "order 0")).isEqualTo(1);
      long inBusy = voterIncarnation(a.busy(), "b");
      long inQuiet = voterIncarnation(a.quiet(), "b");
      assertThat(List.of(inBusy, inQuiet)).doesNotContain(0L);
      flip(systems.data("b").resolve("journal"), "a quiet order");

      int orders = 1;
      while (voterIncarnation(a.quiet(), "b") == inQuiet && orders < 1_000) {
        assertThat(Systems.count(a.busy(), "order " + orders)).isEqualTo(++orders);
      }
      awaitNewVoter(a.quiet(), inQuiet);
      assertThat(Systems.count(a.quiet(), "another order")).isEqualTo(2);
      // In the group "busy", b has lost no data. It rejoins that group as a new member only if one
      // of its writes for that group hit the failure of the write-ahead log.
      assertThat(Systems.count(b.busy(), "order " + orders)).isEqualTo(++orders);
      Systems.await(
          "b votes", () -> voterIncarnation(a.busy(), "b") == b.busy().identity().incarnation());

      systems.kill("c"); // so that the majority needs b
      assertThat(Systems.count(b.quiet(), "a third order")).isEqualTo(3);
      assertThat(Systems.count(b.busy(), "order " + orders)).isEqualTo(orders + 1);
    }
  }
}
