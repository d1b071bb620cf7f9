package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.SharedProcesses.TIME_TO_LIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftHolding;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A change of a key's value keeps the key's lifetime. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class KeyLifetimeTest {
  private final SharedProcesses processes = new SharedProcesses();

  @AfterEach
  void close() {
    processes.cluster.close();
  }

  private static RaftMap<String> map(RaftStructures shared) {
    return shared.map("counters", Codec.text());
  }

  private List<String> keys() {
    return processes.done("c", shared -> map(shared).entries("")).entries().stream()
        .map(RaftEntry::key)
        .toList();
  }

  @Test
  void a_key_still_expires_after_its_value_has_changed_unless_it_was_replaced() {
    for (String key : List.of("update", "step", "counter", "put", "never")) {
      processes.done("a", shared -> map(shared).putExpiring(key, "1", TIME_TO_LIVE));
    }
    processes.done("a", shared -> map(shared).update("update", any -> "2"));
    processes.done("a", shared -> shared.counter("counter").compareAndSet(1, 2));
    processes.done("a", shared -> map(shared).put("put", "2"));
    processes.done(
        "a",
        shared ->
            map(shared)
                .step()
                .ifValue("step", "1")
                .put("step", "2")
                .ifPresent("never")
                .put("never", "2", Duration.ZERO)
                .commit());
    assertThat(processes.done("c", shared -> map(shared).entries("")).entries())
        .hasSize(5)
        .allMatch(entry -> "2".equals(entry.value()));

    processes.cluster.elapse(TIME_TO_LIVE.plusSeconds(1));
    assertThat(keys()).containsExactly("never", "put");
  }

  @Test
  void an_updated_key_ends_with_the_session_that_has_registered_it() {
    processes.done("a", shared -> map(shared).register("a", "1"));
    processes.done("b", shared -> map(shared).update("a", any -> "2"));
    processes.cluster.crash("a");
    processes.cluster.elapse(TIME_TO_LIVE.multipliedBy(3));
    assertThat(keys()).isEmpty();
  }

  @Test
  void a_release_removes_an_updated_key_but_not_one_that_was_replaced_or_registered_again() {
    List<RaftHolding> holdings =
        List.of("updated", "put", "again").stream()
            .map(key -> processes.done("a", shared -> map(shared).register(key, "1")))
            .toList();
    processes.done("a", shared -> map(shared).update("updated", any -> "2"));
    processes.done("a", shared -> map(shared).put("put", "2"));
    processes.done("a", shared -> map(shared).register("again", "2"));

    holdings.forEach(holding -> processes.done("a", shared -> holding.release()));
    assertThat(keys()).containsExactly("again", "put");
  }
}
