package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.api.TypedRaftClient;
import io.pekkoraft.compatibility.JacksonSum;
import io.pekkoraft.compatibility.JacksonSum.Amount;
import io.pekkoraft.compatibility.JacksonSum.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a group that got stuck under release 0.2.0 at a command that Jackson cannot read. {@code
 * src/test/compatibility/StuckGroup.java} created the data directories.
 */
@Tag("slow")
class StuckGroupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void after_the_upgrade_every_member_has_the_earlier_writes_and_takes_new_ones(@TempDir Path temp)
      throws IOException {
    Release.V0_2_0.unpack("stuck.zip", temp);
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      var members = Stream.of("a", "b", "c").map(id -> start(systems, id)).toList();

      awaitSum(members, 42);
      var write = members.get(0).proposeOnce("key", TIMEOUT, new Amount(8), TIMEOUT);
      assertThat(write.toCompletableFuture().join().answer()).isEqualTo(new Amount(50));
      awaitSum(members, 50);
    }
  }

  private static TypedRaftClient<Message, Message, Message> start(Systems systems, String id) {
    ActorSystem<Void> system =
        systems.start(id, JacksonSum.BINDING + "pekko-raft.node.cluster = stored");
    RaftGroup group = PekkoRaft.get(system).start("sum", new JacksonSum(system));
    return TypedRaftClient.of(group, JacksonSum.codecs(system));
  }

  private static void awaitSum(List<TypedRaftClient<Message, Message, Message>> members, long sum) {
    for (var member : members) {
      Systems.await(
          "the sum is " + sum,
          () ->
              member
                          .read(new Amount(0), ReadConsistency.linearizable(), TIMEOUT)
                          .toCompletableFuture()
                          .join()
                      instanceof TypedOutcome.Answered<Message> read
                  && read.answer().equals(new Amount(sum)));
    }
  }
}
