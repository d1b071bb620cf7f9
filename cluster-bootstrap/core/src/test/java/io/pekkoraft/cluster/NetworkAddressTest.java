package io.pekkoraft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.testing.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real actor system names an address of a network. It binds loopback, and sends nothing. */
class NetworkAddressTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @TempDir Path temp;

  private static ActorSystem<Void> start(Systems systems, String more) throws IOException {
    return systems.start(
        "a",
        """
        pekko.remote.artery { canonical.hostname = "192.0.2.1", bind.hostname = "127.0.0.1" }
        pekko-raft.lane.enabled = off
        pekko-raft.node.members = [{ id = a, host = "192.0.2.1", port = %d }]
        """
                .formatted(systems.port("a"))
            + more);
  }

  @Test
  void a_sole_member_waits_for_init() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft raft = PekkoRaft.get(start(systems, ""));
      RaftMember member = raft.start("counter", new Counter());
      Waiting.await("the advice").until(member::whyNotStarted, why -> why.contains("raft init"));
      assertThat(raft.form(PATIENCE)).succeedsWithin(PATIENCE).isEqualTo(List.of("counter"));
    }
  }

  @Test
  void development_mode_is_refused() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      assertThatThrownBy(() -> PekkoRaft.get(start(systems, "pekko-raft.node.development = on")))
          .hasStackTraceContaining("other machines can reach it");
    }
  }
}
