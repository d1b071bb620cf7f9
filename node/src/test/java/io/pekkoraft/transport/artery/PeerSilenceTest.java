package io.pekkoraft.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.transport.artery.PeerSilence.Step;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests when {@link PeerSilence} decides to replace Artery's connections to a silent peer. A
 * <em>probe</em> is a message that the peer is expected to answer. An <em>attempt</em> is a test
 * connection to the peer's port.
 */
class PeerSilenceTest {
  private final PeerSilence peer = new PeerSilence();

  private List<Step> silence(int ticks, boolean portIsOpen) {
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < ticks; i++) {
      Step step = peer.tick();
      steps.add(step == Step.TRY_PORT ? peer.portTried(portIsOpen) : step);
    }
    return steps;
  }

  @Test
  void two_failed_attempts_do_not_count_as_a_partition() {
    silence(4, false);
    assertThat(silence(60, true)).doesNotContain(Step.RECONNECT);
  }

  @Test
  void a_peer_that_answers_is_only_probed() {
    for (int i = 0; i < 5; i++) {
      assertThat(peer.tick()).isEqualTo(Step.PROBE);
      peer.answered();
    }
  }

  @Test
  void a_frozen_peer_keeps_its_connections() {
    assertThat(silence(60, true)).doesNotContain(Step.RECONNECT);
  }

  @Test
  void connections_are_replaced_once_when_a_partition_has_healed() {
    assertThat(silence(60, false)).containsOnlyOnce(Step.PROBE).doesNotContain(Step.RECONNECT);
    assertThat(silence(60, true)).startsWith(Step.RECONNECT).containsOnlyOnce(Step.RECONNECT);
  }

  @Test
  void congestion_causes_no_reconnect_but_a_later_partition_does() {
    silence(10, false);
    peer.answered();
    silence(10, false);
    assertThat(silence(10, true)).doesNotContain(Step.RECONNECT);

    silence(60, false);
    assertThat(silence(1, true)).containsExactly(Step.RECONNECT);
  }

  @Test
  void the_late_failure_of_an_attempt_made_during_a_partition_does_not_prevent_the_reconnect() {
    silence(60, false);
    assertThat(peer.tick()).isEqualTo(Step.TRY_PORT);
    peer.answered();
    peer.portTried(false);
    assertThat(silence(1, true)).containsExactly(Step.RECONNECT);
  }

  @Test
  void connections_are_replaced_even_if_one_of_them_has_recovered() {
    silence(60, false);
    peer.answered();
    assertThat(silence(1, true)).containsExactly(Step.RECONNECT);
  }
}
