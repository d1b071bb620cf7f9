package io.pekkoraft.failover.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.failover.Report;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TraceTest {
  private final Trace trace = new Trace();

  private void hear(String node, String... lines) {
    for (String line : lines) {
      List<String> words = List.of(line.replace("ms", "000000").split(" ", -1));
      trace.hear(node, new Report(words.get(0), words.subList(1, words.size())));
    }
  }

  private Map<Loss, Long> losses() {
    return trace.losses(List.of("a"));
  }

  @Test
  void an_entity_counts_as_lost_only_once_but_each_instance_that_got_no_stop_message_is_counted() {
    hear("a", "started 1 x", "started 2 y");
    hear("b", "started 3 z");
    trace.begin();
    hear("a", "told 1", "stopped 1", "started 4 x", "stopped 4");
    hear("b", "ended");
    assertThat(losses())
        .containsEntry(Loss.PROCESSES, 1L)
        .containsEntry(Loss.ENTITIES, 2L)
        .containsEntry(Loss.STOP_MESSAGES, 2L);
    trace.begin();
    assertThat(losses().values()).containsOnly(0L);
  }

  @Test
  void an_unanswered_request_counts_as_lost_once_a_later_request_is_answered() {
    hear("a", "asked x 1 10ms", "asked x 2 20ms", "asked x 3 30ms");
    assertThat(losses()).containsEntry(Loss.MESSAGES, 0L);
    assertThat(trace.answers(List.of("a"), List.of("x"), 0)).isFalse();
    hear("a", "answered x 2 50ms");
    assertThat(losses()).containsEntry(Loss.MESSAGES, 1L).containsEntry(Loss.WAIT, 40L);
    assertThat(trace.answers(List.of("a"), List.of("x"), 15_000_000)).isTrue();
    assertThat(trace.answers(List.of("a"), List.of("x"), 25_000_000)).isFalse();
  }

  @Test
  void the_open_requests_of_an_ended_process_are_lost_unless_it_was_frozen() {
    trace.freezes("c", 0);
    for (String node : List.of("b", "c")) {
      hear(node, "asked x 1 10ms", "asked x 2 30ms", "ended");
    }
    assertThat(losses()).containsEntry(Loss.MESSAGES, 2L).containsEntry(Loss.WAIT, 20L);
  }

  @Test
  void a_failed_write_counts_as_lost_unless_it_was_open_when_its_node_froze() {
    trace.freezes("c", 15_000_000);
    hear("a", "asked x 1 10ms", "asked x 2 20ms", "asked x 3 30ms", "answered x 3 50ms");
    hear("b", "write-failed 10ms");
    hear("c", "write-failed 20ms");
    assertThat(losses()).containsEntry(Loss.MESSAGES, 2L);
    hear("c", "write-failed 10ms");
    assertThat(losses()).containsEntry(Loss.MESSAGES, 1L);
  }

  @Test
  void the_wait_on_healthy_nodes_covers_only_their_requests_to_their_non_persistent_entities() {
    hear("a", "started 1 plain-1", "started 2 1");
    hear("b", "started 3 plain-2");
    trace.begin();
    hear("a", "asked plain-1 1 0", "asked plain-2 2 0", "asked 1 3 0");
    hear("a", "answered plain-1 1 7ms", "answered plain-2 2 50ms", "answered 1 3 50ms");
    hear("b", "asked plain-1 1 0", "answered plain-1 1 50ms");
    assertThat(losses()).containsEntry(Loss.WAIT_ELSEWHERE, 7L).containsEntry(Loss.WAIT, 50L);
  }

  @Test
  void a_stream_counts_as_running_twice_if_it_still_runs_after_its_successor_has_started() {
    hear("a", "ticked 10 19");
    hear("b", "ticked 20 21");
    assertThat(losses()).containsEntry(Loss.STREAMS, 0L);
    hear("a", "ticked 10 22");
    assertThat(losses()).containsEntry(Loss.STREAMS, 1L);
  }
}
