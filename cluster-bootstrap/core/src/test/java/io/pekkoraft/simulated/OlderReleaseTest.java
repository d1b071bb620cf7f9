package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.Tallies.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Header;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests whom a group refuses as a member of an older release. Member c is a witness. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class OlderReleaseTest {
  private static final Duration SETTLING = Duration.ofSeconds(5);
  private static final String MEMBERS =
      Tallies.LISTED.replace("host = c,", "host = c, witness = true,");
  private static final String NO_FEATURES =
      """
      pekko-raft.without-features = [
        sleep, follower-commit, log-ends, stop-at-unreadable, running-results, shared-entries,
        fetched-snapshots, epochs, file-lists, key-limit, single-results, outvoting]
      """;

  /** The features of a header of 0.3.0, as the codec reads them. */
  private static final long OF_0_3_0 = Header.OLDER_RELEASE | 0b101_0001;

  private boolean isOld;

  private static Tallies start(String settings) {
    return new Tallies(kit ->
        kit.config("a", MEMBERS + settings)
            .config("b", MEMBERS + settings)
            .config("c", MEMBERS + settings));
  }

  private static RaftStatus statusOfLeader(Tallies tallies) {
    tallies.cluster.elapse(SETTLING);
    String leader = tallies.leader();
    var status = tallies.cluster.on(leader, _ -> tallies.member(leader).status());
    return tallies.cluster.await("a status", PATIENCE, status);
  }

  private Object rewritten(Object message) {
    if (!(isOld
        && message instanceof Envelope envelope
        && envelope.header().from().equals(NodeId.of("c")))) {
      return message;
    }
    Header header = envelope.header();
    return new Envelope(
        new Header(
            header.group(),
            header.from(),
            header.fromIncarnation(),
            header.fromLife(),
            header.to(),
            header.toIncarnation(),
            header.toLife(),
            OF_0_3_0),
        envelope.message());
  }

  @Test
  void members_and_a_witness_without_any_feature_form_a_group_and_restart() {
    try (Tallies tallies = start(NO_FEATURES)) {
      for (String name : tallies.cluster.names()) {
        tallies.cluster.crash(name);
        tallies.cluster.start(name);

        RaftStatus status = statusOfLeader(tallies);
        assertThat(status.reason()).isEmpty();
        assertThat(status.progress()).isNotEmpty().allMatch(member -> member.answers());
      }
    }
  }

  @Test
  void the_leader_names_an_older_member_and_counts_it_again_after_its_upgrade() {
    try (Tallies tallies = start("")) {
      tallies.cluster.world().network().rewrite((_, message) -> rewritten(message));
      tallies.cluster.crash("c");
      isOld = true;
      tallies.cluster.start("c");

      RaftStatus refusing = statusOfLeader(tallies);
      assertThat(refusing.reason()).contains("ignores c,", "Upgrade all members to 0.6.0 first");
      assertThat(refusing.progress()).filteredOn(member -> !member.answers()).hasSize(1);

      tallies.cluster.crash("c");
      isOld = false;
      tallies.cluster.start("c");

      RaftStatus upgraded = statusOfLeader(tallies);
      assertThat(upgraded.reason()).isEmpty();
      assertThat(upgraded.progress()).allMatch(member -> member.answers());
    }
  }
}
