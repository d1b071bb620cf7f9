package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage.PreVoteRequest;
import io.pekkoraft.message.PeerMessage.VoteReply;
import io.pekkoraft.message.PeerMessage.VoteRequest;
import io.pekkoraft.testkit.engine.SimulatedDisk;
import io.pekkoraft.testkit.engine.SimulatedLinks;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.CheckedSimulator;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One of five voters returns on copied files, and has forgotten its vote for a candidate that is
 * silent. The candidate needs one more vote, and its request for that is still on the way.
 */
class ForgottenVoteTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Simulator simulation =
      CheckedSimulator.of(5, 0, RaftTestKit.SETTINGS, 0, 7, "ForgottenVoteTest");
  private final SimulatedLinks network = simulation.network();

  private static boolean isFrom(SimulatedMember sender, Envelope sent) {
    return sent.header().from().equals(sender.id());
  }

  private static boolean isTo(SimulatedMember receiver, Envelope sent) {
    return sent.header().to().equals(receiver.id());
  }

  @ParameterizedTest
  @CsvSource({"1, false", "30, true"})
  void the_copy_confirms_a_write_only_when_the_candidate_can_no_longer_win(
      int seconds, boolean confirms) {
    List<SimulatedMember> all = simulation.nodes();
    all.forEach(SimulatedMember::start);
    simulation.elapse(SECOND.multipliedBy(5));
    SimulatedMember leader = all.stream().filter(SimulatedMember::isLeader).findAny().orElseThrow();
    SimulatedMember copied = all.get((leader.index() + 1) % 5);
    SimulatedMember candidate = all.get((leader.index() + 2) % 5);
    SimulatedMember late = all.get((leader.index() + 3) % 5);
    long term = leader.state().term();
    SimulatedDisk copy = copied.disk().copyOfFiles();

    network.cut(leader.index(), candidate.index());
    leader.pause();
    network
        .rules()
        .lose(sent -> sent.message() instanceof PreVoteRequest && !isFrom(candidate, sent));
    network.hold(sent -> sent.message() instanceof VoteRequest && !isTo(copied, sent));
    simulation.await(() -> copied.state().term() > term, SECOND.multipliedBy(5));
    simulation.elapse(Duration.ofMillis(50));
    assertThat(candidate.status().reason()).contains("has the votes of", copied.id().value());
    network.cut(copied.index(), candidate.index());
    candidate.pause();
    copied.crash();
    copied.putBack(copy);
    copied.start();
    leader.resume();
    simulation.elapse(SECOND.multipliedBy(seconds));

    List.of(leader, copied, all.get((leader.index() + 4) % 5))
        .forEach(other -> network.cut(other.index(), late.index()));
    Operation write = simulation.operations().propose(leader, 16, SECOND);
    simulation.elapse(SECOND.multipliedBy(3).dividedBy(2));
    network.hold(sent -> sent.message() instanceof VoteReply);
    network.release(sent -> isTo(late, sent), 1);
    simulation.elapse(Duration.ofMillis(50));
    assertThat(late.state().votedFor()).isEqualTo(candidate.id());
    // The paused candidate finds the vote ahead of its timer.
    network.held().stream().filter(sent -> isTo(candidate, sent)).forEach(candidate::deliver);

    assertThat(write.outcome() instanceof Outcome.Committed).isEqualTo(confirms);
    assertThat(candidate.isLeader()).isEqualTo(!confirms);
  }
}
